package pivm.engine.kinds.network;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.firewall.Addresses;
import pivm.engine.model.firewall.NumberSet;
import pivm.proxmox.config.BooleanText;
import pivm.proxmox.json.Json;

/**
 * Finds the interfaces of a lost node that its successor can get without changing those that it
 * has.
 */
public final class FormerInterfaces {
  private static final Set<String> ADDED = Set.of("bridge", "bond", "vlan");
  private static final List<String> VLANS = List.of("bridge_vlan_aware", "bridge_vids");

  private final Map<String, NetworkInterface> present = new TreeMap<>();

  /** The cards' names, by their alternative names. */
  private final Map<String, String> names = new TreeMap<>();

  /**
   * @param listed the new node's answer to {@code GET /nodes/N/network}
   */
  public FormerInterfaces(List<Json.Obj> listed) {
    listed.stream().map(NetworkInterface::of).forEach(one -> present.put(one.name(), one));
    listed.forEach(card ->
        card.list("altnames")
            .forEach(other -> names.put(String.valueOf(other.asText()), card.text("iface", ""))));
  }

  /**
   * Returns the fields to declare, by interface.
   *
   * @param leftOut is told what doesn't come back
   */
  public SortedMap<String, List<String>> fitting(List<Json.Obj> former, Consumer<String> leftOut) {
    var fields = new TreeMap<String, List<String>>();
    var waiting = new TreeMap<String, NetworkInterface>();
    for (Json.Obj entry : former) {
      NetworkInterface one = NetworkInterface.of(entry);
      NetworkInterface now = present.get(one.name());
      if (now == null
          && (BooleanText.isOn(entry.text("bridge_stp"))
              || "802.1ad".equals(entry.text("vlan-protocol")))) {
        leftOut.accept(one.name() + ", because the API can't set STP or 802.1ad");
      } else if (now == null && (ADDED.contains(one.type()) || one.isBridge())) {
        waiting.put(one.name(), one);
      } else if (now != null
          && now.type().equals("bridge")
          && now.setting(VLANS.getFirst()) == null
          && one.setting(VLANS.getFirst()) != null) {
        fields.put(one.name(), NetworkImport.fields(one, VLANS));
      }
      if (!entry.list("options").isEmpty() || !entry.list("options6").isEmpty()) {
        leftOut.accept("the hand-written lines of " + one.name() + ", such as post-up");
      }
    }
    for (NetworkInterface next = next(waiting); next != null; next = next(waiting)) {
      waiting.remove(next.name());
      present.put(next.name(), next);
      fields.put(next.name(), NetworkImport.fields(next, NetworkKeys.ALL));
    }
    waiting.forEach((name, one) -> leftOut.accept(name + ", because " + obstacle(one)));
    return fields;
  }

  private @Nullable NetworkInterface next(Map<String, NetworkInterface> waiting) {
    return waiting.values().stream().filter(one -> obstacle(one) == null).findFirst().orElse(null);
  }

  private @Nullable String obstacle(NetworkInterface one) {
    if (!ADDED.contains(one.type())) {
      return "PIVM doesn't set up Open vSwitch";
    }
    if (one.setting("gateway") != null
        || one.setting("gateway6") != null
        || one.method().equals("dhcp")
        || present.values().stream().anyMatch(other -> addresses(other).overlaps(addresses(one)))) {
      return "it could change how the node is reached";
    }
    for (String below :
        Stream.concat(one.members().stream(), Stream.ofNullable(one.rawDevice())).toList()) {
      if (!present.containsKey(name(below.split("\\.", 2)[0]))) {
        return "the node has no " + below;
      }
    }
    return one.members().stream()
        .map(this::name)
        .filter(this::isInUse)
        .map(name -> name + " is in use")
        .findFirst()
        .orElse(null);
  }

  private String name(String any) {
    return names.getOrDefault(any, any);
  }

  private boolean isInUse(String name) {
    return present.values().stream()
        .anyMatch(one ->
            one.members().stream().map(this::name).anyMatch(name::equals)
                || (one.name().equals(name)
                    && (one.method().equals("dhcp") || !addresses(one).isEmpty())));
  }

  private static NumberSet addresses(NetworkInterface one) {
    return NumberSet.union(
        Stream.of("cidr", "cidr6")
            .flatMap(key -> Stream.ofNullable(one.subnet(key)))
            .map(Addresses::of)
            .toList());
  }
}
