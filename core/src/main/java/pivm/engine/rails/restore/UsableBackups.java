package pivm.engine.rails.restore;

import java.util.Comparator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.Storage;

/** Chooses among backups by what their storages report about them. */
public final class UsableBackups {

  private UsableBackups() {}

  /** Returns the newest backup that is finished and not known to be damaged; null for none. */
  public static Storage.@Nullable Volume newest(Stream<Storage.Volume> backups) {
    return backups
        .filter(Storage.Volume::usableBackup)
        .max(Comparator.comparingLong(Storage.Volume::created))
        .orElse(null);
  }

  /** Returns why a backup is of no use, such as {@code is damaged}; null if it is usable. */
  public static @Nullable String flaw(Storage.Volume backup) {
    if (backup.damaged()) {
      return "is damaged: it failed the backup server's verification";
    }
    return backup.unfinished()
        ? "is unfinished: the backup server has not received all of it"
        : null;
  }

  /**
   * Compares the key of an encrypted backup with the one in its storage's definition. Proxmox uses
   * the key file whatever the definition says, so this only explains why a backup can't be read.
   *
   * @return null if the key matches, or if that is unknown
   */
  static @Nullable String wrongKey(Storage.Volume backup, Inventory inventory) {
    String needed = backup.key();
    Storage storage = inventory.storage(backup.id().split(":", 2)[0]);
    if (needed == null || storage == null || storage.fields().isEmpty()) {
      return null;
    }
    String present = storage.fields().get("encryption-key");
    if (present != null
        && (present.equals("1") || needed.equals("1") || present.equalsIgnoreCase(needed))) {
      return null;
    }
    return "is encrypted, but the storage "
        + storage.id()
        + (present == null ? " has no encryption key" : " has a different encryption key")
        + "; add a storage with the backup's key"
        + (needed.equals("1")
            ? ""
            : " (" + needed.substring(0, Math.min(23, needed.length())) + ")");
  }
}
