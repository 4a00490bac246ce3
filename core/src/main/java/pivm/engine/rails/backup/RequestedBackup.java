package pivm.engine.rails.backup;

import java.util.Comparator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.backup.GuestJobs;
import pivm.engine.model.dependency.Dependencies;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.Storage;
import pivm.engine.model.settings.RailPolicy;

/** Chooses the storage and mode of a backup requested by a user. */
public final class RequestedBackup {

  private RequestedBackup() {}

  /**
   * @param storage null for {@code rails.backupStorage}, else the storage of the guest's job, that
   *     of its latest backup, or the usual one
   */
  public static LastBackup of(
      ObservedGuest guest, @Nullable String storage, Inventory inventory, RailPolicy policy) {
    var served = Dependencies.of(inventory);
    if (storage != null) {
      Storage named = inventory.storage(storage);
      return named != null && named.content().contains("backup") && named.onNode(guest.node())
          ? LastBackup.with(BackupPurpose.REQUESTED_NOTES, guest, served, storage)
          : new LastBackup(null, "", guest.node() + " has no storage " + storage + " for backups");
    }
    Stream<String> ofJobs = GuestJobs.of(inventory, guest).targets().keySet().stream();
    Stream<String> ofLatest =
        KnownBackups.of(guest.vmid(), inventory)
            .max(Comparator.comparingLong(Storage.Volume::created))
            .map(last -> last.id().substring(0, last.id().indexOf(':')))
            .stream();
    return Stream.concat(ofJobs, ofLatest)
        .filter(id -> !id.isEmpty() && policy.backupStorage() == null)
        .map(usual -> LastBackup.with(BackupPurpose.REQUESTED_NOTES, guest, served, usual))
        .filter(backup -> backup.operation() != null)
        .findFirst()
        .orElseGet(() ->
            LastBackup.with(BackupPurpose.REQUESTED_NOTES, guest, served, policy.backupStorage()));
  }
}
