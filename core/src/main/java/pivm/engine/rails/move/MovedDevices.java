package pivm.engine.rails.move;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.HostingFacts;
import pivm.engine.model.inventory.MachineVersion;
import pivm.engine.model.outage.StartNeeds;
import pivm.engine.rails.move.MigrationObstacles.MigrationObstacle;
import pivm.proxmox.GuestType;
import pivm.proxmox.config.GuestConfig;

/**
 * Finds devices that tie a VM to its node (qemu-server, src/PVE/QemuMigrate/Helpers.pm {@code
 * check_local_resources} and {@code check_non_migratable_resources}, src/PVE/QemuMigrate.pm {@code
 * prepare}). VMs with host devices can't be migrated at all. VMs with mapped devices can be
 * migrated offline; live migration requires an option on the mapping. HA migrates VMs with {@code
 * force} (pve-ha-manager, src/PVE/HA/Resources/PVEVM.pm), which skips some of these checks, but the
 * device is still missing on the target.
 */
final class MovedDevices {
  private final GuestConfig config;
  private final boolean running;
  private final int vmid;
  private final HostingFacts facts;

  MovedDevices(int vmid, GuestConfig config, boolean running, HostingFacts facts) {
    this.vmid = vmid;
    this.config = config;
    this.running = running;
    this.facts = facts;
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
              running
                      && new MovedDevices(vmid, config, false, facts)
                              .device(one.getKey(), config.values().getOrDefault(one.getKey(), ""))
                          == null
                  ? "remove it, or stop the VM first"
                  : "remove it first"));
    }
    return found;
  }

  private @Nullable String device(String key, String value) {
    return switch (key.replaceAll("\\d+$", "")) {
      case "usb" -> usb(key, value);
      case "hostpci" -> pci(key, value);
      case "serial" -> value.equals("socket") ? null : "is a serial device on its node";
      case "parallel" -> "is a parallel device on its node";
      case "hostusb" -> "is a USB device on its node";
      case "ivshmem" -> "is shared memory on its node";
      case "virtiofs" ->
          running ? "is a directory on its node, which prevents live migration" : null;
      case "amd-sev", "intel-tdx" -> running ? "prevents live migration" : null;
      case "vga" ->
          running && value.contains("clipboard=vnc") && hasOldMachine()
              ? "uses the VNC clipboard, which prevents live migration before machine version 10.1"
              : null;
      default -> null;
    };
  }

  private boolean hasOldMachine() {
    MachineVersion version = facts.machines().needed(vmid, config, true);
    return version != null && version.isBefore(new MachineVersion(10, 1));
  }

  private @Nullable String usb(String key, String value) {
    if ("spice".equalsIgnoreCase(StartNeeds.part(GuestType.QEMU, key, value, "host"))) {
      return null;
    }
    if (StartNeeds.part(GuestType.QEMU, key, value, "mapping") == null) {
      return "is a USB device on its node";
    }
    return running ? "is a mapped USB device, which prevents live migration" : null;
  }

  private @Nullable String pci(String key, String value) {
    String name = StartNeeds.part(GuestType.QEMU, key, value, "mapping");
    if (name == null) {
      return "is a PCI device on its node";
    }
    HostingFacts.Mapping mapping = facts.mappings().get("pci/" + name);
    if (!running || (mapping != null && mapping.live())) {
      return null;
    }
    return "is a mapped PCI device; live migration requires a mapping marked live-migration-capable, "
        + (mapping == null
            ? "and PIVM can't read the mapping " + name + " without Mapping.Audit"
            : "and " + name + " isn't");
  }
}
