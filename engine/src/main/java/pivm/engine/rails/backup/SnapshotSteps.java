package pivm.engine.rails.backup;

import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.Snapshot;
import pivm.engine.model.plan.Operation;
import pivm.engine.model.plan.Step;
import pivm.engine.rails.OwnSnapshot;

/** Creates the steps that take and remove PIVM's snapshot of a guest. */
final class SnapshotSteps {
  private final ObservedGuest guest;
  private final String description;
  private final GuestSafeguards safeguards;
  private final boolean broken;
  private boolean exists;

  /** True if an interrupted run has left the temporary second snapshot behind. */
  private boolean interim;

  /**
   * @param snapshots the guest's existing snapshots
   * @param description text for the new snapshot
   * @param safeguards receives the steps
   */
  SnapshotSteps(
      ObservedGuest guest,
      List<Snapshot> snapshots,
      String description,
      GuestSafeguards safeguards) {
    this.guest = guest;
    this.description = description;
    this.safeguards = safeguards;
    Snapshot own = named(snapshots, OwnSnapshot.NAME);
    this.exists = own != null;
    this.broken = own != null && own.state() != null;
    this.interim = named(snapshots, OwnSnapshot.INTERIM) != null;
  }

  private static @Nullable Snapshot named(List<Snapshot> snapshots, String name) {
    return snapshots.stream().filter(one -> one.name().equals(name)).findFirst().orElse(null);
  }

  /** True if PIVM's snapshot will exist once the steps created so far have run. */
  boolean exists() {
    return exists;
  }

  /**
   * Takes a snapshot before changes. An older snapshot is only removed after the same state has
   * been saved under a temporary name, so that a rollback is possible at any time. An incomplete
   * older snapshot is removed first.
   */
  void take(List<Step> changes) {
    Step first = changes.getFirst();
    SortedSet<String> last = first.after();
    if (exists && !broken) {
      if (interim) {
        last = add("interim-remove-older", delete(OwnSnapshot.INTERIM, true), changes, last);
      }
      last = add("interim", take(OwnSnapshot.INTERIM), changes, last);
      interim = true;
    }
    if (exists) {
      last = add("snapshot-remove", delete(OwnSnapshot.NAME, broken), changes, last);
    }
    last = add("snapshot", take(OwnSnapshot.NAME), changes, last);
    await(changes, last);
    if (interim) {
      last = add("interim-remove", delete(OwnSnapshot.INTERIM, false), changes, last);
      await(changes, last);
    }
    exists = true;
    interim = false;
  }

  private SortedSet<String> add(
      String name, Operation operation, List<Step> changes, SortedSet<String> after) {
    Step first = changes.getFirst();
    Step step = safeguards.step(name, operation, first, after);
    safeguards.insert(step, first, ids(changes));
    return ids(List.of(step));
  }

  private void await(List<Step> changes, SortedSet<String> first) {
    changes.forEach(change -> first.forEach(id -> safeguards.rewire(change, id)));
  }

  /**
   * Removes PIVM's snapshots before any step that Proxmox would refuse because the guest has
   * snapshots.
   *
   * @param suffix suffix of the steps' names
   * @return true if a snapshot is removed
   */
  boolean removeBefore(List<Step> steps, String suffix) {
    boolean any = exists || interim;
    if (interim) {
      remove("interim-remove" + suffix, OwnSnapshot.INTERIM, steps);
    }
    if (exists) {
      remove("snapshot-remove" + suffix, OwnSnapshot.NAME, steps);
    }
    exists = false;
    interim = false;
    return any;
  }

  private void remove(String name, String snapshot, List<Step> steps) {
    Step first = steps.getFirst();
    Step remove =
        safeguards.step(name, delete(snapshot, false), first, safeguards.current(first).after());
    safeguards.insert(remove, first, ids(List.of(first)));
    steps.forEach(step -> safeguards.rewire(step, remove.id()));
  }

  private Operation take(String name) {
    return new Operation.TakeSnapshot(guest.type(), guest.vmid(), name, description);
  }

  private Operation delete(String name, boolean force) {
    return new Operation.DeleteSnapshot(guest.type(), guest.vmid(), name, force);
  }

  private static SortedSet<String> ids(List<Step> steps) {
    var ids = new TreeSet<String>();
    steps.forEach(step -> ids.add(step.id()));
    return ids;
  }
}
