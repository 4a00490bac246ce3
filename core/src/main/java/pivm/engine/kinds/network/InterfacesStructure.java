package pivm.engine.kinds.network;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Finds configurations that Proxmox would reject, and explains the problems more clearly than
 * Proxmox does (pve-common, src/PVE/Network/Interfaces.pm, __write_etc_network_interfaces;
 * pve-manager, PVE/API2/Network.pm). Returns no problems for a valid network.
 */
final class InterfacesStructure {
  private static final int DEFAULT_MTU = 1500;

  private final SortedMap<String, NetworkInterface> all;
  private final List<String> problems = new ArrayList<>();

  private InterfacesStructure(SortedMap<String, NetworkInterface> all) {
    this.all = all;
  }

  static List<String> problems(SortedMap<String, NetworkInterface> interfaces) {
    var structure = new InterfacesStructure(interfaces);
    structure.gateways("gateway", "IPv4");
    structure.gateways("gateway6", "IPv6");
    structure.members();
    interfaces.values().forEach(structure::one);
    return structure.problems;
  }

  private void gateways(String key, String family) {
    var with =
        all.values().stream()
            .filter(one -> one.settings().containsKey(key))
            .map(NetworkInterface::name)
            .toList();
    if (with.size() > 1) {
      problems.add(
          String.join(" and ", with)
              + " both have an "
              + family
              + " gateway; a node can only have one default gateway");
    }
  }

  private void members() {
    Map<String, String> users = new TreeMap<>();
    for (NetworkInterface one : all.values()) {
      for (String member : one.members()) {
        String other = users.putIfAbsent(member, one.name());
        if (other != null && !other.equals(one.name())) {
          problems.add(
              member
                  + " is used by "
                  + other
                  + " and by "
                  + one.name()
                  + "; it can only belong to one of them");
        }
      }
    }
  }

  private void one(NetworkInterface one) {
    switch (one.type()) {
      case "bridge" -> bridge(one);
      case "bond" -> bond(one);
      case "vlan" -> vlan(one);
      default -> {}
    }
  }

  private void bridge(NetworkInterface bridge) {
    for (String name : bridge.members()) {
      NetworkInterface port = port(name);
      if (port == null) {
        problems.add(bridge.name() + " has the port " + name + ", which doesn't exist on the node");
        continue;
      }
      if (port.settings().containsKey("cidr") || port.settings().containsKey("cidr6")) {
        problems.add(
            name
                + " has an address and is a port of "
                + bridge.name()
                + "; move the address to the bridge");
      }
      mtu(port, bridge);
    }
  }

  /**
   * A port like {@code nic0.20} needs no configuration of its own; it is created together with the
   * bridge.
   */
  private @Nullable NetworkInterface port(String name) {
    NetworkInterface port = all.get(name);
    int dot = name.lastIndexOf('.');
    NetworkInterface raw = port == null && dot > 0 ? all.get(name.substring(0, dot)) : null;
    if (raw == null) {
      return port;
    }
    NetworkInterface created = NetworkInterface.create(name, "vlan");
    String mtu = raw.setting("mtu");
    return mtu == null ? created : created.with(new TreeMap<>(Map.of("mtu", mtu)));
  }

  private void bond(NetworkInterface bond) {
    for (String name : bond.members()) {
      NetworkInterface card = all.get(name);
      if (card == null) {
        problems.add(bond.name() + " uses the card " + name + ", which doesn't exist on the node");
      } else if (!Set.of("eth", "bond").contains(card.type())) {
        problems.add(
            bond.name()
                + " uses "
                + name
                + ", which is of type "
                + card.type()
                + "; use physical network cards");
      } else {
        mtu(bond, card);
      }
    }
    String primary = bond.setting("bond-primary");
    if (primary != null && !bond.members().contains(primary)) {
      problems.add("bond-primary " + primary + " is not a member of " + bond.name());
    }
  }

  private void vlan(NetworkInterface vlan) {
    String raw = vlan.rawDevice();
    NetworkInterface parent = raw == null ? null : all.get(raw);
    if (parent == null) {
      problems.add(vlan.name() + " is on " + raw + ", which doesn't exist on the node");
    } else if (!Set.of("eth", "bridge", "bond", "vlan").contains(parent.type())) {
      problems.add(
          vlan.name()
              + " is on "
              + raw
              + ", but interfaces of type "
              + parent.type()
              + " don't support VLANs");
    } else {
      mtu(parent, vlan);
    }
  }

  private void mtu(NetworkInterface below, NetworkInterface above) {
    Integer wanted = above.mtu();
    if (wanted == null) {
      return;
    }
    int otherwise = below.type().equals("bond") ? wanted : DEFAULT_MTU;
    int carried = Objects.requireNonNullElse(below.mtu(), otherwise);
    if (carried < wanted) {
      problems.add(
          above.name()
              + " has an MTU of "
              + wanted
              + ", but "
              + below.name()
              + " only has an MTU of "
              + carried
              + "; raise the MTU of "
              + below.name()
              + " to match");
    }
  }
}
