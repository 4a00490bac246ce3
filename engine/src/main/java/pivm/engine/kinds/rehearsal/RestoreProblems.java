package pivm.engine.kinds.rehearsal;

import java.util.SortedSet;
import org.jspecify.annotations.Nullable;
import pivm.engine.kinds.guest.restore.GuestCopy;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.rails.SpelledNumbers;
import pivm.proxmox.GuestType;
import pivm.proxmox.config.BooleanText;
import pivm.proxmox.config.GuestConfig;

/** Finds the reason why a copy of a guest can't be restored from its backup. */
final class RestoreProblems {
  /** Returns null if no problem is known. */
  static @Nullable String of(ObservedGuest guest, Inventory seen) {
    GuestConfig config = guest.config();
    if (config == null) {
      return "its configuration can't be read";
    }
    if (guest.type() == GuestType.LXC
        && !BooleanText.isOn(config.value("unprivileged"))
        && !seen.rights().has("/", "Sys.Modify")) {
      return "restoring a privileged container needs Sys.Modify on /; add --via cli";
    }
    SortedSet<String> keys = GuestCopy.hostKeys(config);
    return keys.isEmpty() || seen.rights().everything()
        ? null
        : "only root can restore and remove " + SpelledNumbers.list(keys) + "; add --via cli";
  }

  private RestoreProblems() {}
}
