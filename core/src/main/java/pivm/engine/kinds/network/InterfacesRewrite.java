package pivm.engine.kinds.network;

import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Predicts what the interfaces will look like after Proxmox has written them. Proxmox rewrites the
 * whole file on every change, and may add or drop settings of other interfaces (pve-common,
 * src/PVE/Network/Interfaces.pm, __write_etc_network_interfaces).
 */
final class InterfacesRewrite {
  private static final Pattern NUMBERED = Pattern.compile("(\\S+)\\.(\\d+)");
  private static final Pattern PLAIN = Pattern.compile("vlan(\\d+)");
  private static final Set<String> OVS_PORTS = Set.of("OVSPort", "OVSIntPort", "OVSBond");
  private static final Set<String> HASHING = Set.of("balance-xor", "802.3ad");

  private final SortedMap<String, NetworkInterface> all;

  private InterfacesRewrite(SortedMap<String, NetworkInterface> all) {
    this.all = new TreeMap<>(all);
  }

  /**
   * Returns the interfaces as Proxmox will report them. Calling this method again on its result
   * changes nothing.
   */
  static SortedMap<String, NetworkInterface> of(SortedMap<String, NetworkInterface> interfaces) {
    var rewriting = new InterfacesRewrite(interfaces);
    rewriting.openVSwitch();
    for (NetworkInterface one : List.copyOf(rewriting.all.values())) {
      switch (one.type()) {
        case "bond" -> rewriting.bond(one);
        case "vlan" -> rewriting.vlan(one);
        default -> {}
      }
    }
    return Collections.unmodifiableSortedMap(rewriting.all);
  }

  private void change(String name, Map<String, ? extends @Nullable String> settings) {
    all.computeIfPresent(name, (_, now) -> now.with(new TreeMap<>(settings)));
  }

  private void startAtBoot(@Nullable String cards) {
    NetworkKeys.names(cards).forEach(card -> change(card, Map.of("autostart", "1")));
  }

  private void bond(NetworkInterface bond) {
    startAtBoot(bond.setting("slaves"));
    String mode = bond.settings().getOrDefault("bond_mode", NetworkKeys.ROUND_ROBIN);
    var idle = new TreeMap<String, @Nullable String>();
    if (!HASHING.contains(mode)) {
      idle.put("bond_xmit_hash_policy", null);
    }
    if (!mode.equals("active-backup")) {
      idle.put("bond-primary", null);
    }
    change(bond.name(), idle);
  }

  /**
   * Proxmox derives a VLAN's tag and parent device from its name, and also reports them as
   * settings.
   */
  private void vlan(NetworkInterface vlan) {
    Matcher numbered = NUMBERED.matcher(vlan.name());
    Matcher plain = PLAIN.matcher(vlan.name());
    if (numbered.matches()) {
      change(
          vlan.name(), Map.of("vlan-raw-device", numbered.group(1), "vlan-id", numbered.group(2)));
    } else if (plain.matches()) {
      change(vlan.name(), Map.of("vlan-id", plain.group(1)));
    }
  }

  /**
   * Assigns ports to the Open vSwitch bridge that lists them. Depending on the packages installed
   * on the node, the ports are brought up by either an {@code auto} line or an {@code allow-BRIDGE}
   * line. Both lines have the same effect, but Proxmox only reports {@code auto} as a setting.
   */
  private void openVSwitch() {
    Map<String, String> masters = new HashMap<>();
    for (NetworkInterface one : all.values()) {
      one.members().forEach(member -> masters.put(member, one.name()));
    }
    for (NetworkInterface one : List.copyOf(all.values())) {
      NetworkInterface master = all.get(masters.getOrDefault(one.name(), ""));
      if (master != null && master.type().equals("OVSBridge")) {
        port(one, master.name());
        startAtBoot(one.setting("ovs_bonds"));
      } else if (OVS_PORTS.contains(one.type())) {
        unlistedPort(one, master != null);
      }
    }
  }

  private void port(NetworkInterface port, String bridge) {
    var settings = new TreeMap<String, @Nullable String>(Map.of("ovs_bridge", bridge));
    settings.put("autostart", "1");
    settings.put("ovs_options", options(port.setting("ovs_options")));
    if (port.type().equals("OVSBond") && port.setting("bond_mode") == null) {
      settings.put("bond_mode", "active-backup");
    }
    change(port.name(), settings);
  }

  /** If no bridge lists a port, Proxmox treats the port as a network card without settings. */
  private void unlistedPort(NetworkInterface port, boolean used) {
    if (used) {
      all.remove(port.name());
    } else {
      var nothing = new TreeMap<String, @Nullable String>();
      port.settings().keySet().forEach(key -> nothing.put(key, null));
      change(port.name(), nothing);
    }
  }

  /** Sorts the options, since Proxmox returns them in any order. */
  private static @Nullable String options(@Nullable String text) {
    return text == null
        ? null
        : Arrays.stream(text.trim().split("\\s+")).sorted().collect(Collectors.joining(" "));
  }
}
