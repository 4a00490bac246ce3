package pivm.engine.plan.pipeline;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import pivm.engine.kinds.guest.GuestActionPlanner;
import pivm.engine.model.plan.ChangeEffect;
import pivm.engine.model.plan.Step;
import pivm.engine.plan.result.PlanningResult;
import pivm.proxmox.ApiCall;
import pivm.simulator.SimulatedCluster;
import pivm.simulator.config.Kind;

/** What safety snapshots cost on different storages, and how long they stay. */
class SnapshotCostsTest {

  private static final String VM = "/nodes/pve-01/qemu/109";
  private static final String FIRST = "pre_automation_backup";

  @TempDir Path state;

  private static SimulatedCluster cluster(String disk) {
    return Manager.cluster()
        .storage(
            "nas",
            "nfs",
            Map.of("content", "images", "server", "nas", "export", "/vms"),
            4000L << 30)
        .storage("ceph", "rbd", Map.of("content", "images"), 4000L << 30)
        .storage(
            "san",
            "lvm",
            Map.of("content", "images", "vgname", "san", "snapshot-as-volume-chain", "1"),
            16L << 30)
        .guest(Kind.QEMU, 109, "pve-01", "name: db\ncores: 1\nscsi0: " + disk + "\n", true)
        .build();
  }

  private static String entry(String options) {
    return """
    [{"type": "vm", "vmid": 109, "hostname": "db", "template": "local:iso/EXISTING", "options": {%s}}]
    """
        .formatted(options);
  }

  private static List<String> snapshots(Manager manager) {
    return manager.proxmox.call(ApiCall.get(VM + "/snapshot")).objects().stream()
        .map(one -> one.text("name", ""))
        .filter(name -> !name.equals("current"))
        .toList();
  }

  private static List<String> steps(PlanningResult planned) {
    return planned.reviewed().plan().steps().stream().map(Step::id).toList();
  }

  @Test
  void aSnapshotThatPausesTheVmNeedsApprovalAndTakesTwoOperations() throws Exception {
    var manager = new Manager(cluster("nas:109/vm-109-disk-0.qcow2,size=500G"), state);
    assertThat(manager.apply(entry("\"onboot\": 1")).succeeded()).isTrue();

    PlanningResult next = manager.plan(entry("\"onboot\": 0"));
    assertThat(steps(next)).containsExactly("109/snapshot", "109/snapshot-remove", "109/configure");
    assertThat(next.reviewed().plan().steps().getFirst().effect()).isEqualTo(ChangeEffect.PAUSE);
    assertThat(next.reviewed().runnable()).isEmpty();
    assertThat(next.reviewed().openConfirmations().getFirst().question())
        .contains("pause", "500 GiB");
  }

  @Test
  void tagsAreChangedWithoutAPause() throws Exception {
    var manager = new Manager(cluster("nas:109/vm-109-disk-0.qcow2,size=500G"), state);
    PlanningResult planned = manager.plan(entry("\"tags\": \"b\""));
    assertThat(steps(planned)).containsExactly("109/configure");
    assertThat(planned.reviewed().openConfirmations()).isEmpty();
  }

