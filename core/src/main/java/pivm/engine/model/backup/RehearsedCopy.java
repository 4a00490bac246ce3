package pivm.engine.model.backup;

import java.util.List;
import pivm.engine.model.identity.GuestIdentity;
import pivm.engine.model.inventory.ObservedGuest;

/**
 * Identifies the temporary copy used in a rehearsal, and the original guest.
 *
 * @param identity the original's {@link GuestIdentity#label}
 * @param name the original's name
 * @param vmid the copy's VMID
 * @param ended the phase in which the rehearsal ended
 * @param lacking the disks and mount points whose data is not in the backup
 */
public record RehearsedCopy(
    String identity, String name, int vmid, String node, CopyPhase ended, List<String> lacking) {

  /** The phases of a rehearsal, in the order in which they run. */
  public enum CopyPhase {
    /** The phase in which the guest's dependencies are restored. */
    NEEDS,
    RESTORE,
    START,
    CHECK
  }

  public RehearsedCopy {
    lacking = List.copyOf(lacking);
  }

  /** If the guest's configuration wasn't read, only the guest's name is compared. */
  boolean isOf(ObservedGuest guest) {
    return guest.config() == null
        ? name.equals(guest.name())
        : identity.equals(GuestIdentity.label(guest));
  }
}
