package pivm.engine.rails.backup;

import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.Storage;
import pivm.engine.model.plan.Operation;
import pivm.engine.model.settings.RailPolicy;
import pivm.engine.rails.SpelledNumbers;

/**
 * The backup made before a guest is replaced or part of it is destroyed. It is never deleted
 * automatically.
 *
 * @param operation null if no backup is possible
 * @param terms the backup's maximum size, and the effect on the running guest; empty if no backup
 *     is possible
 * @param refusal why no backup is possible; empty if it is
 */
public record LastBackup(Operation.@Nullable Backup operation, String terms, String refusal) {
  private static final String BEGINNING = "PIVM, ";
  private static final String BEFORE = " as it was before ";
  private static final String RESTORED = "it was restored";

  /** Plans the backup made before a guest is replaced. */
  public static LastBackup of(ObservedGuest guest, Inventory inventory, RailPolicy policy) {
    return before("it was replaced", guest, ServedStorages.of(inventory), policy);
  }

  /** Plans the backup made before a guest is replaced by an older backup. */
  public static LastBackup beforeRestore(
      ObservedGuest guest, Inventory inventory, RailPolicy policy) {
    return before(RESTORED, guest, ServedStorages.of(inventory), policy);
  }

  /** True if a backup's notes say that it was made just before a restore overwrote the guest. */
  public static boolean precedesRestore(@Nullable String notes) {
    return notes != null && isKept(notes) && notes.strip().endsWith(BEFORE + RESTORED);
  }

  /**
   * Plans the backup made before any other destructive action.
   *
   * @param loss the action, as in {@code it was destroyed}
   */
  static LastBackup before(
      String loss, ObservedGuest guest, ServedStorages served, RailPolicy policy) {
    return with(notes(guest, loss), guest, served, policy.backupStorage());
  }

  /**
   * @param storage null for the one with the most free space
   */
  static LastBackup with(
      String notes, ObservedGuest guest, ServedStorages served, @Nullable String storage) {
    if (guest.config() == null) {
      // Without the guest's configuration, PIVM can't tell which disks are excluded from backups.
      return new LastBackup(null, "", "its configuration could not be read");
    }
    return switch (FallbackBackup.make(guest, notes, served, storage)) {
      case FallbackBackup.Make make ->
          new LastBackup(
              make.operation(),
              "at most " + SpelledNumbers.size(make.bytes()) + "; " + make.disturbance(),
              "");
      case FallbackBackup.None none -> new LastBackup(null, "", none.reason());
      case FallbackBackup.Recent _ -> throw new IllegalStateException("one is always made");
    };
  }

  static String notes(ObservedGuest guest, String loss) {
    return BEGINNING + guest.subject() + BEFORE + loss;
  }

  /** True if a backup's notes mark it as one made before something was destroyed. */
  public static boolean isKept(@Nullable String notes) {
    return notes != null && notes.startsWith(BEGINNING) && notes.contains(BEFORE);
  }

  /**
   * Returns the backups that were made before destructive actions, oldest first. They may belong to
   * any guest that ever used the VMID.
   */
  public static List<Storage.Volume> kept(int vmid, Inventory inventory) {
    return inventory.storages().values().stream()
        .flatMap(storage -> storage.volumes().values().stream())
        .flatMap(held -> held.values().stream())
        .filter(volume -> isOne(volume, vmid))
        .distinct()
        .sorted(Comparator.comparingLong(Storage.Volume::created))
        .toList();
  }

  private static boolean isOne(Storage.Volume volume, int vmid) {
    Integer owner = volume.owner();
    return volume.content().equals("backup")
        && owner != null
        && owner == vmid
        && isKept(volume.notes());
  }
}
