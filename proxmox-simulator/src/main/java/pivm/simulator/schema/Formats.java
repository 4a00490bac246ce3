package pivm.simulator.schema;

import java.time.ZoneId;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;

/**
 * The value formats that Proxmox validates in its own code: names, IDs, addresses, and lists of
 * these.
 */
final class Formats {
  static final String IPV4 =
      "(?:(?:25[0-5]|2[0-4]\\d|1\\d\\d|[1-9]?\\d)\\.){3}(?:25[0-5]|2[0-4]\\d|1\\d\\d|[1-9]?\\d)";
  private static final String IPV6 = "(?=[^.]*:)[0-9a-fA-F:]{2,39}";
  private static final String DNS = "[a-zA-Z0-9](?:[a-zA-Z0-9-]*[a-zA-Z0-9])?";
  private static final String STORAGE_ID = "(?i:[a-z][a-z0-9\\-_.]*[a-z0-9])";
  private static final Set<String> CONTENT =
      Set.of("images", "rootdir", "vztmpl", "iso", "backup", "snippets", "import", "none");

  private static final List<String> CPU_FLAGS =
      List.of(
          "aes",
          "amd-no-ssb",
          "amd-ssbd",
          "hv-evmcs",
          "hv-tlbflush",
          "ibpb",
          "md-clear",
          "nested-virt",
          "pcid",
          "pdpe1gb",
          "spec-ctrl",
          "ssbd",
          "virt-ssbd");

  /** A format's pattern, and the error message for values that don't match. */
  private record Rule(Pattern pattern, UnaryOperator<String> message) {}

