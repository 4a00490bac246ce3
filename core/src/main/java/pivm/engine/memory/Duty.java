package pivm.engine.memory;

import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import pivm.engine.kinds.guest.GuestActionPlanner;
import pivm.engine.kinds.guest.restore.UnfinishedRestore;
import pivm.engine.model.inventory.Address;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.manifest.GuestHealth;
import pivm.engine.rails.OwnSnapshot;
import pivm.engine.request.Request;

/**
 * Something that a request has taken on. Its journal tells how much of that is still {@link Owed}.
 */
public sealed interface Duty {
  /**
   * The work itself. A request that must not be repeated unasked has none.
   *
   * @param objects what it acts on, without what other requests have taken over
   * @param found null if that wasn't recorded
   * @param identities those of its guests, by VMID, unless the work changes them
   */
  record Changes(List<Address> objects, @Nullable FoundValues found, Map<String, String> identities)
      implements Duty {}

  /**
   * A guest ran before, and runs afterwards unless the request stops it for good.
   *
   * @param inherited true if it is owed even if this run doesn't stop it, as after an earlier one
   *     has
   */
  record Start(int vmid, boolean inherited) implements Duty {}

  /** An undo has to revert the manifests too, which its journal doesn't show. */
  record Entries() implements Duty {}

  /** A snapshot was only taken to clone from it, and is deleted once that has ended. */
  record CleanUp(int vmid, String snapshot) implements Duty {
    public Request.Act request() {
      return new Request.Act(vmid, new GuestActionPlanner.DeleteSnapshot(snapshot));
    }

    /** True if the guest is known not to have the snapshot. */
    public boolean isMet(@Nullable ObservedGuest guest) {
      return guest == null
          || (guest.snapshots() != null
              && guest.snapshots().stream()
                  .noneMatch(one -> one.name().equals(snapshot) && OwnSnapshot.isForClone(one)));
    }
  }

  /**
   * A guest passed its health check before, and is reverted unless it does so afterwards.
   *
   * @param subject the guest's name in messages
   * @param entry hash of its entry, to detect a later change
   */
  record Check(int vmid, String subject, String entry, GuestHealth health) implements Duty {}

  /**
   * A restore or re-creation has to put back what the cluster forgets with the old guest.
   *
   * @param identity that of the old guest; null if unknown
   */
  record Restore(UnfinishedRestore restore, @Nullable String identity) implements Duty {}
}
