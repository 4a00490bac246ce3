package pivm.engine.model.operation;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.GuestDisk;
import pivm.engine.model.manifest.DiskSetting;
import pivm.engine.model.manifest.Setting;
import pivm.proxmox.GuestType;
import pivm.proxmox.config.GuestConfig;

/**
 * The devices in a VM's boot order. Proxmox drops a removed device from the order, and appends a
 * CD-ROM drive that is set (qemu-server, src/PVE/API2/Qemu.pm {@code update_vm_api}).
 */
public final class BootDevices {
  public static final String KEY = "boot";
  private static final String ORDER = "order=";

  private BootDevices() {}

  /** The devices in a boot order; empty for the older format. */
  public static List<String> of(@Nullable String boot) {
    if (boot == null || !boot.startsWith(ORDER)) {
      return List.of();
    }
    List<String> devices = new ArrayList<>();
    for (String device : boot.substring(ORDER.length()).replace(',', ';').split(";", -1)) {
      if (!device.isEmpty()) {
        devices.add(device);
      }
    }
    return Collections.unmodifiableList(devices);
  }

  public static String order(List<String> devices) {
    return ORDER + String.join(";", devices);
  }

  /** The boot order after Proxmox has adjusted it to a change; null if unchanged. */
  public static @Nullable String adjusted(
      @Nullable String boot, Map<String, Setting> set, Set<String> delete) {
    List<String> devices = of(boot);
    if (devices.isEmpty()) {
      return null;
    }
    List<String> after = new ArrayList<>(devices);
    after.removeAll(delete);
    set.forEach((key, setting) -> {
      if (!after.contains(key) && isMedium(key, setting)) {
        after.add(key);
      }
    });
    return after.equals(devices) ? null : order(after);
  }

  /** True for a CD-ROM drive other than the cloud-init drive. */
  public static boolean isMedium(String key, Setting setting) {
    return setting instanceof Setting.Value(String text)
        && DiskSetting.isDisk(GuestType.QEMU, key)
        && DiskSetting.parse(GuestType.QEMU, key, text)
            instanceof DiskSetting.CdRom(DiskSetting.CdRom.Medium medium, var _)
        && !(medium instanceof DiskSetting.CdRom.CloudInit);
  }

  /**
   * Returns the boot disks that a call would unplug from a running VM. Proxmox reports an error for
   * them, but keeps the change as pending (qemu-server, src/PVE/QemuServer.pm {@code
   * vm_deviceunplug}).
   */
  public static List<String> unplugged(Operation.Configure call, GuestConfig config) {
    List<String> order = of(config.value(KEY));
    Map<String, String> set = Setting.values(call.set());
    return GuestDisk.of(config).stream()
        .filter(disk -> disk.key().matches("(scsi|virtio)\\d+"))
        .filter(disk ->
            order.isEmpty()
                ? disk.key().equals(config.value("bootdisk"))
                : order.contains(disk.key()))
        .filter(disk -> {
          String next = set.get(disk.key());
          return next == null
              ? call.delete().contains(disk.key())
              : !GuestDisk.read(call.type(), disk.key(), next).volume().equals(disk.volume());
        })
        .map(GuestDisk::key)
        .toList();
  }
}
