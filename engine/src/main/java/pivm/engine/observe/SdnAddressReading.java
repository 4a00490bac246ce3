package pivm.engine.observe;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import pivm.engine.model.firewall.FirewallState;
import pivm.engine.model.firewall.SdnLayout;
import pivm.engine.model.inventory.AccessRights;
import pivm.engine.model.inventory.UnreadPart;
import pivm.proxmox.ApiCall;
import pivm.proxmox.Proxmox;
import pivm.proxmox.config.Subnet;
import pivm.proxmox.json.Json;

/** Reads SDN's running configuration, and the addresses that it hands out. */
final class SdnAddressReading {
  private final Proxmox proxmox;
  private final List<UnreadPart> refused = Collections.synchronizedList(new ArrayList<>());
  private final Map<String, List<String>> sets = new HashMap<>();
  private final Map<String, List<Subnet>> leases = new HashMap<>();

  SdnAddressReading(Proxmox proxmox) {
    this.proxmox = proxmox;
  }

  /** Proxmox silently leaves out the vnets that the user may not see. */
  FirewallState.Sdn read(AccessRights rights) {
    List<Json.Obj> vnets = running("vnets");
    List<Json.Obj> zones = vnets.isEmpty() ? List.of() : running("zones");

    List<List<Json.Obj>> subnets =
        ParallelReads.map(vnets, vnet -> running("vnets/" + vnet.text("vnet") + "/subnets"));
    var byId = new HashMap<String, Map<String, String>>();
    for (int i = 0; i < vnets.size(); i++) {
      byId.putAll(fields(subnets.get(i), vnets.get(i).text("vnet") + "/", "cidr"));
    }
    if (zones.stream().anyMatch(zone -> zone.has("dhcp"))) {
      rows(ApiCall.get("/cluster/sdn/ipams/pve/status")).forEach(this::lease);
    }
    boolean all =
        refused.isEmpty()
            && (rights.hasBelow("/sdn/zones", "SDN.Audit")
                || rights.hasBelow("/sdn/zones", "SDN.Allocate"));
    return new FirewallState.Sdn(all ? sets : null, leases, Set.of(), SdnLayout.NONE)
        .with(new SdnLayout(fields(zones, "", "zone"), fields(vnets, "", "vnet"), byId));
  }

  private static Map<String, Map<String, String>> fields(
      List<Json.Obj> rows, String prefix, String key) {
    var all = new HashMap<String, Map<String, String>>();
    rows.forEach(row ->
        all.put(
            prefix + row.text(key),
            SdnLayout.FIELDS.stream()
                .filter(row::has)
                .collect(Collectors.toMap(name -> name, name -> text(row, name)))));
    return all;
  }

  private static String text(Json.Obj row, String field) {
    return field.equals("dhcp-range")
        ? row.get(field).objects().stream()
            .map(one ->
                "start-address="
                    + one.text("start-address")
                    + ",end-address="
                    + one.text("end-address"))
            .collect(Collectors.joining(" "))
        : row.text(field, "");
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
