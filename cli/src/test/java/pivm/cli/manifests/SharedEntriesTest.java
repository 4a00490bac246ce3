package pivm.cli.manifests;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import pivm.cli.InProcess;
import pivm.engine.ExitCode;
import pivm.engine.manifests.GuestManifests;
import pivm.engine.manifests.SafeFile;

/** Commands for guests that share an entry, a profile or defaults. */
final class SharedEntriesTest {
  private static final String MANIFEST =
      """
      {
        "defaults": { "type": "lxc", "template": "local:vztmpl/x.tar.zst" },
        "profiles": { "web": { "memory": 512 } }, // small
        "guests": [
          { "vmid": "401-410", "hostname": "web-{vmid-400}", "profile": "web" }
        ]
      }
      """;

  @TempDir Path folder;
  private Path file;

  @BeforeEach
  void declare() throws IOException {
    file = folder.resolve(GuestManifests.FOLDER).resolve(GuestManifests.FILE);
    SafeFile.write(file, MANIFEST);
  }

  private InProcess.Result run(String... words) {
    return InProcess.in(folder)
        .with(
            Map.of(
                "PIVM_SETUP_STATE_DIR", folder.resolve("state").toString(), "PIVM_ACTOR", "human"))
        .run(words);
  }

  @Test
  void oneGuestOfARowIsSetInItsException() throws IOException {
    assertThat(run("guest", "set", "403", "memory=640").exit()).isEqualTo(ExitCode.DONE);
    assertThat(Files.readString(file))
        .isEqualTo(
            MANIFEST.replace(
                "\"web\" }\n", "\"web\", \"except\": { \"403\": { \"memory\": 640 } } }\n"));
    assertThat(run("fmt").out()).contains("formatted");
    assertThat(run("validate").out()).contains("10 guests");
    assertThat(run("guest", "set", "403", "memory=").exit()).isEqualTo(ExitCode.DONE);
    assertThat(Files.readString(file)).doesNotContain("except");
  }

  @Test
  void whatAGuestHasFromElsewhereIsNotTakenOutInSilence() throws IOException {
    InProcess.Result refused = run("guest", "set", "403", "memory=");
    assertThat(refused.exit()).isNotEqualTo(ExitCode.DONE);
    assertThat(refused.err()).contains("guest 403 inherits memory from profile web (line 3)");
    assertThat(Files.readString(file)).isEqualTo(MANIFEST);
  }

  @Test
  void aNewGuestTakesItsTypeFromTheDefaults() throws IOException {
    assertThat(run("guest", "add", "420", "hostname=db").exit()).isEqualTo(ExitCode.DONE);
    assertThat(run("validate").out()).contains("11 guests");
    SafeFile.write(file, "[]\n");
    assertThat(run("guest", "add", "420", "hostname=db").err()).contains("type is missing");
    assertThat(Files.readString(file)).isEqualTo("[]\n");
  }

  @Test
  void aYamlFileIsAnErrorThatSaysSo() throws IOException {
    SafeFile.write(file.resolveSibling("more.yaml"), "# ours\n\nguests:\n  - vmid: 100\n");
    SafeFile.write(folder.resolve("storage/host/proxmox_iso_sync.yml"), "- os: debian\n");
    InProcess.Result refused = run("validate");
    assertThat(refused.exit()).isEqualTo(ExitCode.BAD_MANIFEST);
    assertThat(refused.out())
        .contains("compute/guest/more.yaml:", "proxmox_iso_sync.yml:")
        .contains("is YAML, but PIVM reads JSON");
  }
}
