package pivm.engine.kinds.guest.create;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import pivm.engine.kinds.guest.compare.DiskFormats;
import pivm.engine.model.inventory.GuestDisk;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.Storage;
import pivm.engine.model.manifest.DiskSetting;
import pivm.engine.model.operation.Operation;
import pivm.engine.rails.move.MigrationObstacles;
import pivm.engine.rails.move.MoveChecker;
import pivm.engine.rails.move.StorageChange;
import pivm.engine.rails.prediction.CloneConfigForecast;
import pivm.engine.rails.space.DiskCopies;
import pivm.proxmox.GuestType;
import pivm.proxmox.config.GuestConfig;

/**
 * The way of a clone to a node that Proxmox can't clone to: it is made beside its source, and
 * migrated before anything else happens to it.
 *
 * @param storage where it is made; null for its source's storages
 * @param format null for Proxmox's default
 */
record CloneRoute(@Nullable String storage, @Nullable String format, Operation.Migrate move) {

  /**
   * Returns null if the source's node has no storage from which the copy could be sent.
   *
   * @param storage where the clone's disks end up
   * @param format their format there
   */
  static @Nullable CloneRoute of(
      int vmid,
      ObservedGuest source,
      String node,
      @Nullable String storage,
      @Nullable String format,
      Inventory inventory) {
    GuestType type = source.type();
    Storage last = inventory.storage(storage);
    if (last == null || last.usableOn(source.node())) {
      return new CloneRoute(storage, format, new Operation.Migrate(type, vmid, node, false));
    }
    String sent = Objects.requireNonNullElse(format, "raw");
    List<GuestDisk> disks = GuestDisk.of(source);
    // The order doesn't depend on the amounts of free space, so that plans stay the same.
    return inventory.storages().values().stream()
        .filter(one -> !one.shared() && one.usableOn(source.node()))
        .filter(one -> one.allows(type == GuestType.QEMU ? "images" : "rootdir"))
        .filter(one ->
            new DiskFormats(inventory).allows(one.id(), sent, true)
                && StorageChange.sends(one, sent, last))
        .filter(one -> DiskCopies.cloneFits(source, one.id(), inventory))
        .min(
            Comparator.comparing(
                (Storage one) -> disks.stream().noneMatch(disk -> one.id().equals(disk.storage()))))
        .map(one ->
            new CloneRoute(
                one.id(),
                type == GuestType.QEMU ? sent : null,
                new Operation.Migrate(
                    type, vmid, node, false, new TreeMap<>(Map.of(one.id(), last.id())))))
        .orElse(null);
  }

  /** Returns what would keep the new clone from migrating. */
  List<String> problems(ObservedGuest source, Inventory inventory) {
    var values = new TreeMap<>(new CloneConfigForecast(source.type(), storage).of(source).values());
    values.replaceAll((key, value) ->
        DiskSetting.isDisk(source.type(), key)
            ? copied(GuestDisk.read(source.type(), key, value))
            : value);
    var clone =
        ObservedGuest.blank(source.type(), move.vmid(), "", source.node())
            .withConfig(GuestConfig.of(source.type(), values))
            .withSnapshots(List.of());
    return new MoveChecker(inventory)
        .ofData(clone, move).stream().map(MigrationObstacles.MigrationObstacle::why).toList();
  }

  /** A full clone has volumes of its own. */
  private String copied(GuestDisk disk) {
    return switch (disk.setting()) {
      case DiskSetting.Attach volume ->
          new DiskSetting.Attach(
                  disk.storage() + ":vm-" + move.vmid() + "-disk-" + disk.key(),
                  volume.bytes(),
                  new TreeMap<>())
              .text();
      case DiskSetting.CdRom(DiskSetting.CdRom.CloudInit _, _) when storage != null ->
          storage + ":cloudinit";
      case null, default -> disk.value();
    };
  }
}
