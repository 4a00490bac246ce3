package pivm.cli.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import pivm.cli.fixture.RestoreScene;
import pivm.simulator.shape.Shape;

/** What happens without options, to the VM 100 and the container 101. */
class WayBackDefaultsTest {
  private final RestoreScene scene;

  WayBackDefaultsTest(@TempDir Path folder) throws IOException {
    scene = new RestoreScene(Shape.CEPH, folder, "Sys.Console", "VM.Console");
    done("import 100 101");
  }

  @AfterEach
  void close() {
    scene.close();
  }

  private String done(String line) {
    String output = scene.run(line);
    output =
        output.contains("--confirm") ? scene.run(RestoreScene.confirming(line, output)) : output;
    assertThat(output).matches(".*exit (PARTLY_)?DONE");
    return output;
  }

  @ParameterizedTest
  @CsvSource({
    "qemu, 100, cores=3, guest migrate 100 pve-2 --yes",
    "qemu, 100, cores=3, guest set 100 onboot=0 tags=later --apply --yes",
    "qemu, 100, cores=3, guest set 100 memory=3072 --apply --yes",
    "qemu, 100, scsi0.cache=unsafe, guest set 100 scsi0.backup=0 --apply --yes",
    "lxc, 101, nameserver=10.9.9.9, guest set 101 memory=768 --apply --yes",
    "lxc, 101, nameserver=10.9.9.9, guest set 101 searchdomain=lab --apply --yes"
  })
  void anUndoLeavesAnOlderValuePending(String type, int vmid, String older, String change) {
    scene.run("guest set " + vmid + " " + older + " --apply --yes");
    done(change);

    String undone = done("undo --yes");

    assertThat(scene.api("GET", "/nodes/pve-1/" + type + "/" + vmid + "/pending"))
        .as(undone)
        .containsPattern("\"pending\":\"?[^\"]*" + older.split("=", 2)[1]);
  }

  @Test
  void aCheckThatCanNotRunIsNotCalledVerified() {
    done("guest set 101 health.command=uptime");

    assertThat(done("guest set 101 memory=768 --apply --yes"))
        .contains("Not verified")
        .doesNotContain("Verified");
  }

  @Test
  void anAllowedRestartSaysIfItMayKill() {
    scene.api("POST", "/cluster/ha/resources", "sid=101");
    done("guest set 101 restart=allowed nameserver=10.9.9.9");

    assertThat(scene.run("plan 101")).contains("killed if it has not ended");
  }

  @ParameterizedTest
  @ValueSource(strings = {"guest set 101 memory=768 --apply --yes", "guest remove 101"})
  void aDisabledStorageIsNamed(String command) {
    scene.set(101, "mp3", "/srv,mp=/srv");
    scene.api("PUT", "/storage/local", "content=iso,vztmpl");
    scene.api("PUT", "/storage/pbs", "disable=1");

    assertThat(scene.run(command)).contains("pbs is disabled").doesNotContain("VM.Backup");
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "/var/lib/vz/dump/"})
  void aBackupIsFoundByItsFile(String folder) {
    String name =
        done("guest backup 101 --storage local --yes")
            .replaceFirst(".*local:backup/(\\S+zst).*", "$1");

    assertThat(scene.run("guest restore 101 --as next --dry-run --backup " + folder + name))
        .contains("local:backup/" + name);
  }
}
