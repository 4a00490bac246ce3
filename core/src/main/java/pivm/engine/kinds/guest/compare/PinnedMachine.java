package pivm.engine.kinds.guest.compare;

import java.util.Map;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.Setting;
import pivm.proxmox.config.GuestConfig;
import pivm.proxmox.config.OsType;
import pivm.proxmox.config.PropertyString;
import pivm.proxmox.schema.GuestKey;

/**
 * Compares machine types of Windows VMs. If a machine type is set without a version, Proxmox stores
 * the newest version for Windows guests (qemu-server, src/PVE/QemuServer/Machine.pm {@code
 * check_and_pin_machine_string}). A declaration without a version therefore matches any version.
 */
public final class PinnedMachine {
  public static final String NOTE =
      "Proxmox pins the version of its machine type, as for all Windows VMs";

  private static final String TYPE = "type";
  private static final Map<String, String> FAMILIES =
      Map.of("pc", "pc-i440fx-", "q35", "pc-q35-", "virt", "virt-");

  private PinnedMachine() {}

  /**
   * Returns the declared {@code machine} setting. If it doesn't specify a version, the VM's current
   * version is added.
   */
  static Setting asHeld(GuestKey key, Setting declared, DesiredGuest desired, GuestConfig config) {
    String held = config.next(key.pattern());
    if (!(declared instanceof Setting.Value(String text)) || held == null) {
      return declared;
    }
    String type = PropertyString.parseLeniently(key, held).get(TYPE);
    PropertyString wanted = PropertyString.parseLeniently(key, text);
    String family = FAMILIES.get(String.valueOf(wanted.get(TYPE)));
    return windows(desired, config) && family != null && type != null && type.startsWith(family)
        ? Setting.of(wanted.with(TYPE, type).print())
        : declared;
  }

  private static boolean windows(DesiredGuest desired, GuestConfig config) {
    String system = config.next("ostype");
    return OsType.isWindows(system)
        && OsType.isWindows(
            desired.settings().get("ostype") instanceof Setting.Value(String text) ? text : system);
  }

  /**
   * True if Proxmox gives a VM's machine type a version when a call sets these keys (qemu-server,
   * src/PVE/API2/Qemu.pm {@code update_vm_api}).
   */
  public static boolean comesWith(Map<String, Setting> set) {
    return !set.containsKey("machine")
        && set.get("ostype") instanceof Setting.Value(String system)
        && OsType.isWindows(system);
  }
}
