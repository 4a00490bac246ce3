package pivm.engine.rails.move;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import pivm.engine.rails.move.MigrationObstacles.MigrationObstacle;
import pivm.proxmox.GuestType;
import pivm.proxmox.config.GuestConfig;
import pivm.proxmox.config.PropertyString;
import pivm.proxmox.schema.GuestKey;
import pivm.proxmox.schema.GuestKeys;

/**
 * Finds devices that tie a VM to its node (qemu-server, src/PVE/QemuMigrate/Helpers.pm {@code
 * check_local_resources} and {@code check_non_migratable_resources}, src/PVE/QemuMigrate.pm {@code
 * prepare}). VMs with host devices can't be migrated at all. VMs with mapped devices can be
 * migrated offline; live migration requires an option on the mapping. That option is rarely used
 * and isn't visible in the VM's configuration. HA migrates VMs with {@code force} (pve-ha-manager,
 * src/PVE/HA/Resources/PVEVM.pm), which permits unmapped devices.
 */
final class MovedDevices {
  private final GuestConfig config;
  private final boolean running;
  private final boolean forced;

  /**
   * @param forced true if HA migrates the VM
   */
  MovedDevices(GuestConfig config, boolean running, boolean forced) {
    this.config = config;
    this.running = running;
    this.forced = forced;
  }

  List<MigrationObstacle> obstacles() {
    var why = new TreeMap<String, String>();
    config
        .values()
        .forEach((key, value) -> {
          String one = device(key, value);
          if (one != null) {
            why.put(key, one);
          }
        });
    List<MigrationObstacle> found = new ArrayList<>();
    for (Map.Entry<String, String> one : why.entrySet()) {
      found.add(
          new MigrationObstacle(
              one.getKey(),
              one.getKey() + " " + one.getValue(),
              running ? "remove it, or stop the VM first" : "remove it first"));
    }
    return found;
  }

  private @Nullable String device(String key, String value) {
    return switch (key.replaceAll("\\d+$", "")) {
      case "usb" -> usb(key, value);
      case "hostpci" -> pci(key, value);
      case "serial" -> value.equals("socket") ? null : nodes("is a serial device on its node");
      case "parallel" -> nodes("is a parallel device on its node");
      case "hostusb" -> nodes("is a USB device on its node");
      case "ivshmem" -> nodes("is shared memory on its node");
      case "virtiofs" ->
          running ? "is a directory on its node, which prevents live migration" : null;
      case "amd-sev", "intel-tdx" -> running && !forced ? "prevents live migration" : null;
      default -> null;
    };
  }

  private @Nullable String nodes(String reason) {
    return forced ? null : reason;
  }

  private @Nullable String usb(String key, String value) {
    if ("spice".equalsIgnoreCase(part(key, value, "host"))) {
      return null;
    }
    if (part(key, value, "mapping") == null) {
      return nodes("is a USB device on its node");
    }
    return running ? "is a mapped USB device, which prevents live migration" : null;
  }

  private @Nullable String pci(String key, String value) {
    if (part(key, value, "mapping") == null) {
      return nodes("is a PCI device on its node");
    }
    return running
        ? "is a mapped PCI device; live migration requires a mapping marked"
            + " live-migration-capable, but the VM's configuration doesn't show whether its mapping has that mark"
        : null;
  }

  private static @Nullable String part(String name, String value, String part) {
    GuestKey key = GuestKeys.of(GuestType.QEMU).find(name);
    return key == null ? null : PropertyString.parseLeniently(key, value).get(part);
  }
}