  private static final Map<String, Rule> RULES =
      Map.ofEntries(
          rule("urlencoded", "[-%a-zA-Z0-9_.!~*'()]*", v -> "invalid urlencoded string: " + v),
          rule(
              "pve-configid", "(?i:[a-z][a-z0-9_-]+)", v -> "invalid configuration ID '" + v + "'"),
          rule("pve-bridge-id", "[-_.\\w]+", v -> "invalid bridge ID '" + v + "'"),
          rule("pve-vmid", "[1-9][0-9]{2,8}", v -> "value does not look like a valid VM ID"),
          rule("pve-node", DNS, v -> "value does not look like a valid node name"),
          rule(
              "mac-addr",
              "(?i:[a-f0-9][02468ace](?::[a-f0-9]{2}){5})",
              v -> "value does not look like a valid unicast MAC address"),
          rule("ipv4", IPV4, v -> "value does not look like a valid IPv4 address"),
          rule("ipv6", IPV6, v -> "value does not look like a valid IPv6 address"),
          rule("ip", IPV4 + "|" + IPV6, v -> "value does not look like a valid IP address"),
          rule(
              "lxc-ip-with-ll-iface",
              IPV4 + "|" + IPV6 + "|fe80:[0-9a-fA-F:]+%[a-zA-Z][\\w.:]+",
              v -> "value does not look like a valid IP address"),
          rule("pve-ha-node", DNS + "(?::\\d+)?", v -> "value does not look like a valid ha node"),
          rule(
              "pve-lxc-dev-string",
              "(?!.*/\\.\\.?(?:/|$))/dev/.*",
              v -> v + " is not a valid device path"),
          rule(
              "pve-lxc-mp-string",
              "(?s)(?!\\.\\./|.*/\\.\\.?(?:/|$)).*",
              v -> v + " contains illegal character sequences"),
          rule(
              "CIDR",
              IPV4 + "/\\d+|" + IPV6 + "/\\d+",
              v -> "value does not look like a valid CIDR network"),
          rule("CIDRv4", IPV4 + "/\\d+", v -> "value does not look like a valid IPv4 CIDR network"),
          rule("CIDRv6", IPV6 + "/\\d+", v -> "value does not look like a valid IPv6 CIDR network"),
          rule(
              "pve-ipv4-config",
              "dhcp|manual|" + IPV4 + "/(?:[89]|[12]\\d|3[0-2])",
              v -> "value does not look like a valid ipv4 network configuration"),
          rule(
              "pve-ipv6-config",
              "auto|dhcp|manual|" + IPV6 + "/\\d+",
              v -> "value does not look like a valid ipv6 network configuration"),
          rule(
              "dns-name",
              "(?:" + DNS + "\\.)*" + DNS,
              v -> "value does not look like a valid DNS name"),
          rule(
              "address",
              IPV4 + "|" + IPV6 + "|(?:" + DNS + "\\.)*" + DNS,
              v -> "value does not look like a valid address: " + v),
          rule(
              "pve-iface",
              "(?i:[a-z][a-z0-9_]{1,20}(?:[:.]\\d+)?)",
              v -> "invalid network interface name '" + v + "'"),
          rule("pve-tag", "(?i:[a-z0-9_][a-z0-9_\\-+.]*)", v -> "invalid characters in tag"),
          rule(
              "pve-startup-order",
              "(?:(?:(?:order=)?\\d+|up=\\d+|down=\\d+)(?:,|$))+",
              v -> "unable to parse startup options"),
          rule("pve-volume-id", STORAGE_ID + ":.+", v -> "unable to parse volume ID '" + v + "'"),
          rule(
              "pve-volume-id-or-absolute-path",
              "/.*|" + STORAGE_ID + ":.+",
              v -> "unable to parse volume ID '" + v + "'"),
          rule(
              "pve-volume-id-or-qm-path",
              "none|cdrom|/.*|" + STORAGE_ID + ":.+",
              v -> "unable to parse volume ID '" + v + "'"),
          rule(
              "disk-size",
              "\\d+(?:\\.\\d+)?(?:[KMGT](?:iB)?)?",
              v -> "value does not look like a valid disk size: " + v),
          rule(
              "pve-qm-bootdisk",
              "(?:ide|sata|scsi|virtio|efidisk|tpmstate)\\d+",
              v -> "invalid boot disk '" + v + "'"),
          rule(
              "pve-qm-bootdev",
              "(?:ide|sata|scsi|virtio|net|usb|hostpci)\\d+",
              v -> "invalid boot device '" + v + "'"),
          rule("pve-priv", "\\w+\\.[\\w.]+", v -> "invalid privilege '" + v + "'"),
          rule(
              "pve-userid",
              "[^\\s:/]+@[A-Za-z][A-Za-z0-9.\\-_]+",
              v -> "value '" + v + "' does not look like a valid user name"),
          rule(
              "pve-groupid",
              "[A-Za-z0-9.\\-_]+",
              v -> "group name '" + v + "' contains invalid characters"),
          rule(
              "pve-roleid",
              "[A-Za-z0-9.\\-_]+",
              v -> "role name '" + v + "' contains invalid characters"),
          rule(
              "pve-poolid",
              "[A-Za-z0-9.\\-_]+(?:/[A-Za-z0-9.\\-_]+){0,2}",
              v ->
                  "pool name '"
                      + v
                      + (v.split("/").length > 3
                          ? "' nested too deeply (max levels = 3)"
                          : "' contains invalid characters")),
          rule(
              "pve-realm",
              "[A-Za-z][A-Za-z0-9.\\-_]+",
              v -> "value does not look like a valid realm"),
          rule(
              "pve-ha-resource-id",
              "[a-z]+:\\S+",
              v -> "value does not look like a valid ha resource id"),
          rule(
              "pve-ha-resource-or-vm-id",
              "[a-z]+:\\S+|\\d+",
              v -> "unable to parse HA resource ID '" + v + "'"),
          rule(
              "pve-task-status-type",
              "(?i:ok|error|warning|unknown)",
              v -> "invalid status '" + v + "'"),
          rule(
              "pve-storage-path",
              "(?s)/[^;()].*",
              v -> "value does not look like a valid absolute path"),
          rule(
              "pve-storage-server",
              IPV6 + "|(?:" + DNS + "\\.)*" + DNS,
              v -> "value does not look like a valid server name or IP address"),
          rule(
              "pve-storage-vgname",
              "(?i:[a-z0-9][a-z0-9\\-_.]*[a-z0-9])",
              v -> "lvm name '" + v + "' contains illegal characters"),
          rule(
              "pve-storage-portal-dns",
              "(?:[\\p{Alnum}.-]+|\\[[\\p{Alnum}.:-]+])(?::\\d+)?|(?=.*:.*:)"
                  + IPV6
                  + "(?:\\.\\d+)?",
              v -> "value does not look like a valid portal address"),
          rule("pve-storage-options", "\\S+", v -> "invalid options '" + v + "'"),
          rule(
              "pve-storage-zfs-blocksize",
              "(?i:|(?:1|2|4|8|16)m|(?:1|2|4|8|16|32|64|128|256)k|(?:512|1024|2048|4096|8192|16384)k?"
                  + "|32768|65536|131072|262144|524288|1048576|2097152|4194304|8388608|16777216)",
              v ->
                  v.matches("(?i)[1-9]\\d*[km]?")
                      ? "value '"
                          + v
                          + "' is not a valid ZFS blocksize. Must be a power of 2 between 512B and 16MiB (e.g., 4k, 8k, 16k, 64k, 1m)."
                      : "invalid ZFS blocksize format '"
                          + v
                          + "'. Use a positive number (no leading zeros) with an optional 'k' or 'm' suffix."),
          rule(
              "pve-dir-override",
              "(?:" + String.join("|", CONTENT) + ")=(?!.*\\.\\.).*[^.]",
              v ->
                  v.matches("[a-z]+=(?!.*\\.\\.).*[^.]")
                      ? "invalid content type '" + v.substring(0, v.indexOf('=')) + "'"
                      : "invalid override '" + v + "'"),
          rule(
              "graphite-path",
              "(?:" + DNS + "\\.)*" + DNS,
              v -> "value does not look like a valid graphite path"),
          rule(
              "email-or-username",
              "[\\w+~-]+(?:\\.[\\w+~-]+)*(?:@[a-zA-Z0-9-]+(?:\\.[a-zA-Z0-9-]+)*)?",
              v -> "value does not look like a valid email address or user name"));

