package pivm.engine.kinds.network;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Shows the expected changes to {@code /etc/network/interfaces}. They are computed from the API's
 * data, without writing anything.
 */
public final class InterfacesDiff {
  /**
   * Proxmox's order of settings; the {@code iface} line of each address family comes before its
   * addresses.
   */
  private static final List<String> ORDER =
      List.of(
          "autostart",
          "inet",
          "cidr",
          "gateway",
          "bridge_ports",
          "bridge_vlan_aware",
          "bridge_vids",
          "slaves",
          "bond_mode",
          "bond_xmit_hash_policy",
          "bond-primary",
          "ovs_bonds",
          "ovs_ports",
          "ovs_bridge",
          "ovs_options",
          "ovs_tag",
          "vlan-id",
          "vlan-raw-device",
          "mtu",
          "comments",
          "inet6",
          "cidr6",
          "gateway6");

  private InterfacesDiff() {}

  /**
   * Returns the removed lines with a minus and the added ones with a plus, grouped by interface.
   */
  public static List<String> lines(
      SortedMap<String, NetworkInterface> before, SortedMap<String, NetworkInterface> after) {
    var names = new TreeSet<>(before.keySet());
    names.addAll(after.keySet());
    List<String> lines = new ArrayList<>();
    for (String name : names) {
      List<String> one = one(before.get(name), after.get(name));
      if (one.stream().anyMatch(line -> !line.startsWith(" "))) {
        lines.addAll(one);
      }
    }
    return lines;
  }

  private static List<String> one(
      @Nullable NetworkInterface before, @Nullable NetworkInterface after) {
    List<String> lines = new ArrayList<>();
    for (String key : ORDER) {
      String from = before == null ? "" : text(before, key);
      String to = after == null ? "" : text(after, key);
      if (!from.equals(to)) {
        from.lines().forEach(line -> lines.add("-" + line));
        to.lines().forEach(line -> lines.add("+" + line));
      } else if (key.equals("inet")) {
        lines.add(" " + to);
      }
    }
    return lines;
  }

  /**
   * Returns the text that the interfaces file contains for a setting; empty if the setting isn't
   * written to the file.
   */
  private static String text(NetworkInterface one, String key) {
    String value = one.setting(key);
    boolean bridge = one.type().equals("bridge");
    return switch (key) {
      case "autostart" -> value == null ? "" : "auto " + one.name();
      case "inet" -> "iface " + one.name() + " inet " + one.method();
      case "inet6" ->
          one.method6().equals("manual") ? "" : "iface " + one.name() + " inet6 " + one.method6();
      case "cidr", "cidr6" -> option("address", value);
      case "gateway", "gateway6" -> option("gateway", value);
      case "bridge_ports" ->
          option("bridge-ports", bridge ? Objects.requireNonNullElse(value, "none") : value);
      case "bridge_vlan_aware" -> option("bridge-vlan-aware", value == null ? null : "yes");
      case "bridge_vids" ->
          one.setting("bridge_vlan_aware") == null
              ? ""
              : option("bridge-vids", Objects.requireNonNullElse(value, NetworkKeys.EVERY_VLAN));
      case "slaves" -> option("bond-slaves", value);
      case "bond_xmit_hash_policy" -> option("bond-xmit-hash-policy", value);
      case "bond_mode" ->
          option(
              "bond-mode",
              one.type().equals("bond")
                  ? Objects.requireNonNullElse(value, NetworkKeys.ROUND_ROBIN)
                  : value);
      case "vlan-id" -> one.name().matches("\\S+\\.\\d+|vlan\\d+") ? "" : option(key, value);
      case "vlan-raw-device" -> one.name().matches("\\S+\\.\\d+") ? "" : option(key, value);
      case "comments" -> value == null ? "" : "#" + value.replace("\n", "\n#");
      default -> option(key, value);
    };
  }

  private static String option(String word, @Nullable String value) {
    return value == null ? "" : "\t" + word + " " + value;
  }
}
