package pivm.proxmox.config;

import java.net.Inet4Address;
import java.net.Inet6Address;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import pivm.proxmox.schema.TimeZoneNames;
import pivm.proxmox.schema.ValueConstraint;

/**
 * Validates Proxmox's named formats (pve-common, src/PVE/JSONSchema.pm, {@code register_format}).
 */
final class ValueFormats {
  private static final Pattern DNS_LABEL =
      Pattern.compile("[a-zA-Z0-9](?:[a-zA-Z0-9-]*[a-zA-Z0-9])?");
  private static final Pattern CONFIG_ID = Pattern.compile("[a-zA-Z][a-zA-Z0-9_-]+");
  private static final Pattern STORAGE_ID = Pattern.compile("[a-zA-Z][a-zA-Z0-9._-]*[a-zA-Z0-9]");
  // The lowest bit of the first byte marks multicast addresses, which are invalid for a network
  // card.
  private static final Pattern MAC =
      Pattern.compile("[a-fA-F0-9][02468aceACE](?::[a-fA-F0-9]{2}){5}");
  private static final Pattern TAG = Pattern.compile("[a-zA-Z0-9_][a-zA-Z0-9_+.-]*");
  private static final Pattern URL_ENCODED = Pattern.compile("[-%a-zA-Z0-9_.!~*'()]*");
  private static final Pattern DOTTED = Pattern.compile("/\\.\\.?(?:/|$)|^\\.\\./");
  private static final Pattern BRIDGE = Pattern.compile("[-_.\\w]+");
  private static final Set<String> HOTPLUG =
      Set.of("network", "disk", "cpu", "memory", "usb", "cloudinit");
  private static final Set<String> IPV4_WORDS = Set.of("dhcp", "manual");
  private static final Set<String> IPV6_WORDS = Set.of("dhcp", "auto", "manual");

  private ValueFormats() {}

  /**
   * Returns the reason why a value is invalid, worded as the end of a sentence; null if it is
   * valid.
   */
  static @Nullable String problem(ValueConstraint constraint, String value) {
    String format = constraint.format();
    if (format == null) {
      return null;
    }
    return switch (format) {
      case "dns-name" -> expected(dnsName(value), value, "a DNS name");
      case "dns-name-list" -> each(value, ValueFormats::dnsName, "a DNS name");
      case "pve-configid" -> expected(CONFIG_ID.matcher(value).matches(), value, "an identifier");
      case "pve-storage-id" ->
          expected(STORAGE_ID.matcher(value).matches(), value, "a storage's name");
      case "pve-bridge-id" -> expected(BRIDGE.matcher(value).matches(), value, "a bridge's name");
      case "mac-addr" -> expected(MAC.matcher(value).matches(), value, "a hardware address");
      case "disk-size" -> expected(ByteSize.parse(value) != null, value, "a size such as 8G");
      case "pve-tag-list" -> each(value, tag -> TAG.matcher(tag).matches(), "a tag");
      case "urlencoded" ->
          expected(URL_ENCODED.matcher(value).matches(), "the text", "URL encoded");
      case "ipv4" -> expected(ipv4(value), value, "an IPv4 address");
      case "ipv6" -> expected(ipv6(value), value, "an IPv6 address");
      case "pve-ipv4-config" ->
          expected(
              IPV4_WORDS.contains(value) || network(value, false),
              value,
              "dhcp, manual or an IPv4 address with prefix length");
      case "pve-ipv6-config" ->
          expected(
              IPV6_WORDS.contains(value) || network(value, true),
              value,
              "dhcp, auto, manual or an IPv6 address with prefix length");
      case "pve-hotplug-features" ->
          value.equals("0") || value.equals("1")
              ? null
              : each(value, HOTPLUG::contains, "a hotplug feature");
      case "pve-ct-timezone" -> containerZone(value);
      case "pve-volume-id" -> expected(volume(value), value, "STORAGE:VOLUME");
      case "pve-lxc-mp-string" ->
          expected(!DOTTED.matcher(value).find(), value, "a path without dots");
      default -> null;
    };
  }

  private static @Nullable String expected(boolean good, String value, String expected) {
    return good ? null : "is '" + value + "', which is not " + expected;
  }

  private static @Nullable String each(String list, Predicate<String> good, String expected) {
    for (String word : WordList.split(list)) {
      if (!good.test(word)) {
        return expected(false, word, expected);
      }
    }
    return null;
  }

  /** Containers only take UTC and the zones of countries. */
  private static @Nullable String containerZone(String value) {
    String present = TimeZoneNames.present(value);
    boolean ofCountry = present.contains("/") && !present.startsWith("Etc/");
    return expected(
        value.equals("host") || value.equals("UTC") || (ofCountry && present.equals(value)),
        value,
        "host, UTC or a time zone such as " + (ofCountry ? present : "Europe/Vienna"));
  }

  private static boolean dnsName(String value) {
    for (String label : value.split("\\.", -1)) {
      if (!DNS_LABEL.matcher(label).matches()) {
        return false;
      }
    }
    return true;
  }

  private static boolean volume(String value) {
    VolumeRef volume = VolumeRef.parse(value);
    return volume instanceof VolumeRef.Volume
        || volume instanceof VolumeRef.Allocation
        || volume instanceof VolumeRef.CloudInit;
  }

  private static boolean network(String value, boolean six) {
    int slash = value.indexOf('/');
    if (slash < 0) {
      return false;
    }
    String address = value.substring(0, slash);
    try {
      int length = Integer.parseInt(value.substring(slash + 1));
      return six ? ipv6(address) && length <= 128 : ipv4(address) && length <= 32;
    } catch (NumberFormatException notANumber) {
      return false;
    }
  }

  private static boolean ipv4(String value) {
    try {
      return value.chars().filter(c -> c == '.').count() == 3
          && Inet4Address.ofLiteral(value).getAddress().length == 4;
    } catch (IllegalArgumentException notAnAddress) {
      return false;
    }
  }

  private static boolean ipv6(String value) {
    try {
      return value.indexOf(':') >= 0
          && value.indexOf('%') < 0
          && Inet6Address.ofLiteral(value).getAddress().length == 16;
    } catch (IllegalArgumentException notAnAddress) {
      return false;
    }
  }
}
