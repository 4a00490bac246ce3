package pivm.engine.rails.backup;

import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.backup.GuestJobs;
import pivm.engine.model.dependency.Dependencies;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.Storage;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.settings.RailPolicy;
import pivm.engine.rails.ReviewRequest;
import pivm.engine.rails.space.StorageSpace;
import pivm.engine.text.SpelledNumbers;

/**
 * The storages that one of PIVM's backups may go to.
 *
 * @param node where the guest is by then
 * @param wanted the only storage to consider; null for any
 * @param withdrawn the storages that the same plan takes away
 */
record BackupStorages(
    String node, Dependencies served, @Nullable String wanted, Set<String> withdrawn) {

  static BackupStorages of(String node, ReviewRequest request) {
    return new BackupStorages(
        node,
        request.dependencies(),
        request.policy().backupStorage(),
        WithdrawnStorages.of(node, request));
  }

  static BackupStorages of(String node, Dependencies served, RailPolicy policy) {
    return new BackupStorages(node, served, policy.backupStorage(), Set.of());
  }

  Inventory inventory() {
    return served.inventory();
  }

  /**
   * Returns the storages, the best first: those of the guest's jobs, that of its latest backup, the
   * one with the most free space.
   */
  List<Storage> ranked(ObservedGuest guest) {
    Set<String> ofJobs = GuestJobs.of(inventory(), guest).targets().keySet();
    Function<Storage, LongStream> times =
        one -> KnownBackups.on(one, guest.vmid(), node).mapToLong(Storage.Volume::created);
    return inventory().storages().values().stream()
        .filter(one -> one.content().contains("backup") && one.onNode(node))
        .filter(one -> wanted == null || wanted.equals(one.id()))
        .sorted(
            Comparator.comparing((Storage one) -> !mayWrite(one, inventory()))
                .thenComparing(one -> !ofJobs.contains(one.id()))
                // Jobs take turns, which must not change an approved plan.
                .thenComparingLong(one ->
                    -(ofJobs.contains(one.id())
                        ? times.apply(one).count()
                        : times.apply(one).max().orElse(0)))
                // Nor must the few bytes by which storages on one disk differ.
                .thenComparingLong(one -> -(Objects.requireNonNullElse(available(one), 0L) >> 30))
                .thenComparing(Storage::id))
        .toList();
  }

  /** Names the storages that would take backups if they were enabled. */
  List<String> disabled() {
    return inventory().storages().values().stream()
        .filter(one -> one.content().contains("backup") && !one.enabled())
        .filter(one -> wanted == null || wanted.equals(one.id()))
        .map(one -> "the storage " + one.id() + " is disabled")
        .toList();
  }

  static boolean mayWrite(Storage storage, Inventory inventory) {
    return inventory.rights().has("/storage/" + storage.id(), "Datastore.AllocateSpace");
  }

  /** Returns why a storage can't take a backup; null if it can. */
  @Nullable String refusal(Storage storage, ObservedGuest guest, Operation.Backup backup) {
    if (withdrawn.contains(storage.id())) {
      return storage.id() + " no longer holds backups after this plan";
    }
    if (served.serves(guest, storage)) {
      return storage.id() + " is served by " + guest.subject() + " itself";
    }
    Long available = available(storage);
    if (available == null) {
      return storage.hidesSpace(node)
          ? null
          : "the free space of " + storage.id() + " on " + node + " is unknown";
    }
    long needed = BackupSize.of(backup, guest, inventory()).need().required();
    return available >= needed
        ? null
        : "%s has %s free, but the backup may need %s"
            .formatted(storage.id(), SpelledNumbers.size(available), SpelledNumbers.size(needed));
  }

  /** Returns null if the storage doesn't tell. */
  @Nullable Long available(Storage storage) {
    return new StorageSpace(inventory()).free(storage.id(), node);
  }
}
