package pivm.engine.model.plan;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import pivm.engine.model.manifest.Setting;
import pivm.engine.model.operation.HostOperation;
import pivm.engine.model.operation.MaintenanceOperation;
import pivm.engine.model.operation.Operation;
import pivm.proxmox.GuestType;

/** Stored approvals depend on these hashes, so an upgrade must not change them. */
class FingerprintTest {
  private static Step step(Operation operation) {
    return new Step(
        "210/x", new TreeSet<>(), operation, "pve-1", ChangeEffect.NONE, 0, new TreeSet<>());
  }

  private static Fingerprint of(Operation operation) {
    return Fingerprint.of(step(operation));
  }

  private static Operation empty(
      String reason, String target, List<Integer> restarts, String words) {
    return new MaintenanceOperation.Empty(
        "pve-1",
        reason,
        new TreeMap<>(Map.of("104", target)),
        restarts,
        List.of(),
        List.of(),
        false,
        false,
        2,
        false,
        List.of(new LostSnapshot(104, null, words)),
        null);
  }

  @Test
  void theFingerprintOfAStepNeverChanges() {
    var set = new TreeMap<String, Setting>(Map.of("cores", Setting.of("2")));
    assertThat(
            List.of(
                of(new Operation.Configure(GuestType.LXC, 210, set, new TreeSet<>())).text(),
                of(new Operation.Shutdown(GuestType.QEMU, 210, 60)).text(),
                of(new Operation.Destroy(GuestType.LXC, 210)).text()))
        .containsExactly("1:51f8d5ac36dc4ea7", "1:d0a3a1d7f56eb1a5", "1:5f9c9565d6c5fe92");
  }

  record Before(int vmid) {}

  record After(int vmid, boolean flag, long count, @Nullable String text, List<String> more) {}

  @Test
  void aNewMemberOnlyCountsIfItDiffersFromItsDefault() {
    Fingerprint start = Fingerprint.of(List.of());
    Fingerprint before = start.and(List.of(new Before(210)));

    assertThat(start.and(List.of(new After(210, false, 0, null, List.of())))).isEqualTo(before);
    assertThat(
            Stream.of(
                    new Before(210),
                    new After(210, true, 0, null, List.of()),
                    new After(210, false, 1, null, List.of()),
                    new After(210, false, 0, "", List.of()),
                    new After(210, false, 0, null, List.of("")))
                .map(one -> start.and(List.of(one))))
        .doesNotHaveDuplicates();
  }

  @Test
  void operationsWithTheSameMembersDiffer() {
    assertThat(
            List.of(
                of(new Operation.Start(GuestType.LXC, 210)),
                of(new Operation.Stop(GuestType.LXC, 210)),
                of(new Operation.Destroy(GuestType.LXC, 210)),
                of(new Operation.Destroy(GuestType.LXC, 210, true))))
        .doesNotHaveDuplicates();
  }

  @Test
  void wordsAndVaryingTargetsDoNotCount() {
    Fingerprint approved = of(empty("new RAM", "pve-2", List.of(), "lxc 104"));

    assertThat(of(empty("more RAM", "pve-3", List.of(), "container 104"))).isEqualTo(approved);
    assertThat(of(empty("new RAM", "pve-2", List.of(104), "lxc 104"))).isNotEqualTo(approved);
  }

  @Test
  void recordsKeepTheComponentsOfWhichPlanIdsAreMade() throws Exception {
    assertThat(PlanIdText.COMPONENTS).isNotEmpty();
    for (var listed : PlanIdText.COMPONENTS.entrySet()) {
      assertThat(Class.forName(listed.getKey()).getRecordComponents())
          .as(listed.getKey())
          .hasSizeGreaterThanOrEqualTo(listed.getValue().size());
    }
  }

  @Test
  void theTextOfAPlanIdOmitsAddedComponentsWhileTheyHaveTheirDefault() {
    assertThat(
            Stream.of(
                    new Operation.Destroy(GuestType.LXC, 210),
                    new Operation.Destroy(GuestType.LXC, 210, true),
                    new HostOperation.Drain("pve-1", "migrate", false, null, 600, true, null, null),
                    new HostOperation.Drain(
                        "pve-1", "migrate", false, null, 600, true, List.of(104), null))
                .map(PlanIdText::of))
        .containsExactly(
            "Destroy[type=LXC, vmid=210]",
            "Destroy[type=LXC, vmid=210, keepJobs=true]",
            "Drain[node=pve-1, mode=migrate, always=false, agreed=null, timeout=600, windowed=true]",
            "Drain[node=pve-1, mode=migrate, always=false, agreed=null, timeout=600, windowed=true, shutDown=[104]]");
  }

  @Test
  void permissionsKeepThePhrasesOfStoredApprovals() {
    assertThat(
            List.of(
                ManifestPermission.RESTART,
                ManifestPermission.RESTART_IN_WINDOW,
                ManifestPermission.NO_SNAPSHOT,
                ManifestPermission.SNAPSHOT_FOR_DISKS_ONLY,
                ManifestPermission.DELETE_OBSOLETE,
                ManifestPermission.ROLL_BACK_UPGRADE,
                ManifestPermission.healthCommand("true"),
                ManifestPermission.setupScript("web.sh"),
                ManifestPermission.restartAfterUpgrade(true),
                ManifestPermission.rebootNode("always")))
        .containsExactly(
            "its manifest says restart: allowed",
            "its manifest says restart: window",
            "its manifest says snapshot: unavailable-accepted",
            "its manifest says snapshot: disks-only",
            "its manifest says obsolete: delete",
            "the patching manifest says rollback_on_failure: true",
            "its manifest says health.command: true",
            "its manifest says setup.script: web.sh",
            "the patching manifest says reboot: if-required and rollback_on_failure: true",
            "the host update manifest says reboot: always");
  }
}
