package pivm.cli.install;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import pivm.cli.fixture.Launched;
import pivm.engine.ExitCode;
import pivm.engine.secret.ThisUser;

@Tag("user")
class SetupScriptTest {
  @TempDir Path folder;

  private String setup(int code) throws IOException, InterruptedException {
    Process process =
        new ProcessBuilder("bash", folder.resolve("setup.sh").toString(), "--dry-run")
            .redirectErrorStream(true)
            .start();
    String said = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertThat(process.waitFor()).as(said).isEqualTo(code);
    return said;
  }

  @Test
  void aPackageThatAnybodyMayHavePutThereIsNotInstalled() throws Exception {
    Files.copy(Path.of("../setup.sh"), folder.resolve("setup.sh"));
    Path deb = Files.createFile(folder.resolve("pivm_1.0.0_amd64.deb"));
    assertThat(setup(2)).contains("Would install " + deb);
    Files.setPosixFilePermissions(deb, PosixFilePermissions.fromString("rw-rw-rw-"));
    assertThat(setup(77)).contains("somebody else could have put", "setup.sh --deb " + deb);
    Files.setPosixFilePermissions(deb, PosixFilePermissions.fromString("rw-r--r--"));
    Files.setPosixFilePermissions(folder, PosixFilePermissions.fromString("rwxrwxrwx"));
    assertThat(setup(77)).contains("somebody else could have put");
  }

  @Test
  void anOrdinaryUserIsToldBeforeTheBuildThatItNeedsRoot() throws Exception {
    assumeFalse(ThisUser.isRoot());
    Files.copy(Path.of("../setup.sh"), folder.resolve("setup.sh"));
    Launched.Ended ended = Launched.in(folder).run("bash", "setup.sh", "--build", "--dry-run");
    assertThat(ended.ends(ExitCode.NOT_PERMITTED).err()).contains("needs root");
  }
}
