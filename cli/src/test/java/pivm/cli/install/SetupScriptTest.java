package pivm.cli.install;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import pivm.cli.InProcess;
import pivm.cli.fixture.Launched;
import pivm.engine.ExitCode;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.manifests.SafeFile;
import pivm.engine.procedures.install.InstallLayout;
import pivm.engine.store.secret.ThisUser;

@Tag("user")
class SetupScriptTest {
  private static final int NOBODY = 65534;

  @TempDir Path folder;

  private String setup(int code) throws IOException, InterruptedException {
    var builder = new ProcessBuilder("bash", folder.resolve("setup.sh").toString(), "--dry-run");
    builder.environment().put(InstallLayout.ROOT, folder.resolve("machine").toString());
    builder.environment().merge("PATH", ":/usr/sbin:/sbin", String::concat);
    Process process = builder.redirectErrorStream(true).start();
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
  void inTheSourcesThePackageIsBuiltByTheirOwner() throws Exception {
    Files.copy(Path.of("../setup.sh"), folder.resolve("setup.sh"));
    standIn("pivm", "");
    standIn(
        "packaging/make-deb.sh",
        "cd \"${0%/*}/..\"; mkdir -p target; echo building; : >target/pivm_1.0.0_amd64.deb");
    if (ThisUser.isRoot()) {
      Files.setPosixFilePermissions(folder, PosixFilePermissions.fromString("rwxr-xr-x"));
      Files.setAttribute(folder, "unix:uid", NOBODY);
      Files.setAttribute(folder.resolve("setup.sh"), "unix:uid", NOBODY);
    }
    Path script = folder.resolve("packaging/make-deb.sh");
    Files.setPosixFilePermissions(script, PosixFilePermissions.fromString("rwxrwxrwx"));
    assertThat(setup(77)).contains("somebody else could have put").doesNotContain("building");
    Files.setPosixFilePermissions(script, PosixFilePermissions.fromString("rwxr-xr-x"));
    standIn("pivm", "printf maven");
    assertThat(setup(0)).contains("Would install maven").doesNotContain("building");
    standIn("pivm", "");
    Path deb = folder.resolve("target/pivm_1.0.0_amd64.deb");
    assertThat(setup(2)).contains("building", "Would install " + deb);
    assertThat(Files.getOwner(deb)).isEqualTo(Files.getOwner(folder));
    assertThat(setup(2)).doesNotContain("building");
    Files.setLastModifiedTime(deb, FileTime.fromMillis(0));
    assertThat(setup(2)).contains("would be built again");
  }

  private void standIn(String name, String script) throws IOException {
    Path file = folder.resolve(name);
    Path above = Files.createDirectories(file.resolveSibling(""));
    Files.writeString(file, "#!/bin/sh\n" + script + "\n");
    for (Path one : List.of(above, file)) {
      Files.setPosixFilePermissions(one, PosixFilePermissions.fromString("rwxr-xr-x"));
    }
  }

  @Test
  void aFolderThatExistsGetsEveryScriptThatItsInstructionsList() throws Exception {
    SafeFile.write(folder.resolve("lab").resolve(ResourceKinds.GUESTS.path()), "[]");
    InProcess.in(Path.of("..").toRealPath())
        .with(Map.of("PIVM_SETUP_STATE_DIR", folder.resolve("state").toString()))
        .run("init", folder.resolve("lab").toString(), "--no-git");
    assertThat(
            Pattern.compile("`([\\w/]+\\.sh)`")
                .matcher(Files.readString(folder.resolve("lab/GEMINI.md")))
                .results())
        .hasSize(7)
        .allSatisfy(one -> assertThat(folder.resolve("lab/" + one.group(1))).isExecutable());
  }

  @Test
  void anOrdinaryUserIsToldBeforeTheBuildThatItNeedsRoot() throws Exception {
    assumeFalse(ThisUser.isRoot(), "only an ordinary user is refused");
    Files.copy(Path.of("../setup.sh"), folder.resolve("setup.sh"));
    Launched.Ended ended = Launched.in(folder).run("bash", "setup.sh", "--build", "--dry-run");
    assertThat(ended.ends(ExitCode.NOT_PERMITTED).err()).contains("needs root");
  }
}
