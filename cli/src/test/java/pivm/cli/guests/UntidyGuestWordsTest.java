package pivm.cli.guests;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import pivm.cli.fixture.RestoreScene;
import pivm.engine.testing.ShortWaits;
import pivm.simulator.config.Kind;
import pivm.simulator.fault.Fault;
import pivm.simulator.fault.Faults;
import pivm.simulator.shape.Shape;

/** What plans and runs say about a guest that somebody else, or an earlier run, has left untidy. */
class UntidyGuestWordsTest {
  private RestoreScene scene;

  @BeforeEach
  void start(@TempDir Path folder) throws IOException {
    scene = new RestoreScene(Shape.SINGLE, folder, "VM.Console", "Permissions.Modify");
    scene.api("PUT", "/cluster/backup/nightly", "schedule=2099-01-01");
  }

  @AfterEach
  void stop() {
    scene.close();
  }

  private void container(String lines, boolean running) {
    String config = "hostname: dock\nrootfs: local-lvm:vm-201-disk-0,size=4G\n" + lines;
    scene.simulation.cluster().addGuest(Kind.LXC, 201, "pve-1", config, running);
  }

  @Test
  void aRestartListsPendingChangesOnce() {
    container("", true);
    scene.run("import 201");
    scene.api("PUT", "/nodes/pve-1/lxc/201/config", "nameserver=10.99.0.53", "tty=4");
    scene.run("guest set 201 restart=allowed searchdomain=home.example");
    assertThat(scene.run("apply 201 --yes"))
        .contains("tty none → 4 (already pending)")
        .doesNotContain("tty 4", "home.example (already");
  }

  @Test
  void aPendingChangeNamesAValueThatEqualsTheDefault() {
    scene.simulation.cluster().addGuest(Kind.QEMU, 201, "pve-1", "name: db\nmemory: 512\n", true);
    scene.api("PUT", "/nodes/pve-1/qemu/201/config", "memory=768");
    assertThat(scene.run("guest reboot 201 --dry-run"))
        .contains("memory 512 → 768 MiB (already pending)");
  }

  @Test
  void applyingAValueThatIsInEffectSaysSo() {
    container("memory: 600\n", true);
    scene.run("import 201");
    scene.useTerminal();
    assertThat(scene.run("guest set 201 memory=600 --apply --yes"))
        .contains("changes nothing in Proxmox");
  }

  @Test
  void aFailedStartPointsToTheBindMounts() {
    container("mp0: /srv/media,mp=/media\n", false);
    Faults.in(scene.simulation.cluster())
        .once(
            request -> request.path().endsWith("/status/start"),
            new Fault.FailTask("Failed to run lxc.hook.pre-start for container \"201\""));
    assertThat(scene.run("guest start 201 --yes")).contains("if pve-1 has /srv/media (mp0)");
  }

  @Test
  @ShortWaits
  void aResumedRecreationGivesAccessBackAndOffersNoBackup() throws IOException {
    String disks =
        "scsi0: local-lvm:vm-200-disk-0,size=4G\nscsi1: local-lvm:vm-200-disk-1,size=1G\n";
    scene.simulation.cluster().addGuest(Kind.QEMU, 200, "pve-1", "name: work\n" + disks, true);
    scene.api("PUT", "/access/acl", "path=/vms/200", "users=eva@pve", "roles=PVEVMUser");
    scene.declare(
        """
        [{"type": "vm", "vmid": 200, "hostname": "work", "storage": "local-lvm:4",
          "options": {"scsi1": "local-lvm:1"}}]
        """);
    var creations = new AtomicInteger();
    String line = RestoreScene.confirming("guest recreate 200", scene.run("guest recreate 200"));
    assertThat(
            scene.killed(
                line,
                call ->
                    call.method().equals("POST")
                        && call.path().endsWith("/qemu")
                        && creations.incrementAndGet() == 2))
        .isTrue();
    String plan = scene.run("resume --yes");
    assertThat(plan)
        .contains("regains the access from before")
        .doesNotContain("wider", "safety backup");
    String ids =
        plan.replaceFirst(".*rerun the command with ((--confirm \\S+ ?)+).*", "$1").strip();
    assertThat(scene.run("resume --yes " + ids)).endsWith("exit DONE");
    assertThat(scene.api("GET", "/access/acl")).contains("/vms/200");
  }
}
