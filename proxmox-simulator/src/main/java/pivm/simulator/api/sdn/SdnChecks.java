package pivm.simulator.api.sdn;

import java.math.BigInteger;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import pivm.simulator.api.call.Call;
import pivm.simulator.json.Doc;
import pivm.simulator.schema.ApiTable;
import pivm.simulator.settings.Plugin;
import pivm.simulator.state.ApiError;

/**
 * The checks that SDN's plugins run when an object is written or deleted (their hooks in
 * src/PVE/Network/SDN).
 *
 * @param failure starts each error message
 */
record SdnChecks(Call call, String noun, String id, String failure) {
  private static final String ANY_ZONE = "nodes mtu dns reversedns dnszone ipam ";
  private static final String ON_BRIDGE = ANY_ZONE + "bridge-disable-mac-learning";

  private @Nullable Plugin plugin(String type) {
    return switch (type + " " + noun) {
      case "simple zone" -> Plugin.of("", "", ANY_ZONE + "dhcp");
      case "vlan zone" -> Plugin.of("bridge", "", ON_BRIDGE);
      case "qinq zone" -> Plugin.of("bridge tag", "", ON_BRIDGE + " vlan-protocol");
      case "vxlan zone" -> Plugin.of("", "", ANY_ZONE + "peers fabric vxlan-port");
      case "evpn zone" ->
          Plugin.of(
              "controller vrf-vxlan",
              "",
              ON_BRIDGE
                  + " exitnodes exitnodes-local-routing exitnodes-primary advertise-subnets"
                  + " disable-arp-nd-suppression rt-import vxlan-port mac secondary-controllers");
      case "evpn controller" ->
          Plugin.of(
              "asn",
              "",
              "peers fabric nodes bgp-mode peer-group-name ebgp-multihop route-map-in route-map-out");
      case "bgp controller" ->
          Plugin.of(
              "node asn peers",
              "",
              "bgp-multipath-as-path-relax ebgp ebgp-multihop loopback route-map-in route-map-out");
      case "isis controller" -> Plugin.of("node isis-domain isis-net isis-ifaces", "", "loopback");
      case "netbox ipam" -> Plugin.of("url token", "", "fingerprint");
      case "phpipam ipam" -> Plugin.of("url token section", "", "fingerprint");
      case "powerdns dns" -> Plugin.of("url key", "", "ttl reversemaskv6 fingerprint");
      default -> null;
    };
  }

  /**
   * @param old null for a new object
   */
  void write(@Nullable Doc old, Map<String, String> given) {
    Doc row = old == null ? Doc.of("type", call.get("type")) : new Doc().putAll(old);
    List<String> deleted =
        call.values().get("delete") instanceof List<?> names
            ? names.stream().map(String::valueOf).toList()
            : Call.list(call.get("delete"));
    Plugin plugin = plugin(text(row, "type"));
    if (plugin != null) {
      plugin.check(old == null ? "" : failure, given, old == null);
      plugin.checkDeleted(failure, deleted, given);
    }
    deleted.forEach(row::remove);
    given.forEach(row::put);
    switch (noun) {
      case "zone" -> zone(old, row);
      case "vnet" -> vnet(old, row);
      case "subnet" -> subnet(row);
      case "controller" -> controller(row);
      case "fabric" ->
          refuse(
              !text(row, "protocol").equals("wireguard")
                  && !row.has("ip_prefix")
                  && !row.has("ip6_prefix"),
              "fabric '" + id + "' does not have an IP prefix configured");
      case "node" -> fabricNode(row);
      default -> {}
    }
  }

  void delete() {
    switch (noun) {
      case "zone" -> unused("vnets", "zone " + id + " is used by vnet %s");
      case "controller" -> unused("zones", "controller " + id + " is used by %s");
      case "fabric" -> {
        unused("controllers", "this fabric is still used in the EVPN controller \"%s\"");
        unused("zones", "this fabric is still used in the VXLAN zone \"%s\"");
      }
      case "vnet" -> invalid(hasSubnets(id), "vnet", "Can't delete vnet if subnets exists");
      case "subnet" -> SdnAddresses.removeSubnet(call.cluster().settings(), id, failure);
      default -> {}
    }
  }

  private void unused(String section, String message) {
    rows(section)
        .forEach((user, row) ->
            refuse(
                id.equals(row.text(noun))
                    || (row.get("secondary-" + noun + "s") instanceof List<?> more
                        && more.contains(id)),
                message.replace("%s", user)));
  }

