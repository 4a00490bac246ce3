package pivm.simulator.state;

import org.jspecify.annotations.Nullable;
import pivm.simulator.json.Doc;

/**
 * A replication job.
 *
 * @param settings its section in replication.cfg; mutable
 */
public record ReplicationJob(String id, Doc settings) {
  public int vmid() {
    return Integer.parseInt(id.substring(0, id.indexOf('-')));
  }

  public String target() {
    return String.valueOf(settings.text("target"));
  }

  public boolean isDisabled() {
    return "1".equals(settings.text("disable"));
  }

  /** {@code full} or {@code local} if the job is marked for removal; otherwise null. */
  public @Nullable String removal() {
    return settings.text("remove_job");
  }

  String schedule() {
    var schedule = settings.text("schedule");
    return schedule == null ? "*/15" : schedule;
  }

  String snapshotPrefix() {
    return Volume.Snapshot.REPLICATION + id + "_";
  }

  boolean hasSnapshotOn(Volume volume) {
    return volume.snapshots().stream().anyMatch(one -> one.name().startsWith(snapshotPrefix()));
  }
}
