package pivm.engine.rails.space;

import java.util.Map;
import java.util.Set;
import pivm.engine.model.inventory.GuestDisk;
import pivm.engine.model.inventory.Storage;
import pivm.engine.rails.space.SpaceClaim.Swelling;
import pivm.proxmox.GuestType;
import pivm.proxmox.config.BooleanText;

/** Knows when a volume takes its full size, and when only that of its data. */
public final class Provisioning {
  private Provisioning() {}

  /** True if a new volume takes its full size at once (pve-storage, {@code alloc_image}). */
  public static boolean reserves(Storage storage, GuestType type) {
    Map<String, String> fields = storage.fields();
    return switch (storage.type()) {
      case "lvm" -> true;
      case "zfspool", "zfs" ->
          type == GuestType.QEMU && !fields.isEmpty() && !BooleanText.isOn(fields.get("sparse"));
      case "btrfs" -> false;
      default -> Set.of("falloc", "full").contains(fields.getOrDefault("preallocation", ""));
    };
  }

  /** True if data may take less space there than elsewhere. A share's server may well use ZFS. */
  static boolean mayCompress(Storage storage) {
    return Set.of("zfspool", "zfs", "btrfs", "nfs", "cifs").contains(storage.type());
  }

  /**
   * True if QEMU can tell which blocks of a volume are empty, which a block device doesn't say.
   * Within a node, it then skips them (qemu-server, src/PVE/QemuServer/BlockJob.pm, {@code
   * zero-initialized}). A migration sends them anyway (src/PVE/QemuMigrate.pm {@code phase2}).
   */
  static boolean showsEmptyBlocks(Storage storage, GuestDisk disk) {
    if (disk.format().equals("qcow2")) {
      // Proxmox preallocates the metadata by default, and QEMU then takes every block for data.
      return "off".equals(storage.fields().get("preallocation"));
    }
    return (storage.family().equals("dir") && !reserves(storage, GuestType.QEMU))
        || (storage.type().equals("rbd") && !BooleanText.isOn(storage.fields().get("krbd")));
  }

  /**
   * Answers what becomes of the zeros that a running VM's QEMU writes to a thin copy of its disk
   * (qemu-server, src/PVE/QemuServer/Blockdev.pm {@code add_common_options}). A qcow2 file only
   * notes them. With discard, QEMU asks for a hole that reads as zeros; LVM-thin can't promise
   * that, so there it writes them all the same.
   */
  static Swelling ofZeros(GuestDisk disk, Storage target, String format) {
    Map<String, String> options = disk.setting() == null ? Map.of() : disk.setting().options();
    if (target.type().startsWith("zfs")) {
      return Swelling.UNLESS_COMPRESSED;
    }
    if (target.type().equals("lvmthin")
        || Boolean.FALSE.equals(BooleanText.parse(options.get("detect_zeroes")))) {
      return Swelling.ALWAYS;
    }
    boolean qcow2 = format.equals("qcow2") && Set.of("dir", "nfs", "cifs").contains(target.type());
    return qcow2 || "on".equals(options.get("discard")) ? Swelling.NONE : Swelling.WITHOUT_DISCARD;
  }
}
