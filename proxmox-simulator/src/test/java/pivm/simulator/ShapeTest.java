package pivm.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import pivm.simulator.json.Doc;
import pivm.simulator.shape.Shape;
import pivm.simulator.testing.Lab;

class ShapeTest {
  private static Lab lab(Shape shape) {
    return new Lab(shape.builder().token(Lab.TOKEN, Lab.SECRET).build());
  }

  private static List<Doc> backups(Lab lab, Shape shape, int vmid) {
    var data =
        lab.ask(
                "GET",
                "/nodes/pve-1/storage/" + shape.backupStorage() + "/content",
                Map.of("vmid", vmid, "content", "backup"))
            .data();
    return ((List<?>) Objects.requireNonNull(data)).stream().map(Doc.class::cast).toList();
  }

  private static long age(Lab lab, Doc backup) {
    return lab.cluster().now().getEpochSecond()
        - Long.parseLong(String.valueOf(backup.text("ctime")));
  }

  @ParameterizedTest
  @EnumSource(Shape.class)
  void eachIsOutsideUtcAndHasMonthsOfBackups(Shape shape) {
    var lab = lab(shape);
    var time = lab.read("/nodes/pve-1/time");
    assertThat(time.get("localtime")).isNotEqualTo(time.get("time"));
    for (int vmid : List.of(Shape.VM, Shape.CONTAINER)) {
      var backups = backups(lab, shape, vmid);
      assertThat(backups).hasSize(16);
      assertThat(age(lab, backups.getFirst())).isGreaterThan(Duration.ofDays(150).toSeconds());
      assertThat(age(lab, backups.getLast())).isLessThan(Duration.ofDays(1).toSeconds());
    }
  }

  @ParameterizedTest
  @EnumSource(Shape.class)
  void theCommonGuestsCanHaveSnapshotsAndCanBeMovedAndRestored(Shape shape) {
    var lab = lab(shape);
    String last = shape.nodes().getLast();
    for (String guest : List.of("qemu/" + Shape.VM, "lxc/" + Shape.CONTAINER)) {
      String path = "/nodes/pve-1/" + guest;
      assertThat(lab.run("POST", path + "/snapshot", Map.of("snapname", "one"))).isEqualTo("OK");
      assertThat(lab.run("DELETE", path + "/snapshot/one")).isEqualTo("OK");
      assertThat(lab.run("POST", path + "/status/stop")).isEqualTo("OK");
      if (shape.nodes().size() > 1) {
        assertThat(lab.run("POST", path + "/migrate", Map.of("target", last))).isEqualTo("OK");
      }
      assertThat(lab.run("POST", "/nodes/" + last + "/" + guest + "/status/start")).isEqualTo("OK");
    }
    String vm = String.valueOf(backups(lab, shape, Shape.VM).getLast().text("volid"));
    String container = String.valueOf(backups(lab, shape, Shape.CONTAINER).getLast().text("volid"));
    assertThat(lab.run("POST", "/nodes/pve-1/qemu", Map.of("vmid", 900, "archive", vm)))
        .isEqualTo("OK");
    assertThat(
            lab.run(
                "POST",
                "/nodes/pve-1/lxc",
                Map.of(
                    "vmid",
                    901,
                    "ostemplate",
                    container,
                    "restore",
                    1,
                    "storage",
                    shape.diskStorage())))
        .isEqualTo("OK");
  }

  @Test
  void twoNodesKeepTheirQuorumWithTheQuorumDevice() {
    var lab = lab(Shape.ZFS);
    lab.cluster().change(c -> c.node("pve-2").online(false));
    assertThat(lab.ask("PUT", "/nodes/pve-1/qemu/100/config", Map.of("tags", "a")).isOk()).isTrue();
    assertThat(lab.read("/cluster/config/qdevice").text("State")).isEqualTo("Connected");
  }

  @Test
  void aStorageIsInactiveWhileTheGuestThatServesItIsStopped() {
    var lab = lab(Shape.MIXED);
    assertThat(lab.read("/nodes/pve-1/storage/nas/status").get("active")).isEqualTo(1);
    lab.run("POST", "/nodes/pve-2/qemu/102/status/stop");
    assertThat(lab.read("/nodes/pve-1/storage/nas/status").get("active")).isEqualTo(0);
    assertThat(lab.ask("GET", "/nodes/pve-1/storage/nas/content").reason())
        .isEqualTo("storage 'nas' is not online");
  }

