package pivm.cli.install;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The launchers' arguments for Java. A test program replaces Java and prints them. */
@Tag("user")
class StartScriptTest {
  @TempDir Path dist;

  private String cached = "yes";

  private String flags() throws IOException, InterruptedException {
    var call =
        new ProcessBuilder("bash", "-c", "set -u; . \"$0\" status", script().toString())
            .redirectErrorStream(true);
    call.environment()
        .putAll(
            Map.of(
                "java",
                "echo",
                "dist",
                dist.toString(),
                "home",
                "/home",
                "shipped",
                "/home",
                "cached",
                cached));
    Process process = call.start();
    String said = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertThat(process.waitFor()).as(said).isZero();
    return said;
  }

  private static Path script() {
    Path here = Path.of("src/launcher/start.sh").toAbsolutePath();
    return Files.exists(here) ? here : Path.of("cli/src/launcher/start.sh").toAbsolutePath();
  }

  @Test
  void aStartUpCacheIsOnlyNamedWhereThereIsOne() throws Exception {
    assertThat(flags()).contains("pivm.cli.Main status").doesNotContain("AOTCache");
    Files.writeString(dist.resolve("pivm.aot"), "made");
    assertThat(flags()).contains("-XX:AOTCache=" + dist.resolve("pivm.aot"));
    cached = "";
    assertThat(flags()).doesNotContain("AOTCache");
  }
}