  @Test
  void aVolumeChainWithoutRoomForTheWholeDiskGetsABackupInstead() throws Exception {
    var manager = new Manager(cluster("san:vm-109-disk-0.qcow2,size=5G"), state);
    assertThat(manager.plan(entry("\"tags\": \"a\"")).reviewed().consequences())
        .singleElement()
        .asString()
        .contains("snapshot takes 5 GiB");
    assertThat(manager.apply(entry("\"tags\": \"a\"")).succeeded()).isTrue();
    assertThat(snapshots(manager)).containsExactly(FIRST);
    assertThat(steps(manager.plan(entry("\"onboot\": 1"))))
        .containsExactly("109/backup", "109/configure");
    assertThat(steps(manager.plan(entry("\"tags\": \"b\"")))).containsExactly("109/configure");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"the update of plan 1a (human:root)", "the changes of plan 1a (human:root)"})
  void theSnapshotOfAnUpdateStaysForAWeek(String purpose) throws Exception {
    var manager = new Manager(cluster("ceph:vm-109-disk-0,size=8G"), state);
    manager.proxmox.call(
        ApiCall.post(VM + "/snapshot")
            .with("snapname", FIRST)
            .with("description", "PIVM before " + purpose));
    manager.proxmox.sleep(Duration.ofDays(6));
    assertThat(manager.apply(entry("\"tags\": \"a\"")).succeeded()).isTrue();
    assertThat(snapshots(manager)).containsExactlyInAnyOrder(FIRST, FIRST + "_2");

    manager.proxmox.sleep(Duration.ofDays(2));
    assertThat(manager.plan(entry("\"tags\": \"b\"")).reviewed().openConfirmations()).isEmpty();
    assertThat(manager.apply(entry("\"tags\": \"b\"")).succeeded()).isTrue();
    assertThat(snapshots(manager)).containsExactly(FIRST);
  }

  @Test
  void aSlowRollbackDoesNotMakeHaGiveUp() throws Exception {
    SimulatedCluster cluster = cluster("ceph:vm-109-disk-0,size=500G");
    var manager = new Manager(cluster, state);
    assertThat(manager.apply(entry("\"tags\": \"a\"")).succeeded()).isTrue();
    manager.proxmox.call(ApiCall.post("/cluster/ha/resources").with("sid", "vm:109"));
    manager.proxmox.sleep(Duration.ofMinutes(1));

    var named = new TreeSet<>(Set.of(109));
    PlanningResult rollback =
        manager.pipeline.planDirectly(
            Manager.read("[]"),
            named,
            (inventory, _) ->
                new GuestActionPlanner.Rollback(FIRST)
                    .plan(Objects.requireNonNull(inventory.guest(109)), inventory),
            Pipeline.ReviewInput.forGuests(named));
    assertThat(manager.run(rollback).steps()).allMatch(step -> step.done());
    assertThat(manager.proxmox.call(ApiCall.get(VM + "/status/current")).asObject().text("status"))
        .isEqualTo("running");
  }

  @Test
  void aChangeThatIsRefusedAtTheLastMomentLeavesNoSnapshot() throws Exception {
    SimulatedCluster cluster = cluster("ceph:vm-109-disk-0,size=8G");
    cluster.addGuest(
        Kind.LXC,
        110,
        "pve-01",
        "hostname: web\nmemory: 512\nrootfs: local-lvm:vm-110-disk-0,size=8G\n",
        true);
    var manager = new Manager(cluster, state);
    PlanningResult planned =
        manager.plan(
            """
            [{"type": "lxc", "vmid": 110, "template": "local:vztmpl/EXISTING", "memory": 16384}]
            """);
    assertThat(planned.reviewed().runnable()).hasSize(2);
    cluster.addGuest(Kind.QEMU, 111, "pve-01", "name: large\nmemory: 45000\n", true);
    manager.proxmox.sleep(Duration.ofMinutes(1));

    assertThat(manager.run(planned).succeeded()).isFalse();
    assertThat(manager.proxmox.call(ApiCall.get("/nodes/pve-01/lxc/110/snapshot")).objects())
        .hasSize(1);
  }

  @Test
  void safetyBackupsStayOnOneStorageEvenIfItsLoginMayNotPrune() throws Exception {
    SimulatedCluster cluster =
        Manager.cluster()
            .storage(
                "pbs",
                "pbs",
                Map.of("content", "backup", "server", "pbs", "datastore", "main"),
                8000L << 30)
            .guest(
                Kind.QEMU,
                109,
                "pve-01",
                "name: db\nscsi0: local:109/vm-109-disk-0.raw,size=1G\n",
                true)
            .with(all -> all.storages().get("pbs").mayPrune(false))
            .build();
    var manager = new Manager(cluster, state);
    assertThat(manager.apply(entry("\"onboot\": 1")).succeeded()).isTrue();
    cluster.change(all ->
        all.storages()
            .define(
                "larger", "dir", Map.of("content", "backup", "path", "/mnt/larger"), 20000L << 30));
    manager.proxmox.sleep(Duration.ofMinutes(1));

    var result = manager.apply(entry("\"onboot\": 0"));
    assertThat(result.steps()).allMatch(step -> step.done());
    assertThat(result.steps().getLast().warnings().toString()).contains("may not delete backups");
    assertThat(manager.proxmox.call(ApiCall.get("/nodes/pve-01/storage/pbs/content")).objects())
        .hasSize(2);
  }
}
