package pivm.engine.rails.rule;

import java.util.List;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.GuestDisk;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.Snapshot;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.plan.Step;
import pivm.engine.rails.ProjectedCluster;
import pivm.engine.rails.Rail;
import pivm.engine.rails.RailRule;
import pivm.engine.rails.SnapshotTree;
import pivm.engine.rails.Verdict;
import pivm.engine.rails.backup.WayBack;
import pivm.engine.text.SpelledNumbers;
import pivm.proxmox.config.GuestConfig;

/** Names the volumes that become unused disks when a snapshot is deleted. */
public final class ReleasedVolumeRail implements RailRule {
  @Override
  public List<Verdict> check(Step step, ProjectedCluster before) {
    if (!(step.operation() instanceof Operation.DeleteSnapshot delete)) {
      return List.of();
    }
    ObservedGuest guest = before.predicted(step.vmid());
    GuestConfig config = guest == null ? null : guest.config();
    Snapshot snapshot = SnapshotTree.of(guest, delete.name());
    if (config == null || snapshot == null) {
      return List.of();
    }

    List<String> volumes =
        WayBack.onlyIn(snapshot, config).stream().map(GuestDisk::volume).toList();
    if (volumes.isEmpty()
        || before.later(step).anyMatch(one -> one.operation().destroysGuest())
        || areAttached(volumes, before.outcome().guest(step.vmid()))) {
      return List.of();
    }
    String finding =
        "gets %s back as unused when its snapshot %s is deleted"
            .formatted(SpelledNumbers.list(volumes), delete.name());
    return List.of(Rail.SNAPSHOT.warns(step, before.subject(step), finding));
  }

  private static boolean areAttached(List<String> volumes, @Nullable ObservedGuest guest) {
    return guest != null
        && GuestDisk.of(guest).stream().map(GuestDisk::volume).toList().containsAll(volumes);
  }
}
