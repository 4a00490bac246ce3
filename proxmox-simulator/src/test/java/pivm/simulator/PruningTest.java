package pivm.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import pivm.simulator.config.Kind;
import pivm.simulator.json.Doc;
import pivm.simulator.state.Backups;
import pivm.simulator.state.Task;
import pivm.simulator.state.Volume;
import pivm.simulator.testing.Lab;

/** The clock starts on a Tuesday at 03:00 UTC. */
class PruningTest {
  private final Lab lab =
      new Lab(
          SimulatedCluster.builder()
              .token(Lab.TOKEN, Lab.SECRET)
              .storage(
                  "nas",
                  "nfs",
                  Map.of("content", "backup", "prune-backups", "keep-last=3"),
                  1L << 40)
              .storage("pbs", "pbs", Map.of("server", "pbs", "datastore", "main"), 1L << 40)
              .guest(Kind.QEMU, 100, "pve-1", "name: db\n", true)
              .guest(Kind.QEMU, 101, "pve-1", "name: web\n", true)
              .build());

  private Volume backup(int vmid, String storage, int hours) {
    return lab.cluster().addBackup(vmid, storage, Duration.ofHours(hours));
  }

  private List<Volume> left(int vmid, String storage) {
    return lab.cluster().with(c -> Backups.of(Seeding.guest(c, vmid), c.storages().get(storage)));
  }

  private List<String> marks(String storage, String retention) {
    var data =
        lab.ask(
                "GET",
                "/nodes/pve-1/storage/" + storage + "/prunebackups",
                Map.of("prune-backups", retention))
            .data();
    return ((List<?>) Objects.requireNonNull(data))
        .stream()
            .map(Doc.class::cast)
            .sorted(
                java.util.Comparator.comparing((Doc one) -> String.valueOf(one.text("ctime")))
                    .reversed())
            .map(one -> String.valueOf(one.text("mark")))
            .toList();
  }

  private List<String> lastLog() {
    return lab.cluster().with(c -> List.<Task>copyOf(c.tasks().all()).getLast().log());
  }

  @Test
  void daysAreThoseOfTheNode() {
    List.of(1, 4, 30).forEach(hours -> backup(100, "nas", hours));
    assertThat(marks("nas", "keep-daily=2")).containsExactly("keep", "keep", "remove");
    lab.cluster().change(c -> c.node("pve-1").timeZone("America/New_York"));
    assertThat(marks("nas", "keep-daily=2")).containsExactly("keep", "remove", "keep");
  }

  @Test
  void anOptionSkipsThePeriodsThatEarlierOptionsCover() {
    List.of(0, 24, 48, 72, 240).forEach(hours -> backup(100, "nas", hours));
    assertThat(marks("nas", "keep-last=1,keep-weekly=1"))
        .containsExactly("keep", "remove", "keep", "remove", "remove");
    assertThat(marks("nas", "keep-last=0")).containsOnly("keep");
  }

  @Test
  void protectedAndUnfinishedBackupsDoNotCount() {
    backup(100, "pbs", 1).unfinish();
    backup(100, "pbs", 2).protect(true);
    backup(100, "pbs", 3).unfinish();
    backup(100, "pbs", 4).verified(false);
    backup(100, "pbs", 5);
    assertThat(marks("pbs", "keep-last=1"))
        .containsExactly("keep", "protected", "remove", "keep", "remove");
  }

  @Test
  void aBackupPrunesItsOwnGuestByTheStoragesRetention() {
    for (int hours = 1; hours <= 5; hours++) {
      backup(100, "nas", hours);
      backup(101, "nas", hours);
    }
    assertThat(lab.run("POST", "/nodes/pve-1/vzdump", Map.of("vmid", 100, "storage", "nas")))
        .isEqualTo("OK");
    assertThat(left(100, "nas")).hasSize(3);
    assertThat(left(101, "nas")).hasSize(5);

    assertThat(lab.run("DELETE", "/nodes/pve-1/storage/nas/prunebackups")).isEqualTo("OK");
    assertThat(left(101, "nas")).hasSize(3);
  }

  @Test
  void aJobRunsInTheNodesTimeZoneAndPrunesWhatOthersMade() {
    lab.cluster().change(c -> c.node("pve-1").timeZone("Asia/Kolkata"));
    backup(100, "nas", 24 * 90);
    lab.ask(
        "POST",
        "/cluster/backup",
        Map.of(
            "id",
            "quick",
            "schedule",
            "10:00",
            "vmid",
            "100",
            "storage",
            "nas",
            "prune-backups",
            "keep-last=2"));
    lab.cluster().runBackupJobs();
    lab.cluster().advance(Duration.ofDays(2));
    assertThat(left(100, "nas"))
        .extracting(Volume::name)
        .containsExactly(
            "backup/vzdump-qemu-100-2026_11_25-10_00_00.vma",
            "backup/vzdump-qemu-100-2026_11_24-10_00_00.vma");
  }

  @Test
  void aLoginThatMayNotPruneMakesTheBackupAndFailsTheTask() {
    lab.cluster().change(c -> c.storages().get("pbs").mayPrune(false));
    backup(100, "pbs", 5);
    assertThat(
            lab.run(
                "POST",
                "/nodes/pve-1/vzdump",
                Map.of("vmid", 100, "storage", "pbs", "prune-backups", "keep-last=1")))
        .isEqualTo("job errors");
    assertThat(lastLog())
        .anyMatch(line -> line.contains("missing Datastore.Modify|Datastore.Prune"));
    assertThat(left(100, "pbs")).hasSize(2);
  }

  @Test
  void aLockedGuestFailsTheTaskAndTheOthersAreBackedUp() {
    lab.cluster().change(c -> Seeding.guest(c, 100).config().put("lock", "migrate"));
    assertThat(lab.run("POST", "/nodes/pve-1/vzdump", Map.of("all", 1, "storage", "nas")))
        .isEqualTo("job errors");
    assertThat(lastLog()).contains("ERROR: Backup of VM 100 failed - VM is locked (migrate)");
    assertThat(left(101, "nas")).hasSize(1);
    assertThat(lab.read("/nodes/pve-1/qemu/100/config").text("lock")).isEqualTo("migrate");
  }
}
