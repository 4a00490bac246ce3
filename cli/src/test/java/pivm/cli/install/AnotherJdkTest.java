package pivm.cli.install;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import pivm.cli.fixture.Launched;
import pivm.engine.manifests.SafeFile;

/**
 * The system's JDK is upgraded after PIVM was built. A test program replaces Java and prints its
 * arguments.
 */
@Tag("user")
class AnotherJdkTest {
  private static final String RELEASE = "JAVA_VERSION=\"25.0.%d\"\n";

  @TempDir Path folder;
  private Path built;
  private Path jdk;

  @BeforeEach
  void build() throws IOException {
    Path launcher = Path.of(Launched.launcher());
    Files.copy(launcher, folder.resolve("pivm"));
    executable(folder.resolve("pivm"));
    SafeFile.write(folder.resolve("cli/src/launcher/start.sh"), "echo \"cached: $cached\"\n");
    Files.copy(Path.of("src/launcher/jdk.sh"), folder.resolve("cli/src/launcher/jdk.sh"));
    Files.createDirectories(folder.resolve("target"));
    built = folder.resolve("cli/target/pivm");
    SafeFile.write(built.resolve("built"), "");
    jdk = folder.resolve("jdk");
    SafeFile.write(jdk.resolve("bin/javac"), "");
    SafeFile.write(jdk.resolve("bin/java"), "#!/bin/sh\necho \"$@\" >'" + folder + "/renewed'\n");
    executable(jdk.resolve("bin/javac"));
    executable(jdk.resolve("bin/java"));
  }

  private static void executable(Path file) throws IOException {
    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwxr-xr-x"));
  }

  private String start() throws IOException, InterruptedException {
    var call = new ProcessBuilder(folder.resolve("pivm").toString()).redirectErrorStream(true);
    call.environment().keySet().removeIf(name -> name.startsWith("PIVM_"));
    call.environment().put("JAVA_HOME", jdk.toString());
    Process process = call.start();
    String said = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertThat(process.waitFor()).as(said).isZero();
    return said;
  }

  @Test
  void theCachesOfAnotherOneAreMadeAgainAndNotUsedMeanwhile() throws Exception {
    SafeFile.write(built.resolve("jdk"), RELEASE.formatted(1));
    SafeFile.write(jdk.resolve("release"), RELEASE.formatted(1));
    assertThat(start()).isEqualTo("cached: yes\n");
    assertThat(folder.resolve("renewed")).doesNotExist();

    SafeFile.write(jdk.resolve("release"), RELEASE.formatted(2));
    assertThat(start()).isEqualTo("cached: \n");
    Path renewed = folder.resolve("renewed");
    while (!Files.exists(renewed) || Files.size(renewed) == 0) {
      Thread.onSpinWait();
    }
    assertThat(renewed).hasContent(folder + "/cli/src/build/Assemble.java " + built);
  }

  @Test
  void aJdkOnThePathIsFoundBehindAnOlderOne() throws Exception {
    Path old = folder.resolve("old jdk");
    SafeFile.write(old.resolve("release"), "JAVA_VERSION=\"21.0.1\"\n");
    Files.createSymbolicLink(old.resolve("bin"), jdk.resolve("bin"));
    SafeFile.write(jdk.resolve("release"), RELEASE.formatted(1));
    Launched shell =
        Launched.in(folder)
            .with("JAVA_HOME", old.toString())
            .with("PATH", old + "/bin:" + jdk + "/bin/:" + System.getenv("PATH"))
            .with("PIVM_SHOW", "jdk");
    assertThat(shell.run("bash", "pivm").out()).isEqualTo(jdk + "\n");
  }
}
