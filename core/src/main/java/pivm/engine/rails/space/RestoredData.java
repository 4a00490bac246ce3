package pivm.engine.rails.space;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.GuestDisk;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.Storage;
import pivm.engine.model.manifest.DiskSetting;
import pivm.engine.model.plan.Step;
import pivm.engine.rails.restore.IntendedRestore;
import pivm.proxmox.GuestType;
import pivm.proxmox.config.GuestConfig;

/** The space that restored disks take. Nothing tells exactly how much data a backup unpacks to. */
public final class RestoredData {
  private static final String DISKS = "its restored disks";

  private RestoredData() {}

  /**
   * Returns what a restore is sure to take beyond the disks that it overwrites. Its planner warns
   * of the rest.
   *
   * @param restored the configuration right after the restore
   * @param old the guest that is overwritten; null for none
   */
  static List<SpaceClaim> least(
      GuestConfig restored,
      Step step,
      Storage.@Nullable Volume backup,
      @Nullable ObservedGuest old,
      Inventory inventory) {
    Map<String, Long> sizes = new TreeMap<>();
    for (GuestDisk disk : GuestDisk.of(restored)) {
      String id = disk.storage();
      if (id != null) {
        sizes.merge(id, Objects.requireNonNullElse(disk.size(), 0L), Long::sum);
      }
    }
    long packed = backup != null && sizes.size() == 1 && isPacked(backup) ? backup.size() : 0;
    boolean container = restored.type() == GuestType.LXC;
    List<SpaceClaim> claims = new ArrayList<>();
    sizes.forEach((id, size) -> {
      Storage storage = inventory.storage(id);
      boolean reserves = storage != null && Provisioning.reserves(storage, restored.type());
      List<DiskData> deleted = deleted(old, restored, true, id, inventory);
      long swollen =
          storage != null && !reserves && step.restoresLive() ? swollen(restored, storage) : 0;
      if (swollen > 0) {
        // A guess at what the old disks free could fill the pool for all of its guests.
        long known =
            deleted.stream().mapToLong(one -> Objects.requireNonNullElse(one.used(), 0L)).sum();
        var need = SpaceNeed.exactly(Math.max(0, swollen - known));
        claims.add(new SpaceClaim(DISKS, id, step.node(), need, 0, SpaceClaim.Swelling.ALWAYS));
        return;
      }
      long more = new RestoreRoom(reserves, size, deleted, container).least(packed);
      if (more > 0) {
        claims.add(new SpaceClaim(DISKS, id, step.node(), SpaceNeed.exactly(more), more));
      }
    });
    return claims;
  }

  /**
   * Returns the size of the disks that a live restore fills. It streams every block, since a backup
   * server reports no holes (qemu-server, src/PVE/QemuServer.pm {@code pbs_live_restore}).
   */
  private static long swollen(GuestConfig restored, Storage storage) {
    return GuestDisk.of(restored).stream()
        .filter(disk -> storage.id().equals(disk.storage()) && !DiskSetting.isFirmware(disk.key()))
        .filter(disk -> Provisioning.ofZeros(disk, storage, disk.format()).isCertain())
        .mapToLong(disk -> Objects.requireNonNullElse(disk.size(), 0L))
        .sum();
  }

  static RestoreRoom room(IntendedRestore restore, Storage storage, Inventory inventory) {
    ObservedGuest old = restore.replaced();
    GuestType type = restore.saved().type();
    boolean overwrites = restore.manner() == IntendedRestore.Manner.OVERWRITE;
    boolean there = old != null && (storage.shared() || old.node().equals(restore.node()));
    return new RestoreRoom(
        Provisioning.reserves(storage, type),
        restore.sizes().getOrDefault(storage.id(), 0L),
        deleted(there ? old : null, restore.saved(), overwrites, storage.id(), inventory),
        overwrites && type == GuestType.LXC);
  }

  /** A VM that is overwritten keeps the volumes that its backup has no disk for. */
  private static List<DiskData> deleted(
      @Nullable ObservedGuest old,
      GuestConfig restored,
      boolean overwrites,
      String storage,
      Inventory inventory) {
    return old == null
        ? List.of()
        : GuestDisk.of(old).stream()
            .filter(disk -> storage.equals(disk.storage()) && disk.belongsTo(old.vmid()))
            .filter(disk ->
                !overwrites || old.type() == GuestType.LXC || restored.value(disk.key()) != null)
            .map(disk -> new DiskData(old, disk, inventory))
            .toList();
  }

  /**
   * Returns the most that a copy from a guest's latest backup takes, by storage. On a thin storage,
   * that is what the guest's disks can hold now or what the backup may unpack to, whichever is
   * more, and some room to run.
   */
  public static SortedMap<String, Long> most(
      IntendedRestore copy, ObservedGuest original, Storage.Volume backup, Inventory inventory) {
    // A backup server lists a VM's backup with the sizes of its disks.
    long unpacked =
        backup.format().equals("pbs-vm")
            ? 0
            : backup.size() * (isPacked(backup) ? DiskData.UNPACKED : 1);
    List<SpaceClaim> disks = DiskCopies.ofRestoredCopy(copy, original, inventory);
    SortedMap<String, Long> sizes = copy.sizes();
    sizes.replaceAll((id, size) -> {
      long now =
          StorageSpace.sum(disks.stream().filter(one -> one.storage().equals(id)).toList()).most();
      return Math.min(size, Math.max(now, unpacked) + DiskData.SMALL_SYSTEM);
    });
    return sizes;
  }

  private static boolean isPacked(Storage.Volume backup) {
    return backup.id().matches(".*\\.(zst|gz|lzo)");
  }
}
