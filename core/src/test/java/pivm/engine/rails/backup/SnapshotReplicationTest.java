package pivm.engine.rails.backup;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import pivm.engine.kinds.guest.PlanningWorld;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ReplicationJob;
import pivm.engine.rails.World;

class SnapshotReplicationTest {
  private static @Nullable String awaited(String secondDisk, int failures, String... logged) {
    Inventory seen =
        PlanningWorld.standard()
            .storage("tank", "zfspool", false, "images")
            .stoppedVm(
                310, "scsi0: tank:vm-310-disk-0,size=8G\nscsi1: " + secondDisk + ",size=1G\n")
            .inventory();
    var status = new ReplicationJob.Status(World.NOW, failures, null, null, Set.of(logged));
    var job = new ReplicationJob("310-0", 310, "pve-02", true, false, status);
    return SnapshotReplication.awaited(
        requireNonNull(seen.guest(310)),
        seen.withCluster(seen.cluster().withReplication(List.of(job))));
  }

  @Test
  void onlyTheGuestsOwnVolumesAreAwaited() {
    assertThat(awaited("tank:vm-9999-pv-db", 0, "tank:vm-310-disk-0")).isNull();
    assertThat(awaited("tank:vm-310-disk-1", 0, "tank:vm-310-disk-0")).isEqualTo("310-0");
  }

  @Test
  void aFailedRunMayNotHaveSentWhatItLogged() {
    String[] both = {"tank:vm-310-disk-0", "tank:vm-310-disk-1"};
    assertThat(awaited(both[1], 0, both)).isNull();
    assertThat(awaited(both[1], 1, both)).isEqualTo("310-0");
  }

  @Test
  void aJobThatOnlyFailsIsNotSaidToNeedTheSnapshots() {
    assertThat(reason(new ReplicationJob.Status(World.NOW, 1, "no route")))
        .isEqualTo("the replication job 310-0 is failing");
    assertThat(reason(new ReplicationJob.Status(null, 1, "no route")))
        .isEqualTo("the replication job 310-0 still needs them");
  }

  private static String reason(ReplicationJob.Status status) {
    Inventory seen = PlanningWorld.standard().stoppedVm(310, "name: db\n").inventory();
    var job = new ReplicationJob("310-0", 310, "pve-02", true, false, status);
    return SnapshotReplication.reason(
        job.id(),
        requireNonNull(seen.guest(310)),
        seen.withCluster(seen.cluster().withReplication(List.of(job))));
  }
}
