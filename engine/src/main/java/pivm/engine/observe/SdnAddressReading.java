package pivm.engine.observe;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import pivm.engine.model.firewall.Addresses;
import pivm.engine.model.firewall.FirewallState;
import pivm.engine.model.firewall.NumberSet;
import pivm.engine.model.inventory.AccessRights;
import pivm.engine.model.inventory.UnreadPart;
import pivm.proxmox.ApiCall;
import pivm.proxmox.Proxmox;
import pivm.proxmox.config.Subnet;
import pivm.proxmox.json.Json;

/** Derives SDN's IP sets from its running configuration (proxmox-ve-config, src/sdn). */
final class SdnAddressReading {
  private final Proxmox proxmox;
  private final List<UnreadPart> refused = Collections.synchronizedList(new ArrayList<>());
  private final Map<String, List<String>> sets = new HashMap<>();
  private final Map<String, List<Subnet>> leases = new HashMap<>();
  private final Set<String> routed = new HashSet<>();

  SdnAddressReading(Proxmox proxmox) {
    this.proxmox = proxmox;
  }

  /** Proxmox silently leaves out the vnets that the user may not see. */
  FirewallState.Sdn read(AccessRights rights) {
    List<Json.Obj> vnets = running("vnets");
    List<Json.Obj> zones = vnets.isEmpty() ? List.of() : running("zones");
    Set<String> routing =
        zones.stream()
            .filter(zone -> List.of("simple", "evpn").contains(zone.text("type", "")))
            .map(zone -> zone.text("zone", ""))
            .collect(Collectors.toSet());
    List<List<Json.Obj>> subnets =
        ParallelReads.map(vnets, vnet -> running("vnets/" + vnet.text("vnet") + "/subnets"));
    for (int i = 0; i < vnets.size(); i++) {
      vnet(
          vnets.get(i).text("vnet", ""),
          subnets.get(i),
          routing.contains(vnets.get(i).text("zone", "")));
    }
    if (zones.stream().anyMatch(zone -> zone.has("dhcp"))) {
      rows(ApiCall.get("/cluster/sdn/ipams/pve/status")).forEach(this::lease);
    }
    boolean all =
        refused.isEmpty()
            && (rights.hasBelow("/sdn/zones", "SDN.Audit")
                || rights.hasBelow("/sdn/zones", "SDN.Allocate"));
    var zoneOf = new HashMap<String, String>();
    vnets.forEach(vnet -> zoneOf.put(vnet.text("vnet", ""), vnet.text("zone", "")));
    return new FirewallState.Sdn(all ? sets : null, leases, routed, zoneOf);
  }

  private void vnet(String name, List<Json.Obj> subnets, boolean routing) {
    NumberSet all = addresses(subnets, "cidr");
    NumberSet gateways = addresses(subnets, "gateway");
    sets.put(name + "-all", Addresses.texts(all));
    sets.put(name + "-gateway", Addresses.texts(gateways));
    sets.put(name + "-no-gateway", Addresses.texts(all.minus(gateways)));
    sets.put(
        name + "-dhcp",
        subnets.stream()
            .flatMap(one -> one.get("dhcp-range").objects().stream())
            .map(range -> range.text("start-address") + "-" + range.text("end-address"))
            .toList());
    if (routing && !gateways.isEmpty()) {
      routed.add(name);
    }
  }

  private static NumberSet addresses(List<Json.Obj> subnets, String field) {
    return NumberSet.union(
        subnets.stream()
            .flatMap(one -> Stream.ofNullable(one.text(field)))
            .map(Addresses::parse)
            .toList());
  }

  private void lease(Json.Obj row) {
    Subnet address =
        Subnet.parse(row.text("ip", "") + row.text("subnet", "").replaceFirst(".*/", "/"));
    if (address != null && row.has("vmid")) {
      sets.computeIfAbsent("guest-ipam-" + row.text("vmid"), _ -> new ArrayList<>())
          .add(address.address());
      leases
          .computeIfAbsent(row.text("mac", "").toLowerCase(Locale.ROOT), _ -> new ArrayList<>())
          .add(address);
    }
  }

  private List<Json.Obj> running(String list) {
    return rows(ApiCall.get("/cluster/sdn/" + list).with("running", "1"));
  }

  private List<Json.Obj> rows(ApiCall call) {
    return Objects.requireNonNullElse(
        ClusterAnswers.tolerate(proxmox, call, "SDN", refused, Json::objects), List.of());
  }
}
