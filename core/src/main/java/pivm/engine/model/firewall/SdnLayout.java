package pivm.engine.model.firewall;

import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.proxmox.config.BooleanText;
import pivm.proxmox.config.Subnet;

/**
 * The applied SDN objects, each with the {@link #FIELDS} that decide about packets.
 *
 * @param subnets by {@code VNET/NETWORK}
 */
public record SdnLayout(
    Map<String, Map<String, String>> zones,
    Map<String, Map<String, String>> vnets,
    Map<String, Map<String, String>> subnets) {
  public static final SdnLayout NONE = new SdnLayout(Map.of(), Map.of(), Map.of());
  public static final Set<String> FIELDS =
      Set.of("type", "exitnodes", "zone", "gateway", "snat", "dhcp-range");
  private static final Pattern RANGE_END = Pattern.compile("-address=([0-9A-Fa-f:.]+)");

  /** Returns the name of a vnet's zone; null if the vnet is unknown. */
  public @Nullable String zoneOf(String vnet) {
    return vnets.getOrDefault(vnet, Map.of()).get("zone");
  }

  /** Returns a field of a vnet's zone; empty if it is unset or unknown. */
  public String zoneField(String vnet, String field) {
    return zones.getOrDefault(Objects.toString(zoneOf(vnet), ""), Map.of()).getOrDefault(field, "");
  }

  /** Returns the fields of a vnet's subnets, by their addresses. */
  public Map<NumberSet, Map<String, String>> subnetsOf(String vnet) {
    var found = new HashMap<NumberSet, Map<String, String>>();
    String start = vnet + "/";
    subnets.forEach((id, fields) -> {
      Subnet network = id.startsWith(start) ? Subnet.parse(id.substring(start.length())) : null;
      if (network != null) {
        found.put(Addresses.of(network), fields);
      }
    });
    return found;
  }

  public boolean hasNat() {
    return subnets.values().stream().anyMatch(one -> BooleanText.isOn(one.get("snat")));
  }

  /** Returns the vnets whose gateway is the node itself. */
  Set<String> routed() {
    return vnets.keySet().stream()
        .filter(vnet -> zoneField(vnet, "type").matches("simple|evpn") && !gateways(vnet).isEmpty())
        .collect(Collectors.toSet());
  }

  private NumberSet gateways(String vnet) {
    return NumberSet.union(
        subnetsOf(vnet).values().stream()
            .flatMap(one -> Stream.ofNullable(one.get("gateway")))
            .filter(one -> Subnet.address(one) != null)
            .map(Addresses::parse)
            .toList());
  }

  /** Returns the vnets' IP sets (proxmox-ve-config, src/sdn). */
  Map<String, List<String>> sets() {
    var sets = new HashMap<String, List<String>>();
    for (String vnet : vnets.keySet()) {
      Map<NumberSet, Map<String, String>> own = subnetsOf(vnet);
      NumberSet all = NumberSet.union(List.copyOf(own.keySet()));
      NumberSet gateways = gateways(vnet);
      sets.put(vnet + "-all", Addresses.texts(all));
      sets.put(vnet + "-gateway", Addresses.texts(gateways));
      sets.put(vnet + "-no-gateway", Addresses.texts(all.minus(gateways)));
      sets.put(
          vnet + "-dhcp",
          Addresses.texts(
              NumberSet.union(own.values().stream().flatMap(SdnLayout::ranges).toList())));
    }
    return sets;
  }

  private static Stream<NumberSet> ranges(Map<String, String> subnet) {
    return RANGE_END
        .matcher(subnet.getOrDefault("dhcp-range", ""))
        .results()
        .map(end -> Addresses.number(end.group(1)))
        .gather(Gatherers.windowFixed(2))
        .map(ends -> NumberSet.of(Collections.min(ends), Collections.max(ends)));
  }
}
