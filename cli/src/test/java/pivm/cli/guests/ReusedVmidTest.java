package pivm.cli.guests;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import pivm.cli.InProcess.Result;
import pivm.cli.fixture.StorageScene;
import pivm.engine.ExitCode;
import pivm.simulator.state.Backups;
import pivm.simulator.state.GuestFile;

/** The backups of an earlier guest don't pass for those of a clone that has taken its VMID. */
class ReusedVmidTest extends StorageScene {
  private static final String NODE = "/nodes/pve-1";

  @BeforeEach
  void addServer() {
    simulation.cluster().change(all -> all.storages().defineBackupServer("server"));
    call("POST", NODE + "/lxc/100/status/stop");
    cloneAs("gone");
  }

  private void cloneAs(String name) {
    call("POST", NODE + "/lxc/100/clone", "newid", "900", "hostname", name, "full", "1");
  }

  private String backUp() {
    String backup =
        simulation
            .cluster()
            .with(all -> {
              var guest = requireNonNull(all.findGuest(900));
              guest.system().files().put("/etc/motd", GuestFile.of("hello\n"));
              return Backups.add(all, guest, all.storages().get("server"), Duration.ZERO).id();
            });
    simulation.cluster().advance(Duration.ofMinutes(10));
    return backup;
  }

  private void replace() {
    call("DELETE", NODE + "/lxc/900");
    cloneAs("newcomer");
  }

  @Test
  void filesComeFromThemOnlyByName() {
    backUp();
    String earlier = backUp();
    replace();

    Result refused = pivm.run("guest", "restore", "900", "--path", "/etc/motd", "--yes");

    assertThat(refused.exit()).as(refused.toString()).isEqualTo(ExitCode.FAILED);
    assertThat(refused.err()).contains("2 backups", "another guest", earlier);

    Result named =
        pivm.run("guest", "restore", "900", "--path", "/etc/motd", "--from", earlier, "--yes");

    assertThat(named.exit()).as(named.toString()).isEqualTo(ExitCode.DONE);
    assertThat(named.toString()).contains("another guest");
    assertThat(folder.resolve("motd")).hasContent("hello");

    String own = backUp();
    call("PUT", NODE + "/lxc/900/config", "hostname", "renamed");
    Result versions = pivm.run("guest", "versions", "900", "/etc/motd");

    assertThat(versions.exit()).as(versions.toString()).isEqualTo(ExitCode.DONE);
    assertThat(versions.out()).contains(own).doesNotContain(earlier);
    assertThat(versions.err()).contains("2 backups", "another guest");
  }

  @Test
  void theyHoldNoDiskOfTheClone() {
    String[] mount = {"mp0", "local-lvm:1,mp=/srv,backup=1"};
    call("PUT", NODE + "/lxc/900/config", mount);
    backUp();
    replace();
    call("PUT", NODE + "/lxc/900/config", mount);
    call("PUT", NODE + "/lxc/900/config", "delete", "mp0");

    assertThat(pivm.run("clean", "--dry-run").toString().replaceAll("\\s+", " "))
        .contains("vm-900-disk-1", "no backup of guest 900")
        .doesNotContain("holds a disk");
  }
}
