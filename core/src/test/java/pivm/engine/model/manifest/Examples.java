package pivm.engine.model.manifest;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import pivm.engine.model.manifest.read.ManifestReader;

/** The example manifests in the documentation. */
public final class Examples {
  private Examples() {}

  /** The root of the repository; tests run in the module's folder. */
  static Path root() {
    return Path.of("..").toAbsolutePath().normalize();
  }

  public static List<ManifestReader.Source> sources() throws IOException {
    List<ManifestReader.Source> sources = new ArrayList<>();
    try (var files = Files.newDirectoryStream(root().resolve("docs/examples"), "*.json")) {
      for (Path file : files) {
        sources.add(
            new ManifestReader.Source(file.getFileName().toString(), Files.readString(file)));
      }
    }
    return sources;
  }
}
