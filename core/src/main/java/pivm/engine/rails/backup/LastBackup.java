package pivm.engine.rails.backup;

import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.dependency.Dependencies;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.Storage;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.settings.RailPolicy;
import pivm.engine.rails.ReviewRequest;

/**
 * The backup made before a guest is replaced or part of it is destroyed. It is never deleted
 * automatically.
 *
 * @param operation null if no backup is possible, or if a person goes on without it
 * @param refusal why no backup is possible; otherwise empty
 */
public record LastBackup(Operation.@Nullable Backup operation, String refusal) {

  /** Plans the backup made after a guest's shutdown, before it is replaced. */
  public static LastBackup of(ObservedGuest guest, Dependencies served, RailPolicy policy) {
    return unlessSkipped(
        BackupPurpose.notesBefore("it was replaced", guest), guest, served, policy);
  }

  /** Plans the backup made after a guest's shutdown, before it is replaced by an older backup. */
  public static LastBackup beforeRestore(
      ObservedGuest guest, Dependencies served, RailPolicy policy) {
    return unlessSkipped(BackupPurpose.notesBeforeRestore(guest), guest, served, policy);
  }

  private static LastBackup unlessSkipped(
      String notes, ObservedGuest guest, Dependencies served, RailPolicy policy) {
    return policy.withoutBackup()
        ? new LastBackup(null, "")
        : with(notes, guest.afterStop(), BackupStorages.of(guest.node(), served, policy));
  }

  /** Plans the backup made before any other destructive action. */
  static LastBackup beforeDestruction(ObservedGuest guest, ReviewRequest request) {
    return with(
        BackupPurpose.notesBefore("it was destroyed", guest),
        guest,
        BackupStorages.of(guest.node(), request));
  }

  static LastBackup with(String notes, ObservedGuest guest, BackupStorages storages) {
    if (guest.config() == null) {
      // Without the guest's configuration, PIVM can't tell which disks are excluded from backups.
      return new LastBackup(null, "its configuration could not be read");
    }
    return switch (FallbackBackup.make(guest, notes, storages, List.of())) {
      case FallbackBackup.Create create -> new LastBackup(create.operation(), "");
      case FallbackBackup.None none -> new LastBackup(null, none.reason());
      case FallbackBackup.Recent _ -> throw new IllegalStateException("one is always made");
    };
  }

  /** Says why the guest can't be replaced, and how to go on; null if it can. */
  public @Nullable String problem() {
    return refusal.isEmpty()
        ? null
        : "it can't be backed up first: " + refusal + "; " + WithoutBackup.ADVICE;
  }

  /**
   * Returns the backups that were made before destructive actions, oldest first. They may belong to
   * any guest that ever used the VMID.
   */
  public static List<Storage.Volume> findAll(int vmid, Inventory inventory) {
    return inventory
        .volumes()
        .filter(volume -> isOne(volume, vmid))
        .distinct()
        .sorted(Comparator.comparingLong(Storage.Volume::created))
        .toList();
  }

  private static boolean isOne(Storage.Volume volume, int vmid) {
    return KnownBackups.isOf(vmid, volume) && BackupPurpose.of(volume.notes()).precedesLoss();
  }
}
