package pivm.engine.plan.pipeline;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import pivm.engine.kinds.guest.GuestActionPlanner;
import pivm.engine.model.plan.FieldChange;
import pivm.engine.plan.result.PlanningResult;
import pivm.engine.rails.Question;
import pivm.simulator.SimulatedCluster;
import pivm.simulator.config.GuestConfig;
import pivm.simulator.config.Kind;

/**
 * Devices that were removed or changed while a guest was running, and the effect of its next stop.
 */
class PendingByOthersTest {
  private SimulatedCluster cluster;
  private Manager manager;

  @BeforeEach
  void start(@TempDir Path state) {
    cluster =
        Manager.cluster()
            .guest(
                Kind.QEMU,
                109,
                "pve-01",
                """
                name: db
                memory: 1024
                boot: order=scsi0;net0
                scsi0: local-lvm:vm-109-disk-0,size=8G
                net0: virtio=BC:24:11:00:00:01,bridge=vmbr0
                """,
                true)
            .guest(
                Kind.LXC,
                209,
                "pve-01",
                """
                arch: amd64
                hostname: web
                memory: 512
                rootfs: local-lvm:vm-209-disk-0,size=8G
                mp0: local-lvm:vm-209-disk-1,mp=/srv,size=4G
                net0: name=eth0,bridge=vmbr0,hwaddr=BC:24:11:00:00:02,type=veth
                """,
                true)
            .build();
    manager = new Manager(cluster, state);
  }

  private void pending(int vmid, Consumer<GuestConfig> change) {
    cluster.change(all -> change.accept(Objects.requireNonNull(all.findGuest(vmid)).config()));
  }

  private PlanningResult planned(String manifest, int vmid, GuestActionPlanner action)
      throws InterruptedException {
    var named = new TreeSet<>(List.of(vmid));
    return manager.pipeline.planDirectly(
        Manager.read(manifest),
        named,
        (inventory, _) -> action.plan(Objects.requireNonNull(inventory.guest(vmid)), inventory),
        Pipeline.ReviewInput.forGuests(named));
  }

  private static List<String> questions(PlanningResult planned) {
    return planned.reviewed().openConfirmations().stream().map(Question::question).toList();
  }

  private static List<String> told(PlanningResult planned) {
    return planned.plan().changes().stream()
        .flatMap(change -> change.fields().stream())
        .map(FieldChange::sentence)
        .toList();
  }

  static Stream<GuestActionPlanner> stops() {
    return Stream.of(
        new GuestActionPlanner.Reboot(60),
        new GuestActionPlanner.Shutdown(60),
        new GuestActionPlanner.Stop());
  }

  @ParameterizedTest
  @MethodSource("stops")
  void whoStopsAGuestIsAskedAboutTheDevicesThatItWouldLose(GuestActionPlanner action)
      throws Exception {
    pending(
        109,
        config -> {
          config.deleteLater("scsi0", false);
          config.deleteLater("net0", false);
          config.putPending("cores", "2");
        });
    pending(209, config -> config.deleteLater("mp0", false));

    PlanningResult vm = planned("[]", 109, action);
    assertThat(questions(vm))
        .singleElement()
        .asString()
        .contains("remove net0", "detach scsi0 (local-lvm:vm-109-disk-0)");
    assertThat(told(vm))
        .contains("cores none → 2")
        .anyMatch(field -> field.startsWith("net0"))
        .anyMatch(field -> field.startsWith("scsi0"));
    assertThat(questions(planned("[]", 209, action)))
        .singleElement()
        .asString()
        .contains("detach mp0 (local-lvm:vm-209-disk-1)");
  }

  @Test
  void aVolumeThatWouldBeDeletedIsCalledSo() throws Exception {
    pending(109, config -> config.deleteLater("scsi0", true));

    assertThat(questions(planned("[]", 109, new GuestActionPlanner.Reboot(60))))
        .singleElement()
        .asString()
        .contains("delete for good scsi0 (local-lvm:vm-109-disk-0)");
  }

  @Test
  void aContainerThatMovesIsRestartedAndAVmIsNot() throws Exception {
    pending(109, config -> config.deleteLater("scsi0", false));
    pending(209, config -> config.deleteLater("net0", false));
    var move = new GuestActionPlanner.Migrate("pve-02");

    assertThat(questions(planned("[]", 109, move))).isEmpty();
    assertThat(questions(planned("[]", 209, move)))
        .singleElement()
        .asString()
        .contains("remove net0");
  }

  private static String entry(String more) {
    return """
    [{"type": "vm", "vmid": 109, "hostname": "db", "template": "local:iso/EXISTING",
      "memory": 2048 %s}]
    """
        .formatted(more);
  }

  /** The entry doesn't declare the disk whose removal is pending. */
  @Test
  void aPlanThatWaitsForARestartNamesAllThatTheRestartWouldDo() throws Exception {
    pending(
        109,
        config -> {
          config.putPending("memory", "2048");
          config.putPending("cores", "2");
          config.deleteLater("scsi0", false);
        });

    PlanningResult waits = manager.plan(entry(""));

    assertThat(waits.plan().steps()).isEmpty();
    assertThat(told(waits)).contains("cores none → 2").anyMatch(one -> one.startsWith("scsi0"));
    assertThat(waits.plan().changes())
        .singleElement()
        .satisfies(change ->
            assertThat(change.notes())
                .anyMatch(
                    note -> note.contains("detach scsi0") && note.contains("--revert scsi0")));
  }

  @Test
  void aManifestThatAllowsRestartsDoesNotGiveAwayDisks() throws Exception {
    String allowed = entry(", \"restart\": \"allowed\"");
    pending(109, config -> config.putPending("memory", "2048"));
    PlanningResult harmless = manager.plan(allowed);
    pending(109, config -> config.deleteLater("scsi0", false));

    PlanningResult planned = manager.plan(allowed);

    assertThat(questions(planned)).singleElement().asString().contains("detach scsi0");
    assertThat(manager.run(harmless).succeeded()).isFalse();
    assertThat(manager.config("/nodes/pve-01/qemu/109", "unused0")).isNull();
  }

  @Test
  void whatTheEntryWantsGoneIsNoSurprise() throws Exception {
    pending(109, config -> config.deleteLater("net0", false));
    String entry = entry(", \"restart\": \"allowed\", \"net0\": null");

    assertThat(questions(manager.plan(entry.replace("2048", "1024"))))
        .noneMatch(question -> question.contains("net0"));
  }
}
