package pivm.engine.rails.rule;

import java.util.List;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.Snapshot;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.plan.Step;
import pivm.engine.rails.OwnSnapshot;
import pivm.engine.rails.ProjectedCluster;
import pivm.engine.rails.Rail;
import pivm.engine.rails.RailRule;
import pivm.engine.rails.SnapshotTree;
import pivm.engine.rails.Verdict;
import pivm.engine.rails.backup.SnapshotAbility;

/**
 * Blocks a snapshot that someone asked for and that can't be taken. A safety snapshot is only
 * planned if it can. Also blocks a deletion that Proxmox would refuse.
 */
public final class RequestedSnapshotRail implements RailRule {
  @Override
  public List<Verdict> check(Step step, ProjectedCluster before) {
    if (step.operation() instanceof Operation.DeleteSnapshot delete) {
      return deleting(step, delete.name(), before);
    }
    if (!(step.operation() instanceof Operation.TakeSnapshot take)
        || OwnSnapshot.is(take.name(), take.description())) {
      return List.of();
    }
    ObservedGuest guest = before.inventory().guest(step.vmid());
    // Other rails report a guest that is missing or can't be read.
    if (guest == null || guest.config() == null) {
      return List.of();
    }
    SnapshotAbility ability = SnapshotAbility.forStep(take, guest, before.inventory());
    if (ability.possible()) {
      return List.of();
    }
    return List.of(
        before
            .blocked(Rail.SNAPSHOT, step, "can't be snapshotted: " + ability.reason())
            .advising("make a backup instead: pivm guest backup " + step.vmid()));
  }

  private static List<Verdict> deleting(Step step, String name, ProjectedCluster before) {
    ObservedGuest guest = before.predicted(step.vmid());
    List<Snapshot> all = guest == null ? null : guest.snapshots();
    Snapshot snapshot = SnapshotTree.of(guest, name);
    if (guest == null
        || all == null
        || snapshot == null
        || !guest.running()
        || !SnapshotAbility.holdsChainedTpm(snapshot, guest, before.inventory())
        || !SnapshotTree.latestFirst(all).getFirst().equals(snapshot)
        || before
            .plan()
            .stepsOf(step.vmid())
            .anyMatch(one -> one.operation() instanceof Operation.TakeSnapshot)) {
      return List.of();
    }
    return List.of(
        before
            .blocked(
                Rail.SNAPSHOT,
                step,
                "can't lose its latest snapshot "
                    + name
                    + " while it runs, because its TPM state is on a volume chain")
            .advising("shut it down first: pivm guest shutdown " + step.vmid()));
  }
}
