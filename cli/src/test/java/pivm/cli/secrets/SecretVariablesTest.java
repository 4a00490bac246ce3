package pivm.cli.secrets;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import pivm.cli.fixture.GuestsFixture;
import pivm.engine.ExitCode;
import pivm.engine.manifests.SafeFile;
import pivm.simulator.LocalRegistry;

/** A secret in a variable whose name doesn't suggest one. */
final class SecretVariablesTest extends GuestsFixture {
  private final LocalRegistry registry = new LocalRegistry();
  private final StringBuilder printed = new StringBuilder();
  @TempDir Path vault;

  @BeforeEach
  void declareContainer() throws IOException {
    SafeFile.write(vault.resolve("dsn"), "sesame one\n");
    declare(
        """
        [{"type": "lxc", "vmid": 210, "hostname": "web", "template": "oci:%s", "storage": "local-lvm:2",
          "state": "running", "restart": "allowed",
          "options": {"env": {"TZ": "CET", "PORT": 80, "DSN": {"secret": "file:%s"}}}}]
        """
            .formatted(registry.image("1"), vault.resolve("dsn")));
    registry.push(simulation.cluster(), "1", "1", "/one", "");
  }

  @AfterEach
  void nothingShowsTheSecret() throws IOException {
    registry.close();
    assertThat(printed).doesNotContain("sesame");
    try (Stream<Path> files = Files.walk(folder)) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        assertThat(Files.readString(file, StandardCharsets.ISO_8859_1))
            .as("%s", file)
            .doesNotContain("sesame");
      }
    }
  }

  private void run(String... lines) {
    for (String line : lines) {
      printed.append(done(line.split(" ")));
    }
  }

  @Test
  void itIsSentAfterApprovalAndAgainOnlyForANewVersion() throws IOException {
    assertThat(pivm.run("apply", "--yes").toString()).contains("UNCONFIRMED", "the secret file:");
    assertThat(value(210, "env")).isEqualTo("gone");
    run("apply --yes", "drift", "guest show 210 --json");
    SafeFile.write(vault.resolve("dsn"), "sesame two");
    registry.push(simulation.cluster(), "1", "2", "/two", "");
    run("guest set 210 env.TZ=EST", "plan --json", "apply --yes");
    assertThat(value(210, "env")).contains("DSN=sesame one", "TZ=EST", "PORT=80", "VERSION=2");
    run("guest set 210 env.DSN.version=2", "apply --yes", "drift");
    printed.append(pivm.run("why", "210", "env"));
    assertThat(printed).doesNotContain("Changed manually", "pre-flight");
    assertThat(value(210, "env")).contains("DSN=sesame two");
    run("guest set 210 env.DSN=", "apply --yes");
    assertThat(value(210, "env")).doesNotContain("DSN", "PIVM_HIDDEN");
    run("rollback 210 --yes");
    assertThat(value(210, "env")).contains("DSN=sesame two");
  }

  @Test
  void itSurvivesAnUndoAnImportAndARestore() {
    run("apply --yes", "guest set 210 memory=300", "apply --yes", "undo --yes");
    change(
        210,
        guest -> guest.config().put("env", guest.config().get("env", "").replace("CET", "EST")));
    run("import 210", "guest backup 210 --yes", "guest restore 210 --yes");
    assertThat(manifest()).content().contains("file:").doesNotContain("hidden");
    assertThat(value(210, "env")).contains("DSN=sesame one");
  }

  @Test
  void aContainerIsOnlyRecreatedIfItsSecretCanBeSent() throws IOException {
    run("apply --yes");
    SafeFile.write(vault.resolve("dsn"), "sesame\0MORE=1");
    printed.append(ends(ExitCode.BLOCKED, "guest", "recreate", "210", "--yes"));
    assertThat(value(210, "env")).contains("DSN=sesame one");
    SafeFile.write(vault.resolve("dsn"), "sesame two");
    run("guest recreate 210 --yes", "drift");
    assertThat(value(210, "env")).contains("DSN=sesame two");
  }

  @Test
  void oneVariableDoesNotReplaceATextOfSeveral() throws IOException {
    declare(Files.readString(manifest()).replaceFirst("\\{\"TZ.*?}}", "\"TZ=CET\""));
    assertThat(pivm.run("guest", "set", "210", "env.A=b").toString())
        .contains("would lose its other variables");
  }
}