  private void zone(@Nullable Doc old, Doc row) {
    for (String name : List.of("dns", "reversedns")) {
      invalid(
          isGiven(name) && !rows("dns").containsKey(text(row, name)),
          name,
          text(row, name) + " don't exist");
    }
    invalid(isGiven("dnszone") && !isGiven("dns"), "dnszone", "missing dns server");
    invalid(
        isGiven("ipam") && !rows("ipams").containsKey(text(row, "ipam")),
        "ipam",
        text(row, "ipam") + " not existing");
    if (old != null && !same(old, row, "ipam")) {
      rows("vnets")
          .forEach((name, vnet) ->
              invalid(
                  id.equals(vnet.text("zone")) && hasSubnets(name),
                  "ipam",
                  "can't change ipam if a subnet is already defined in this zone"));
    }
    invalid(
        text(row, "type").equals("vxlan") && row.has("peers") == row.has("fabric"),
        "peers",
        "must have exactly one of peers / fabric defined");
    if (text(row, "type").equals("evpn")) {
      String name = text(row, "controller");
      refuse(!rows("controllers").containsKey(name), "controller " + name + " don't exist");
      refuse(
          !text(rows("controllers").get(name), "type").equals("evpn"),
          name + " is not a evpn controller type");
      others("zones")
          .forEach((other, zone) ->
              refuse(
                  same(zone, row, "vrf-vxlan"),
                  "vrf-vxlan " + text(row, "vrf-vxlan") + " is already declared in " + other));
    }
  }

  private void vnet(@Nullable Doc old, Doc row) {
    String type = zoneType(row);
    String tag = text(row, "tag");
    boolean tunnel = Set.of("vxlan", "evpn").contains(type);
    boolean aware = text(row, "vlanaware").equals("1");
    invalid(
        old != null && !same(old, row, "zone") && hasSubnets(id),
        "zone",
        "can't change zone if subnets exist");
    refuse(type.isEmpty(), "cannot lookup undefined type!");
    invalid(aware && hasSubnets(id), "vlanaware", "vlanaware vnet is not compatible with subnets");
    invalid(
        aware && type.equals("evpn"), "vlan-aware", "vlan-aware option can't be enabled with evpn");
    if (type.equals("simple")) {
      invalid(!tag.isEmpty(), "tag", "vlan tag is not allowed on simple zone");
      return;
    }
    invalid(
        tag.isEmpty() && !type.equals("qinq"),
        "tag",
        tunnel ? "missing vxlan tag" : "missing vlan tag");
    invalid(
        !tunnel && !tag.isEmpty() && Long.parseLong(tag) > 4096,
        "tag",
        "vlan tag max value is 4096");
    others("vnets")
        .forEach((other, vnet) ->
            invalid(
                same(vnet, row, "tag")
                    && (tunnel
                        ? Set.of("vxlan", "evpn").contains(zoneType(vnet))
                        : same(vnet, row, "zone")),
                "tag",
                "tag " + tag + " already exist in vnet " + other));
  }

  private void subnet(Doc row) {
    String cidr = SdnAddresses.cidr(id);
    String vnet = call.need("vnet");
    rows("vnets")
        .keySet()
        .forEach(other ->
            refuse(
                !other.equals(vnet) && rows("vnets/" + other + "/subnets").containsKey(id),
                "sdn subnet object ID '" + id + "' already defined"));
    invalid(
        text(rows("vnets").get(vnet), "vlanaware").equals("1"),
        "vnet",
        "you can't add a subnet on a vlanaware vnet");
    String gateway = cidr.endsWith("/32") ? null : row.text("gateway");
    invalid(
        gateway != null && !SdnAddresses.holds(cidr, gateway),
        "gateway",
        gateway + " is not in subnet " + cidr);
    Object sent = call.values().getOrDefault("dhcp-range", List.of());
    var taken = new TreeMap<BigInteger, BigInteger>();
    for (Object line : sent instanceof List<?> lines ? lines : List.of(sent)) {
      Doc range =
          ApiTable.get()
              .propertyStringOf("POST", SdnObjects.subnets("{vnet}"), "dhcp-range")
              .read(String.valueOf(line));
      for (String end : List.of("start-address", "end-address")) {
        invalid(
            !SdnAddresses.holds(cidr, text(range, end)),
            "dhcp-range",
            end + " " + text(range, end) + " is not in subnet " + cidr);
      }
      BigInteger first = SdnAddresses.number(text(range, "start-address"));
      BigInteger last = SdnAddresses.number(text(range, "end-address"));
      invalid(
          first.compareTo(last) > 0,
          "dhcp-range",
          "start-address "
              + text(range, "start-address")
              + " must be smaller than end-address "
              + text(range, "end-address"));
      var below = taken.floorEntry(last);
      invalid(
          below != null && below.getValue().compareTo(first) >= 0,
          "dhcp-range",
          "dhcp ranges must not overlap");
      taken.put(first, last);
    }
    SdnAddresses.writeSubnet(call.cluster().settings(), id, gateway, failure);
  }

