package pivm.cli.guests;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import pivm.cli.fixture.RestoreScene;
import pivm.simulator.api.call.SimResponse;
import pivm.simulator.shape.Shape;
import pivm.simulator.state.Guest;

/** A start that can't succeed is refused in the plan, before anything is stopped or created. */
class StartObstaclesTest {

  @TempDir Path folder;

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          100 | ide2       | local:iso/gone.iso,media=cdrom | gone.iso in its drive is missing
          100 | hostpci0   | mapping=gpu                    | pci/gpu doesn't exist
          101 | hookscript | local:snippets/gone.sh         | gone.sh (hookscript) is missing
          101 | lock       | snapshot                       | pct unlock 101
          """)
  void thePlanAndTheGuestsSummaryNameTheObstacle(int vmid, String key, String value, String reason)
      throws IOException {
    try (var scene =
        new RestoreScene(Shape.SINGLE, folder, "Datastore.Allocate", "Mapping.Audit")) {
      scene.set(vmid, key, value);
      assertThat(scene.run("guest show " + vmid)).contains(reason);
      assertThat(scene.run("guest reboot " + vmid + " --yes"))
          .contains(reason)
          .doesNotContain("--confirm", "exit DONE");
      assertThat(scene.<Boolean>guest(vmid, Guest::isRunning)).isTrue();
      scene.api(
          "POST",
          "/nodes/pve-1/" + (vmid == 100 ? "qemu/" : "lxc/") + vmid + "/status/stop",
          "skiplock=1");
      scene.simulation.cluster().advance(Duration.ofMinutes(1));
      assertThat(scene.run("guest start " + vmid + " --yes"))
          .contains(reason, "blocked")
          .doesNotContain("failed", "exit DONE");
    }
  }

  @Test
  void aVmIsNotRestartedWithoutTheVolumeThatItOnlyReads() throws IOException {
    try (var scene = new RestoreScene(Shape.SINGLE, folder)) {
      scene.set(100, "scsi3", "local-lvm:vm-777-disk-0,ro=1,size=1G");

      assertThat(scene.run("guest reboot 100 --yes"))
          .contains("(local-lvm:vm-777-disk-0) no longer exists")
          .doesNotContain("--confirm");
    }
  }

  @Test
  void aContainerWhoseDeviceIsGoneKeepsRunningHoweverOftenAChangeIsTried() throws IOException {
    try (var scene = new RestoreScene(Shape.SINGLE, folder)) {
      scene.set(101, "dev0", "/dev/ttyUSB0");
      scene.run("import 101");
      scene.run("guest set 101 restart=allowed searchdomain=example.org");
      // Proxmox stores the change before it looks for the device.
      scene
          .simulation
          .cluster()
          .intercept((request, answer) -> {
            SimResponse stored = answer.apply(request);
            return request.isWrite() && request.path().endsWith("/101/config")
                ? SimResponse.empty(500, "Device /dev/ttyUSB0 does not exist")
                : stored;
          });

      for (int attempt = 0; attempt < 2; attempt++) {
        assertThat(scene.run("apply --yes"))
            .contains("Device /dev/ttyUSB0 does not exist")
            .doesNotContain("✓ 101/reboot", "replaces the earlier");
      }
      assertThat(scene.run("undo --yes")).doesNotContain("Verified");
    }
  }

  @Test
  void aNewGuestWithoutItsSnippetIsNotCreated() throws IOException {
    try (var scene = new RestoreScene(Shape.SINGLE, folder, "Datastore.Allocate")) {
      scene.declare(
          """
          [{"vmid": 300, "type": "vm", "hostname": "new", "template": "local:iso/debian-13.iso",
            "storage": "local-lvm:8", "state": "running", "cloud_init": {"user": "me"},
            "options": {"cicustom": "user=local:snippets/gone.yaml"}}]
          """);
      assertThat(scene.run("apply --yes")).contains("gone.yaml (cicustom) is missing");
      assertThat(scene.api("GET", "/cluster/resources")).doesNotContain("qemu/300");
    }
  }

  @Test
  void aStartOrderThatProxmoxIgnoresIsNoted() throws IOException {
    try (var scene = new RestoreScene(Shape.SINGLE, folder)) {
      scene.api("POST", "/cluster/ha/resources", "sid=ct:101");
      assertThat(scene.run("guest set 101 options.startup=order=2 --direct"))
          .contains("start order has no effect at boot, because HA starts it");
    }
  }

  @Test
  void aMissingInstallerIsNeitherAttachedNorDestroyedFor() throws IOException {
    try (var scene = new RestoreScene(Shape.SINGLE, folder)) {
      scene.declare(
          """
          [{"vmid": 100, "type": "vm", "hostname": "db", "template": "local:iso/debian-13.iso",
            "state": "stopped", "storage": "local-lvm:32",
            "options": {"ide0": "local:iso/gone.iso,media=cdrom"}}]
          """);
      assertThat(scene.run("apply --yes")).contains("can't get its ide0");
      scene.set(100, "ide0", "local:iso/gone.iso,media=cdrom");
      assertThat(scene.run("guest recreate 100"))
          .contains("can't be backed up", "gone.iso")
          .doesNotContain("--confirm");
      assertThat(scene.run("guest recreate 100 --without-backup"))
          .contains("can't get its ide0")
          .doesNotContain("--confirm");
    }
  }

  @Test
  void aStaleLockBlocksEveryAction() throws IOException {
    try (var scene = new RestoreScene(Shape.SINGLE, folder)) {
      scene.set(100, "lock", "snapshot");
      for (String line :
          List.of(
              "snapshot 100 one",
              "guest backup 100",
              "guest stop 100",
              "guest remove 100",
              "guest restore 100")) {
        assertThat(scene.run(line + " --yes"))
            .as(line)
            .contains("qm unlock 100", "Nothing was changed")
            .doesNotContain("--confirm");
      }
    }
  }

  @Test
  void aGuestOnABridgeThatProxmoxDoesNotListStillStarts() throws IOException {
    try (var scene = new RestoreScene(Shape.SINGLE, folder)) {
      scene.simulation.cluster().change(all -> all.node("pve-1").temporaryBridges().add("vmbr9"));
      scene.set(100, "net1", "virtio=BC:24:11:00:00:09,bridge=vmbr9");
      assertThat(scene.run("guest show 100")).doesNotContain("has no bridge");
      scene.run("snapshot 100 mine --yes");
      for (String restart : List.of("guest reboot 100", "rollback 100 --to mine")) {
        assertThat(scene.run(restart))
            .contains("may not start again: pve-1 has no bridge vmbr9, unless it is in")
            .doesNotContain("blocked");
      }
      scene.run("import 100");
      scene.run("guest set 100 restart=allowed");
      assertThat(scene.run("guest reboot 100 --yes"))
          .contains("doesn't start again")
          .endsWith("exit UNCONFIRMED");
      scene.run("guest backup 100 --yes");
      assertThat(scene.run("guest restore 100")).contains("may not start again");
      scene.api("POST", "/nodes/pve-1/qemu/100/status/stop");
      scene.simulation.cluster().advance(Duration.ofMinutes(1));
      assertThat(scene.run("guest start 100 --yes"))
          .contains("may not start: pve-1 has no bridge vmbr9")
          .endsWith("exit DONE");
      assertThat(scene.<Boolean>guest(100, Guest::isRunning)).isTrue();
    }
  }

  @Test
  void aGuestIsNotStartedOnAMissingBridgeThatThePlanGivesIt() throws IOException {
    try (var scene = new RestoreScene(Shape.SINGLE, folder)) {
      scene.api("POST", "/nodes/pve-1/qemu/100/status/stop");
      scene.simulation.cluster().advance(Duration.ofMinutes(1));
      scene.run("import 100");
      scene.run("guest set 100 net0.bridge=vmbr9 state=running");
      assertThat(scene.run("apply --yes"))
          .contains("has no bridge vmbr9", "blocked")
          .doesNotContain("may not start");
    }
  }

  @Test
  void movingARunningVmToAnUnlistedBridgeNeedsApproval() throws IOException {
    try (var scene = new RestoreScene(Shape.SINGLE, folder)) {
      scene.run("import 100");
      scene.run("guest set 100 net0.bridge=vmbr9");
      assertThat(scene.run("apply --yes"))
          .contains("net0 loses its connection if the bridge doesn't exist", "--confirm")
          .doesNotContain("blocked");
    }
  }

  @Test
  void maintenanceWarnsOfAGuestOnAnUnlistedBridge() throws IOException {
    try (var scene = new RestoreScene(Shape.SINGLE, folder)) {
      scene.set(100, "net1", "virtio=BC:24:11:00:00:09,bridge=vmbr9");
      assertThat(scene.run("node reboot pve-1").replaceAll("\\s+", " "))
          .contains("is shut down, and may not start again: pve-1 has no bridge vmbr9");
    }
  }

  @Test
  void aStartEndsWithTheReasonWhenHaGivesUp() throws IOException {
    try (var scene = new RestoreScene(Shape.SINGLE, folder)) {
      scene.api("POST", "/nodes/pve-1/qemu/100/status/stop");
      scene.simulation.cluster().advance(Duration.ofMinutes(1));
      scene.set(100, "net1", "virtio=BC:24:11:00:00:09,bridge=vmbr9");
      scene.api("POST", "/cluster/ha/resources", "sid=vm:100", "state=stopped");
      scene.simulation.cluster().advance(Duration.ofMinutes(1));
      assertThat(scene.run("guest start 100 --yes"))
          .contains("HA reports an error for vm:100: bridge 'vmbr9' does not exist");
    }
  }

  @Test
  void aSnippetWorksWithoutItsContentType() throws IOException {
    try (var scene = new RestoreScene(Shape.SINGLE, folder, "Datastore.Allocate")) {
      scene.set(101, "hookscript", "local:snippets/hook.sh");
      assertThat(scene.run("guest reboot 101")).contains("hook.sh (hookscript) is missing");
      scene.api("PUT", "/storage/local", "content=iso,vztmpl,backup");
      assertThat(scene.run("guest reboot 101")).doesNotContain("is missing", "blocked");
    }
  }

  @ParameterizedTest
  @CsvSource({"subvol-101-disk-1.subvol, false", "vm-101-disk-1.raw, true"})
  void onlyAContainersImagesNeedTheirContentTypeToStart(String volume, boolean blocked)
      throws IOException {
    try (var scene = new RestoreScene(Shape.SINGLE, folder)) {
      scene.api("PUT", "/storage/local", "content=iso,vztmpl,backup");
      scene.set(101, "mp0", "local:101/" + volume + ",mp=/srv,size=1G");
      String plan = scene.run("guest reboot 101");
      assertThat(plan.contains("content type rootdir")).as(plan).isEqualTo(blocked);
    }
  }
}