  private Formats() {}

  /**
   * Validates a value.
   *
   * @throws FormatException with Proxmox's message
   */
  static void check(ApiTable table, String format, String value, String path) {
    var parts = table.propertyString(format);
    if (parts != null) {
      PropertyString.check(table, parts, value, path);
      if (format.equals("pve-vm-cpu-conf")) {
        cpuType(parts, value);
      }
      combination(format, new PropertyString(parts).parse(value));
    } else if (format.endsWith("-list")) {
      String single = format.substring(0, format.length() - "-list".length());
      for (String item : value.split("[,;\\s\\x00]+")) {
        if (!item.isEmpty()) {
          check(table, single, item, path);
        }
      }
    } else if (format.endsWith("-opt")) {
      if (!value.isEmpty()) {
        check(table, format.substring(0, format.length() - "-opt".length()), value, path);
      }
    } else {
      simple(format, value);
    }
  }

  static void simple(String format, String value) {
    switch (format) {
      case "pve-storage-id" -> storageId(value);
      case "pve-calendar-event" -> CalendarEvent.check(value);
      case "pve-ct-timezone" -> {
        if (!value.matches("host|UTC")
            && !(value.contains("/") && ZoneId.getAvailableZoneIds().contains(value))) {
          throw new FormatException("invalid time zone '" + value + "'\n");
        }
      }
      case "pve-hotplug-features" -> hotplug(value);
      case "pve-storage-content" -> {
        if (!CONTENT.contains(value)) {
          throw new FormatException("invalid content type '" + value + "'\n");
        }
      }
      case "pve-priv" -> {
        if (!Privileges.ALL.contains(value)) {
          throw new FormatException("invalid privilege '" + value + "'\n");
        }
      }
      default -> {
        var rule = RULES.get(format);
        if (rule == null) {
          FirewallFormats.check(format, value);
        } else if (!rule.pattern.matcher(value).matches()) {
          throw new FormatException(rule.message.apply(value) + "\n");
        }
      }
    }
  }

  private static void combination(String format, Map<String, String> parts) {
    if (format.equals("prune-backups")
        && "1".equals(parts.remove("keep-all"))
        && parts.values().stream().anyMatch(count -> count.matches(".*[1-9].*"))) {
      throw new FormatException("keep-all cannot be set together with other options.\n");
    } else if (format.equals("backup-fleecing")
        && "1".equals(parts.get("enabled"))
        && !parts.containsKey("storage")) {
      throw new FormatException("'storage' parameter is required when 'enabled' is set\n");
    }
  }

  private static void hotplug(String value) {
    for (String feature : value.matches("[01]") ? new String[0] : value.split("[,;\\s]+")) {
      if (!feature.matches("|network|disk|cpu|memory|usb|cloudinit")) {
        throw new FormatException("invalid hotplug feature '" + feature + "'\n");
      }
    }
  }

  private static void storageId(String value) {
    if (value.length() < 2) {
      throw new FormatException("storage ID '" + value + "' cannot be shorter than 2 characters\n");
    }
    if (!value.matches(STORAGE_ID)) {
      throw new FormatException("storage ID '" + value + "' contains illegal characters\n");
    }
  }

  private static void cpuType(Map<String, Parameter> parts, String value) {
    String type = new PropertyString(parts).parse(value).getOrDefault("cputype", "kvm64");
    for (String flag :
        new PropertyString(parts).parse(value).getOrDefault("flags", "").split(";")) {
      if (!flag.isEmpty() && !CPU_FLAGS.contains(flag.substring(1))) {
        throw new FormatException(
            "VM-specific CPU flags must be a subset of: " + String.join(", ", CPU_FLAGS) + "\n");
      }
    }
    var models = parts.get("reported-model");
    if (models != null
        && !type.startsWith("custom-")
        && !type.startsWith("x86-64-")
        && !models.values().contains(type)) {
      throw new FormatException(
          "Built-in cputype '" + type + "' is not defined (missing 'custom-' prefix?)\n");
    }
  }

  private static Map.Entry<String, Rule> rule(
      String format, String pattern, UnaryOperator<String> message) {
    return Map.entry(format, new Rule(Pattern.compile(pattern), message));
  }
}