  private void secondEvpn(Doc other, Doc row) {
    if (!same(other, row, "type")) {
      return;
    }
    refuse(
        call.cluster().node(call.entryNode()).isBefore("9.2"),
        "only 1 global evpn controller can be defined");
    boolean apart =
        row.has("nodes")
            && other.has("nodes")
            && Collections.disjoint(Call.list(row.text("nodes")), Call.list(other.text("nodes")));
    refuse(
        !apart && !same(other, row, "asn"),
        "all EVPN controllers on a node must have the same ASN configured");
    String group = Objects.requireNonNullElse(row.text("peer-group-name"), "VTEP");
    refuse(
        group.equals(Objects.requireNonNullElse(other.text("peer-group-name"), "VTEP")),
        "cannot have two controllers with same peer-group-name configured (" + group + ")");
  }

  private void controller(Doc row) {
    for (String field : List.of("route-map-in", "route-map-out")) {
      String map = text(row, field);
      refuse(
          !map.isEmpty()
              && rows("route-maps/entries").values().stream()
                  .noneMatch(entry -> map.equals(entry.text("route-map-id"))),
          "route map " + map + " does not exist!");
    }
    if (text(row, "type").equals("evpn")) {
      others("controllers").values().forEach(other -> secondEvpn(other, row));
      refuse(
          row.has("peers") == row.has("fabric"), "must have exactly one of peers / fabric defined");
    }
  }

  private void fabricNode(Doc row) {
    String name = call.need("fabric_id");
    Doc fabric = rows("fabrics/fabric").get(name);
    refuse(fabric == null, "fabric '" + name + "' does not exist in configuration");
    refuse(
        !same(fabric, row, "protocol"), "node has a different protocol than the referenced fabric");
    if (text(row, "protocol").equals("wireguard")) {
      return;
    }
    for (String field : List.of("role", "asn")) {
      refuse(
          text(row, "protocol").equals("bgp") && !row.has(field), "missing field `" + field + "`");
    }
    refuse(!row.has("ip") && !row.has("ip6"), "node '" + id + "' does not have an IP configured");
    for (String field : List.of("ip", "ip6")) {
      if (row.has(field)) {
        String prefix = text(fabric, field + "_prefix");
        refuse(
            !SdnAddresses.holds(prefix, text(row, field)),
            "node IP "
                + text(row, field)
                + " is outside the IP prefix "
                + prefix
                + " of the fabric");
        others("fabrics/node/" + name)
            .values()
            .forEach(other ->
                refuse(
                    same(other, row, field),
                    "fabric " + name + " contains nodes with duplicated IPs"));
      }
    }
  }

  private boolean isGiven(String name) {
    return !call.get(name, "").isEmpty();
  }

  private String zoneType(Doc vnet) {
    return text(rows("zones").get(text(vnet, "zone")), "type");
  }

  private boolean hasSubnets(String vnet) {
    return !rows("vnets/" + vnet + "/subnets").isEmpty();
  }

  private Map<String, Doc> rows(String section) {
    return call.cluster().settings().rows(SdnApi.SDN + "/" + section);
  }

  private Map<String, Doc> others(String section) {
    var others = new TreeMap<>(rows(section));
    others.remove(id);
    return others;
  }

  private static String text(@Nullable Doc row, String name) {
    return row == null ? "" : Objects.requireNonNullElse(row.text(name), "");
  }

  private static boolean same(@Nullable Doc one, Doc other, String name) {
    return text(one, name).equals(text(other, name));
  }

  private void refuse(boolean wrong, String message) {
    if (wrong) {
      throw ApiError.die(failure + message);
    }
  }

  private void invalid(boolean wrong, String name, String reason) {
    refuse(wrong, "400 Parameter verification failed.\n" + name + ": " + reason);
  }
}
