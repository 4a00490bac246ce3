package pivm.engine.kinds;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * A file of the repository that is made from the code; {@code -Dpivm.docs.write=true} writes it.
 */
final class GeneratedFile {
  private GeneratedFile() {}

  static void expect(String file, String text) throws IOException {
    Path path = Path.of("..", file);
    if (Boolean.getBoolean("pivm.docs.write")) {
      Files.createDirectories(path.resolveSibling(""));
      Files.writeString(path, text);
    }
    assertThat(Files.readString(path))
        .as("%s is out of date; -Dpivm.docs.write=true writes it anew", file)
        .isEqualTo(text);
  }
}
