package pivm.simulator.state;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import pivm.simulator.json.Doc;

/**
 * Open vSwitch ports. Proxmox shows some of their options as separate settings (pve-common,
 * src/PVE/Network/Interfaces.pm).
 */
final class OpenVSwitch {
  static final Set<String> PORTS = Set.of("OVSPort", "OVSIntPort", "OVSBond");

  private static final String OPTIONS = "ovs_options";

  private OpenVSwitch() {}

  /**
   * Assigns ports to the bridge that lists them; a port that no bridge lists becomes an ordinary
   * network card.
   */
  static void assign(Map<String, Doc> all) {
    Map<String, String> bridges = new HashMap<>();
    all.forEach((name, iface) -> {
      if ("OVSBridge".equals(iface.text("type"))) {
        InterfacesText.members(iface).forEach(port -> bridges.put(port, name));
      }
    });
    for (String name : List.copyOf(all.keySet())) {
      Doc iface = all.getOrDefault(name, new Doc());
      String bridge = bridges.get(name);
      String type = String.valueOf(iface.text("type"));
      if (bridge == null && PORTS.contains(type)) {
        all.put(
            name,
            Doc.of("iface", name)
                .put("type", "eth")
                .put("method", "manual")
                .put("families", List.of("inet")));
      } else if (bridge != null && !type.equals("eth") && !PORTS.contains(type)) {
        throw ApiError.die("interface '" + name + "' is not defined as OVS port/bond");
      } else if (bridge != null) {
        iface.put("type", type.equals("eth") ? "OVSPort" : type).put("ovs_bridge", bridge);
        iface.put("autostart", 1);
      }
    }
    bridges.forEach((port, bridge) -> {
      if (!all.containsKey(port)) {
        throw ApiError.die("OVS bridge '" + bridge + "' - unable to find port '" + port + "'");
      }
    });
  }

  private static Map<String, String> of(Doc port) {
    Map<String, String> options = new TreeMap<>();
    String text = port.text(OPTIONS);
    for (String one : text == null ? new String[0] : text.trim().split("\\s+")) {
      int is = one.indexOf('=');
      if (is > 0) {
        options.put(one.substring(0, is), one.substring(is + 1));
      }
    }
    return options;
  }

  private static void keep(Doc port, Map<String, String> options) {
    port.remove(OPTIONS);
    if (!options.isEmpty()) {
      port.put(
          OPTIONS,
          options.entrySet().stream()
              .map(one -> one.getKey() + "=" + one.getValue())
              .collect(Collectors.joining(" ")));
    }
  }

  /** Converts options to settings. */
  static void read(Doc port) {
    Map<String, String> options = of(port);
    if ("OVSBond".equals(port.text("type"))) {
      String mode = options.remove("bond_mode");
      boolean lacp = "active".equals(options.remove("lacp"));
      if ("balance-tcp".equals(mode) || ("balance-slb".equals(mode) && lacp)) {
        mode = "lacp-" + mode;
      }
      port.putIfPresent("bond_mode", mode);
    }
    port.putIfPresent("ovs_tag", options.remove("tag"));
    keep(port, options);
  }

  /** Converts settings to options. */
  static void write(Doc port) {
    Map<String, String> options = of(port);
    if (port.has("ovs_tag")) {
      options.put("tag", port.text("ovs_tag"));
    }
    if ("OVSBond".equals(port.text("type"))) {
      String mode = port.has("bond_mode") ? port.text("bond_mode") : "active-backup";
      if (String.valueOf(mode).startsWith("lacp-")) {
        options.put("lacp", "active");
      }
      options.put("bond_mode", String.valueOf(mode).replace("lacp-", ""));
    }
    keep(port, options);
  }
}
