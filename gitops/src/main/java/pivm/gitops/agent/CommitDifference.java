package pivm.gitops.agent;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.SortedSet;
import java.util.TreeSet;
import pivm.engine.kinds.ResourceKind;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.DesiredState;

/**
 * The difference between two commits. Only this difference is applied. Manual changes on the
 * cluster are drift and don't belong to any commit.
 *
 * @param guests the guests with new or changed entries
 * @param dropped the number of removed entries; their guests are left unchanged
 */
record CommitDifference(
    SortedSet<Integer> guests, SortedSet<ResourceKind<?>> resources, int dropped) {

  /**
   * Returns the difference for the first commit, in which everything that is declared counts as
   * new.
   */
  static CommitDifference all(DesiredState declared) {
    var guests = new TreeSet<Integer>();
    declared.guests().forEach(guest -> guests.add(guest.vmid()));
    return new CommitDifference(guests, new TreeSet<>(ResourceKinds.planned()), 0);
  }

  static CommitDifference between(DesiredState before, Path earlier, DesiredState now, Path later)
      throws IOException {
    SortedSet<Integer> guests = changed(before, now);
    long dropped = before.guests().stream().filter(one -> now.guest(one.vmid()) == null).count();
    var resources = new TreeSet<ResourceKind<?>>();
    if (!guests.isEmpty()) {
      resources.add(ResourceKinds.GUESTS);
    }
    for (ResourceKind<?> kind : ResourceKinds.planned()) {
      if (!kind.equals(ResourceKinds.GUESTS) && differs(kind.path(), earlier, later)) {
        resources.add(kind);
      }
    }
    for (int vmid : guests) {
      // The guest may have to be removed from the backup job that its entry used to name.
      DesiredGuest was = before.guest(vmid);
      DesiredGuest is = now.guest(vmid);
      if (was != null
          && is != null
          && !was.backupJob().id().isEmpty()
          && !was.backupJob().equals(is.backupJob())) {
        resources.add(ResourceKinds.BACKUP_JOBS);
      }
    }
    return new CommitDifference(guests, resources, (int) dropped);
  }

  /** Returns the guests with new or changed entries. */
  static SortedSet<Integer> changed(DesiredState before, DesiredState now) {
    var guests = new TreeSet<Integer>();
    for (DesiredGuest guest : now.guests()) {
      DesiredGuest was = before.guest(guest.vmid());
      if (was == null || !was.declaresAs(guest)) {
        guests.add(guest.vmid());
      }
    }
    return guests;
  }

  private static boolean differs(String manifest, Path earlier, Path later) throws IOException {
    Path one = earlier.resolve(manifest);
    Path other = later.resolve(manifest);
    if (!Files.exists(one) || !Files.exists(other)) {
      return Files.exists(one) != Files.exists(other);
    }
    return Files.mismatch(one, other) >= 0;
  }

  /** Adds the changes from an earlier commit that haven't been applied yet. */
  CommitDifference and(AgentState.Remaining remaining) {
    var all = new TreeSet<>(guests);
    all.addAll(remaining.guests());
    var more = new TreeSet<>(resources);
    more.addAll(ResourceKinds.planned(remaining.resources()));
    if (!all.isEmpty()) {
      more.add(ResourceKinds.GUESTS);
    }
    return new CommitDifference(all, more, dropped);
  }

  boolean isEmpty() {
    return guests.isEmpty() && resources.isEmpty();
  }
}
