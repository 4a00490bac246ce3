package pivm.engine.plan.pipeline;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import pivm.engine.model.backup.BackupStatus;
import pivm.engine.model.inventory.BackupSetup;
import pivm.engine.model.inventory.GuestDisk;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.Storage;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.plan.Step;
import pivm.engine.observe.NodeDefaultsReading;
import pivm.engine.observe.ParallelReads;
import pivm.engine.observe.SavedConfig;
import pivm.engine.rails.backup.BackupSize;
import pivm.proxmox.GuestType;
import pivm.proxmox.Proxmox;
import pivm.proxmox.config.GuestConfig;

/** Reads what the content and size of a backup depend on, if a plan makes or offers one. */
final class BackupFacts {
  private BackupFacts() {}

  static Inventory completed(Proxmox proxmox, List<Step> steps, Inventory inventory) {
    List<ObservedGuest> guests =
        steps.stream()
            .map(Step::operation)
            .filter(one ->
                one.destroysGuest()
                    || one instanceof Operation.DeleteVolume
                    || one instanceof Operation.Backup)
            .map(Operation::vmid)
            .distinct()
            .flatMap(vmid -> Stream.ofNullable(inventory.guest(vmid)))
            .toList();
    if (guests.isEmpty()) {
      return inventory;
    }
    BackupSetup setup = inventory.cluster().backups();
    var saved = new HashMap<>(setup.saved());
    ParallelReads.mapSlow(guests, guest -> precedents(proxmox, guest, inventory))
        .forEach(saved::putAll);
    List<String> nodes =
        guests.stream()
            .filter(guest -> guest.type() == GuestType.LXC)
            .map(ObservedGuest::node)
            .distinct()
            .filter(node -> setup.on(node).excludedPaths() == null)
            .toList();
    return NodeDefaultsReading.completed(
        proxmox,
        inventory.withCluster(inventory.cluster().withBackups(setup.withSaved(saved))),
        nodes,
        false);
  }

  /** Reads the configurations in earlier backups, which may lack one of several disks. */
  private static Map<String, GuestConfig> precedents(
      Proxmox proxmox, ObservedGuest guest, Inventory inventory) {
    var read = new HashMap<String, GuestConfig>();
    if (inventory.online(guest.node())
        && GuestDisk.of(guest).stream().filter(GuestDisk::inBackup).count() > 1) {
      inventory.storages().values().stream()
          .filter(BackupStatus::holdsBackups)
          .flatMap(storage -> Stream.ofNullable(BackupSize.precedent(storage, guest, inventory)))
          .map(Storage.Volume::id)
          .distinct()
          .forEach(id ->
              read.compute(id, (_, _) -> SavedConfig.in(proxmox, id, guest.type(), guest.node())));
    }
    return read;
  }
}
