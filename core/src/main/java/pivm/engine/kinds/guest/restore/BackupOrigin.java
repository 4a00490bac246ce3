package pivm.engine.kinds.guest.restore;

import java.util.Objects;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.GuestIdentity;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.proxmox.config.GuestConfig;

/**
 * Tells whether a backup is of the guest that it would replace. Proxmox files backups by VMID
 * alone, so it may be of an earlier guest, or of another cluster that uses the same storage.
 */
record BackupOrigin(GuestConfig saved, ObservedGuest old) {

  /** Returns the guest's name in the backup, if it has another one now; otherwise null. */
  @Nullable String otherName() {
    GuestConfig present = old.config();
    String now = present == null ? "" : name(present);
    String then = name(saved);
    return now.isEmpty() || then.isEmpty() || now.equals(then) ? null : then;
  }

  /** Returns why the backup is only restored if the user names it; null if it is this guest's. */
  @Nullable String doubt(String volume) {
    String name = otherName();
    return name == null || GuestIdentity.of(old).equals(GuestIdentity.of(old.type(), saved, name))
        ? null
        : "the latest backup with its VMID holds another guest, "
            + name
            + ", perhaps an earlier one or one of another cluster; to restore it anyway: --backup "
            + volume;
  }

  private static String name(GuestConfig config) {
    return Objects.requireNonNullElse(config.name(), "");
  }
}
