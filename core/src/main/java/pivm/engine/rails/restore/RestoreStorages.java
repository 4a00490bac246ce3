package pivm.engine.rails.restore;

import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.GuestDisk;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.Storage;
import pivm.engine.model.manifest.DiskSetting;
import pivm.engine.rails.DiskReach;
import pivm.engine.rails.space.RestoreRoom;
import pivm.proxmox.GuestType;
import pivm.proxmox.config.GuestConfig;

/**
 * Checks the storages that receive a restore's disks. Proxmox only notices a storage that is
 * disabled, inactive or full after it has deleted a VM's old disks (qemu-server,
 * src/PVE/QemuServer.pm {@code restore_allocate_devices}). For a container, it allocates while the
 * old disks still exist, and removes the container if that fails (pve-container,
 * src/PVE/API2/LXC.pm {@code create_vm}).
 */
record RestoreStorages(IntendedRestore restore, Inventory inventory) {

  private static final String CHOOSE = "; choose one with --storage";

  void check(List<String> problems, List<String> warnings) {
    GuestType type = restore.saved().type();
    oldVolumes(problems);
    if (type == GuestType.LXC) {
      List<GuestDisk> disks = IntendedRestore.disks(restore.saved());
      if (disks.stream().noneMatch(disk -> disk.key().equals("rootfs"))) {
        problems.add("its root file system is not a storage volume");
      }
      disks.stream()
          .filter(disk -> disk.size() == null)
          .forEach(disk -> problems.add("its backup doesn't record the size of " + disk.key()));
      disks.forEach(disk -> unlimited(disk, problems));
    }
    restore
        .sizes()
        .forEach((id, _) -> {
          String unusable = unusable(id, type, restore.node(), inventory);
          Storage storage = inventory.storage(id);
          if (unusable != null) {
            problems.add(unusable + CHOOSE);
          } else if (storage != null) {
            RestoreRoom.check(restore, storage, inventory, problems, warnings);
          }
        });
  }

  /**
   * A volume without a size limit needs a directory or a ZFS dataset (src/PVE/LXC.pm {@code
   * alloc_disk}).
   */
  private void unlimited(GuestDisk disk, List<String> problems) {
    Storage storage = inventory.storage(restore.storage(disk));
    if (Objects.equals(disk.size(), 0L)
        && storage != null
        && List.of("lvm", "lvmthin", "rbd").contains(storage.type())) {
      problems.add(
          disk.key()
              + " has no size limit, which "
              + storage.id()
              + " can't provide; choose a directory or ZFS storage with --storage");
    }
  }

  /** Finds old volumes over which Proxmox stumbles after it has deleted others. */
  private void oldVolumes(List<String> problems) {
    ObservedGuest old = restore.replaced();
    GuestConfig config = old == null ? null : old.config();
    if (old == null || config == null || restore.manner() != IntendedRestore.Manner.OVERWRITE) {
      return;
    }
    if (old.type() == GuestType.QEMU) {
      cloudInit(config, problems);
      return;
    }
    for (GuestDisk disk : GuestDisk.withUnused(config)) {
      String lost =
          GuestDisk.isUnused(disk.key()) ? DiskReach.problem(disk, old.node(), inventory) : null;
      if (lost != null) {
        problems.add(
            "its "
                + disk.key()
                + " "
                + lost
                + ", so Proxmox would fail after deleting its other disks; make the storage available, or remove that line from /etc/pve/lxc/"
                + old.vmid()
                + ".conf on "
                + old.node());
      }
    }
  }

  /**
   * A cloud-init volume has a fixed name, and Proxmox only deletes the old one if a restored disk
   * takes its key.
   */
  private void cloudInit(GuestConfig present, List<String> problems) {
    List<GuestDisk> restored = IntendedRestore.disks(restore.saved());
    for (GuestDisk old : IntendedRestore.disks(present)) {
      boolean stays =
          isCloudInit(old) && restored.stream().noneMatch(one -> one.key().equals(old.key()));
      if (stays
          && restored.stream()
              .anyMatch(one -> isCloudInit(one) && restore.storage(one).equals(old.storage()))) {
        problems.add(
            "its cloud-init drive "
                + old.key()
                + " has the name that the one in the backup needs, so Proxmox would fail after deleting its disks; remove that drive first");
      }
    }
  }

  private static boolean isCloudInit(GuestDisk allocated) {
    return allocated.setting() instanceof DiskSetting.CdRom;
  }

  /** Returns why a storage can't receive disks; null if it can. */
  static @Nullable String unusable(String id, GuestType type, String node, Inventory inventory) {
    Storage storage = inventory.storage(id);
    String none = node + " has no storage " + id + " for its disks";
    if (storage == null) {
      return none;
    }
    if (!storage.onNode(node)) {
      return none + (storage.enabled() ? " (it is limited to other nodes)" : " (it is disabled)");
    }
    String content = type == GuestType.QEMU ? "images" : "rootdir";
    if (!storage.allows(content)) {
      return none + " (it doesn't allow the content type " + content + ")";
    }
    Storage.Use use = storage.use().get(node);
    return use == null || use.active() ? null : none + " (it is not active)";
  }
}
