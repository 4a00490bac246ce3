package pivm.server.manager;

import java.util.Map;

/** The words that forms show for the keys of manifests. */
final class FieldLabels {
  private static final Map<String, String> UNUSUAL =
      Map.ofEntries(
          Map.entry("hostname", "Name"),
          Map.entry("memory", "Memory, MiB"),
          Map.entry("swap", "Swap, MiB"),
          Map.entry("onboot", "Start at boot"),
          Map.entry("protection", "Protected"),
          Map.entry("balloon", "Minimum memory, MiB"),
          Map.entry("cpulimit", "CPU limit, cores"),
          Map.entry("net", "Network card"),
          Map.entry("mp", "Mount"),
          Map.entry("virtiofs", "Mapped folder"),
          Map.entry("dev", "Device"),
          Map.entry("usb", "USB device"),
          Map.entry("hostpci", "PCI device"),
          Map.entry("unused", "Unused disk"),
          Map.entry("scsi", "Disk"),
          Map.entry("sata", "Disk"),
          Map.entry("virtio", "Disk"),
          Map.entry("ide", "Disk"),
          Map.entry("cpu", "CPU type"),
          Map.entry("vmid", "Guests"),
          Map.entry("resources", "Guests"),
          Map.entry("all", "All guests"),
          Map.entry("exclude", "All guests except"),
          Map.entry("exclude-path", "Files to leave out"),
          Map.entry("prune-backups", "Backups to keep"),
          Map.entry("compress", "Compression"),
          Map.entry("enable", "Enabled"),
          Map.entry("disable", "Disabled"),
          Map.entry("privs", "Privileges"),
          Map.entry("privsep", "Separate permissions"),
          Map.entry("propagate", "Also below the path"),
          Map.entry("firstname", "First name"),
          Map.entry("lastname", "Last name"),
          Map.entry("expire", "Expires"),
          Map.entry("mailto", "Mail addresses"),
          Map.entry("mailto-user", "Mail to users"),
          Map.entry("bwlimit", "Bandwidth limits, KiB/s"),
          Map.entry("tfa", "Second factor"),
          Map.entry("crs", "Resource scheduling"),
          Map.entry("ha", "High availability"),
          Map.entry("map", "Devices"),
          Map.entry("mdev", "Mediated devices"),
          Map.entry("vgname", "Volume group"),
          Map.entry("thinpool", "Thin pool"),
          Map.entry("vlanaware", "VLAN aware"),
          Map.entry("snat", "Source NAT"),
          Map.entry("url", "URL"),
          Map.entry("mtu", "MTU"));

  private FieldLabels() {}

  static String of(String key) {
    String name = key.replaceFirst("^options\\.", "");
    String words =
        UNUSUAL.getOrDefault(
            DeclaredFields.isHardware(key) ? name.replaceAll("\\d", "") : name,
            name.replaceAll("[-_.]", " "));
    return Character.toUpperCase(words.charAt(0)) + words.substring(1);
  }
}
