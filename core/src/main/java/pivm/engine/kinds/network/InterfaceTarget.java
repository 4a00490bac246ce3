package pivm.engine.kinds.network;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.manifest.DesiredInterface;
import pivm.engine.model.plan.ChangeEffect;
import pivm.engine.model.plan.FieldChange;

/** Applies an interface's declaration to its current settings. Undeclared settings are kept. */
final class InterfaceTarget {
  private final NodeNetwork current;

  InterfaceTarget(NodeNetwork current) {
    this.current = current;
  }

  /**
   * The planned state of one interface.
   *
   * @param target null if the interface is to be removed
   * @param problem why the change is impossible; null if it is possible
   */
  record Outcome(@Nullable NetworkInterface target, @Nullable String problem) {}

  Outcome of(DesiredInterface desired) {
    String name = current.resolve(desired.name());
    NetworkInterface now = current.interfaces().get(name);
    if (desired.absent()) {
      return absent(name, now);
    }
    String type = Objects.requireNonNull(desired.type());
    if (now == null && type.equals("eth")) {
      return new Outcome(
          null, "there is no network card " + desired.name() + "; the node has " + cards());
    }
    if (now != null && !now.type().equals(type)) {
      return new Outcome(now, wrongType(now, type));
    }
    NetworkInterface base = now == null ? newInterface(name, type) : now;
    SortedMap<String, @Nullable String> changes = changes(desired);
    if (now != null) {
      changes.keySet().removeAll(desired.ignored());
    }
    NetworkInterface target = base.with(changes);
    return new Outcome(target, now == null ? null : lost(now, target));
  }

  private Outcome absent(String name, @Nullable NetworkInterface now) {
    if (now != null && (now.type().equals("eth") || now.exists())) {
      return new Outcome(
          now,
          name
              + " is a physical card, which can't be removed; remove its entry, or unset its"
              + " settings");
    }
    if (now != null && now.type().startsWith("OVS")) {
      return new Outcome(now, wrongType(now, "absent"));
    }
    return new Outcome(null, null);
  }

  private static String wrongType(NetworkInterface now, String wanted) {
    if (now.type().startsWith("OVS")) {
      return now.name() + " is of type " + now.type() + "; PIVM doesn't manage Open vSwitch";
    }
    return now.name()
        + " is of type "
        + now.type()
        + ", not "
        + wanted
        + "; the type can't be changed, so give the new interface another name";
  }

  private String cards() {
    String cards =
        current.interfaces().values().stream()
            .filter(one -> one.type().equals("eth"))
            .map(NetworkInterface::name)
            .collect(Collectors.joining(", "));
    return cards.isEmpty() ? "none" : cards;
  }

  /** Autostart is on by default, as in the Proxmox web interface. */
  private static NetworkInterface newInterface(String name, String type) {
    return NetworkInterface.create(name, type).with(new TreeMap<>(Map.of("autostart", "1")));
  }

  private SortedMap<String, @Nullable String> changes(DesiredInterface desired) {
    var changes = new TreeMap<String, @Nullable String>();
    desired.unset().forEach(key -> changes.put(key, null));
    desired.set().forEach((key, value) -> changes.put(key, resolved(key, value)));
    return changes;
  }

  private String resolved(String key, String value) {
    return switch (key) {
      case "bridge_ports", "slaves" ->
          NetworkKeys.names(value).stream().map(current::resolve).collect(Collectors.joining(" "));
      case "bond-primary", "vlan-raw-device" -> current.resolve(value);
      default -> value;
    };
  }

  /**
   * Refuses changes that would lose settings. The API can only configure an interface with a static
   * address or with no address, and drops the IPv6 options of an interface that has no IPv6 address
   * (pve-manager, PVE/API2/Network.pm, update_network).
   */
  private static @Nullable String lost(NetworkInterface now, NetworkInterface target) {
    if (now.settings().equals(target.settings())) {
      return null;
    }
    if (!keeps(now.method()) && !target.settings().containsKey("cidr")) {
      return byOtherMeans(now, "IPv4", now.method(), "cidr");
    }
    if (!keeps(now.method6()) && !target.settings().containsKey("cidr6")) {
      return byOtherMeans(now, "IPv6", now.method6(), "cidr6");
    }
    if (!now.options6().isEmpty() && !target.settings().containsKey("cidr6")) {
      return now.name()
          + " has IPv6 options ("
          + String.join("; ", now.options6())
          + ") that Proxmox's API would drop on any change; edit /etc/network/interfaces on"
          + " the node";
    }
    return null;
  }

  private static boolean keeps(String method) {
    return method.equals("static") || method.equals("manual");
  }

  private static String byOtherMeans(
      NetworkInterface now, String family, String method, String key) {
    return now.name()
        + " gets its "
        + family
        + " address from "
        + method
        + ", which Proxmox's API would drop on any change; declare "
        + key
        + ", or edit /etc/network/interfaces on the node";
  }

  private static @Nullable String shown(NetworkInterface one, String key) {
    String value = one.setting(key);
    return value == null && key.equals("bond_mode") && one.type().equals("bond")
        ? NetworkKeys.ROUND_ROBIN
        : value;
  }

  /** Returns the differences between the current and the planned interface. */
  static List<FieldChange> fields(@Nullable NetworkInterface now, NetworkInterface target) {
    var keys = new TreeSet<>(target.settings().keySet());
    if (now != null) {
      keys.addAll(now.settings().keySet());
    }
    List<FieldChange> fields = new ArrayList<>();
    for (String key : keys) {
      String from = now == null ? null : shown(now, key);
      String to = shown(target, key);
      if (!Objects.equals(from, to)) {
        fields.add(new FieldChange(key, from, to, ChangeEffect.LIVE, ""));
      }
    }
    return fields;
  }
}
