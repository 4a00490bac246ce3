package pivm.engine.model.inventory;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.manifest.NetworkCard;
import pivm.proxmox.ApiCall;
import pivm.proxmox.InterfaceEntry;
import pivm.proxmox.config.Subnet;
import pivm.proxmox.config.WordList;
import pivm.proxmox.json.Json;

/**
 * How a node's own addresses are connected to its bridges and VLANs.
 *
 * @param listed the answer to {@link InterfaceEntry#call}
 */
public record NodeInterfaces(List<Json.Obj> listed) {
  public static final int USUAL_MTU = 1500;

  private static final Pattern VLAN = Pattern.compile("(?:(.+)\\.|vlan)(\\d+)");

  /** Ends the search in a file whose interfaces form a circle. */
  private static final int DEEPEST = 8;

  /**
   * An address of the node.
   *
   * @param gateway the router in its network; null if it has no default route
   */
  public record Own(String name, Subnet address, @Nullable String gateway) {}

  public List<Own> addresses() {
    List<Own> all = new ArrayList<>();
    for (Json.Obj one : listed) {
      for (String family : List.of("", "6")) {
        Subnet address = Subnet.parse(one.text("cidr" + family, ""));
        if (address != null) {
          all.add(new Own(name(one), address, Subnet.address(one.text("gateway" + family, ""))));
        }
      }
    }
    return all;
  }

  public boolean has(String name) {
    return listed.stream().anyMatch(one -> name(one).equals(name));
  }

  /** Returns null if the bridge isn't listed, or may get its MTU from a port or a command. */
  public @Nullable Long mtu(String bridge) {
    boolean plain = listed.stream().noneMatch(one -> one.toString().contains("mtu"));
    return plain && has(bridge) ? Long.valueOf(USUAL_MTU) : get(bridge).integer("mtu");
  }

  /** False for Open vSwitch, and for a bridge that isn't listed. */
  public boolean refusesTrunks(String bridge) {
    return "bridge".equals(get(bridge).text("type")) && !isVlanAware(bridge);
  }

  public boolean isVlanAware(String bridge) {
    return get(bridge).flag("bridge_vlan_aware");
  }

  /**
   * Returns the interface whose address stops working once Proxmox builds a bridge for one VLAN of
   * another. It makes BRIDGE.TAG a port of the new bridge, or PORT.TAG if the old one isn't
   * VLAN-aware (pve-network, Zones/VlanPlugin.pm; pve-common, {@code activate_bridge_vlan} in
   * Network.pm). A port no longer answers for itself, and leaves its former bridge.
   */
  public Optional<String> cutOffBy(String bridge, String tag) {
    List<String> devices = new ArrayList<>(List.of(bridge));
    if (!isVlanAware(bridge)) {
      devices.addAll(ports(bridge));
    }
    return addressed()
        // Proxmox uses a bridge of this name as it is.
        .filter(name -> isVlanAware(bridge) || !name.equals(bridge + "v" + tag))
        .filter(name ->
            "bridge".equals(get(bridge).text("type"))
                && below(name, 0)
                    .anyMatch(one -> tag.equals(tag(one)) && devices.contains(device(one))))
        .findFirst();
  }

  /** Returns the same for a guest's card. A VLAN-aware bridge tags its packets itself. */
  public Optional<String> cutOffBy(NetworkCard card) {
    String bridge = card.bridge();
    String tag = card.vlan();
    return bridge == null || tag == null || isVlanAware(bridge)
        ? Optional.empty()
        : cutOffBy(bridge, tag);
  }

  /** Returns the interfaces as they are after the calls that edit them. */
  public NodeInterfaces after(List<ApiCall> calls) {
    var all = new TreeMap<String, Json.Obj>();
    listed.forEach(one -> all.put(name(one), one.without("address").without("address6")));
    for (ApiCall call : calls) {
      String name =
          call.parameters()
              .getOrDefault("iface", call.path().substring(call.path().lastIndexOf('/') + 1));
      Json.Obj one =
          Objects.requireNonNullElse(all.remove(name), Json.object().put("iface", name).build());
      for (String key : WordList.split(call.parameters().get("delete"))) {
        one = one.without(key);
      }
      for (var value : call.parameters().entrySet()) {
        one = one.with(value.getKey(), Json.of(value.getValue()));
      }
      if (call.method() != ApiCall.Method.DELETE) {
        all.put(name, one);
      }
    }
    return new NodeInterfaces(List.copyOf(all.values()));
  }

  /** Returns an interface with an address on any VLAN of a bridge. */
  public Optional<String> onVlanOf(String bridge) {
    return addressed()
        .filter(name -> below(name, 0).anyMatch(one -> device(one).equals(bridge)))
        .findFirst();
  }

  /** Returns the tags that an interface's packets carry on the wire, the innermost first. */
  public List<String> tags(String name) {
    return below(name, 0).map(this::tag).filter(tag -> !tag.isEmpty()).distinct().toList();
  }

  /** Returns the bridge without ports that an interface's packets can't leave. */
  public Optional<String> isolatedIn(String name) {
    return below(name, 0)
        .filter(one -> "bridge".equals(get(one).text("type")) && ports(one).isEmpty())
        .findFirst();
  }

  public static boolean hasAddress(Json.Obj one) {
    return Stream.of("address", "address6", "cidr", "cidr6").anyMatch(one::has)
        || "dhcp".equals(one.text("method"))
        || Set.of("dhcp", "auto").contains(one.text("method6", ""));
  }

  private Stream<String> addressed() {
    return listed.stream().filter(NodeInterfaces::hasAddress).map(NodeInterfaces::name);
  }

  /** Returns an interface and all that it is built on. A port may be a VLAN that isn't listed. */
  private Stream<String> below(String name, int depth) {
    return name.isEmpty() || depth > DEEPEST
        ? Stream.of()
        : Stream.concat(
            Stream.of(name),
            Stream.concat(Stream.of(device(name)), ports(name).stream())
                .flatMap(one -> below(one, depth + 1)));
  }

  private List<String> ports(String name) {
    return Stream.of("bridge_ports", "slaves")
        .flatMap(key -> WordList.split(get(name).text(key)).stream())
        .filter(port -> !port.equals("none"))
        .toList();
  }

  private String device(String name) {
    return get(name).text("vlan-raw-device", inName(name, 1));
  }

  private String tag(String name) {
    return get(name).text("vlan-id", get(name).text("ovs_tag", inName(name, 2)));
  }

  private static String inName(String name, int group) {
    Matcher vlan = VLAN.matcher(name);
    return vlan.matches() ? Objects.requireNonNullElse(vlan.group(group), "") : "";
  }

  private Json.Obj get(String name) {
    return listed.stream()
        .filter(one -> name(one).equals(name))
        .findFirst()
        .orElseGet(() -> Json.object().build());
  }

  private static String name(Json.Obj one) {
    return one.text("iface", "");
  }
}