  @Test
  void nodesReportTheirOwnProcessorsAndDevices() {
    var mixed = lab(Shape.MIXED);
    assertThat(mixed.read("/nodes/pve-1/status").text("cpuinfo"))
        .contains("AuthenticAMD", "\"cpus\":16");
    assertThat(mixed.read("/nodes/pve-3/status").text("cpuinfo"))
        .contains("GenuineIntel", "\"cpus\":4");
    assertThat(mixed.ask("GET", "/nodes/pve-2/hardware/pci").bodyText()).contains("0000:01:00.0");
    assertThat(mixed.ask("GET", "/nodes/pve-1/hardware/pci").bodyText())
        .doesNotContain("0000:01:00.0");
    assertThat(lab(Shape.SINGLE).ask("GET", "/nodes/pve-1/hardware/usb").bodyText())
        .contains("\"prodid\":\"ea60\"");
  }

  @Test
  void aBackupServerListsVerdictsKeysAndUnfinishedBackups() {
    var lab = lab(Shape.CEPH);
    var damaged = backups(lab, Shape.CEPH, 102).getLast();
    assertThat(damaged.text("volid")).isEqualTo("pbs:backup/vm/102/2026-11-23T15:30:00Z");
    assertThat(damaged.text("verification")).contains("failed");
    assertThat(damaged.text("encrypted"))
        .isEqualTo(lab.read("/storage/pbs").text("encryption-key"));
    assertThat(backups(lab, Shape.CEPH, 106).getLast().get("size")).isEqualTo(1L);
  }

  @Test
  void cephHasTheSameIdOnEveryNode() {
    var lab = new Lab(Shape.CEPH.builder().token(Lab.TOKEN, Lab.SECRET).build());

    assertThat(lab.read("/cluster/ceph/status").text("fsid"))
        .matches("[0-9a-f-]{36}")
        .isEqualTo(lab.read("/nodes/pve-2/ceph/status").text("fsid"));
  }

  @Test
  void aRebootLeavesAVmStoppedIfItsSnippetOrMappingIsMissing() {
    var lab = lab(Shape.HOMELAB);
    lab.cluster().removeVolume("pve-1", "local:snippets/gpu.sh");
    lab.cluster().removeVolume("pve-1", "local:snippets/docker.yaml");
    lab.ask("PUT", "/nodes/pve-1/qemu/100/config", Map.of("hostpci0", "mapping=gpu"));
    for (int vmid : List.of(100, 105, 106)) {
      String status = "/nodes/pve-1/qemu/" + vmid + "/status/";
      assertThat(lab.run("POST", status + "reboot")).isEqualTo("OK");
      assertThat(lab.run("POST", status + "start")).containsAnyOf("not found", "does not exist");
    }
    lab.cluster().putSnippet("pve-1", "local:snippets/gpu.sh", "#!/bin/sh");
    assertThat(lab.run("POST", "/nodes/pve-1/qemu/105/status/start")).isEqualTo("OK");
  }

  @Test
  void aRollbackAndACloneKeepRawLines() {
    var lab = lab(Shape.HOMELAB);
    String vpn = "/nodes/pve-1/lxc/104";
    Object lines = lab.read(vpn + "/config").get("lxc");
    lab.run("POST", vpn + "/snapshot", Map.of("snapname", "one"));
    lab.cluster().addRawLine(104, "lxc.cgroup2.devices.allow: c 226:0 rwm");
    assertThat(String.valueOf(lab.read(vpn + "/config").get("lxc"))).contains("10:200", "226:0");

    lab.run("POST", vpn + "/snapshot/one/rollback");
    lab.run("POST", vpn + "/clone", Map.of("newid", 900));

    assertThat(lab.read("/nodes/pve-1/lxc/900/config").get("lxc")).isEqualTo(lines);
    assertThat(lab.read(vpn + "/snapshot/one/config").get("lxc")).isNull();
  }
}
