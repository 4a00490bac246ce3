package pivm.engine.observe;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Collectors;
import pivm.engine.model.firewall.FirewallState;
import pivm.engine.model.inventory.Inventory;
import pivm.proxmox.ApiCall;
import pivm.proxmox.Proxmox;
import pivm.proxmox.config.Subnet;
import pivm.proxmox.json.Json;

/** Reads the addresses of the nodes, and their corosync links. */
record NodeAddressReading(Proxmox proxmox, Inventory inventory) {
  private static final int LINKS = 8;

  /** Leaves out the nodes whose address can't be read. */
  Map<String, FirewallState.NodeAddresses> read() {
    List<Json.Obj> members =
        get("/cluster/status").objects().stream()
            .filter(row -> Subnet.address(row.text("ip", "")) != null)
            .toList();
    boolean cluster = members.size() > 1;
    List<Json.Obj> corosync = cluster ? get("/cluster/config/nodes").objects() : List.of();
    boolean multicast =
        cluster && "udp".equals(get("/cluster/config/totem").asObject().text("transport"));
    return ParallelReads.mapSlow(
            members,
            row -> {
              String name = row.text("name", "");
              return Map.entry(
                  name,
                  new FirewallState.NodeAddresses(
                      row.text("ip", ""),
                      inventory.online(name) ? interfaces(name) : List.of(),
                      links(corosync, name),
                      multicast));
            })
        .stream()
        .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue));
  }

  private static Map<Integer, String> links(List<Json.Obj> corosync, String node) {
    var links = new TreeMap<Integer, String>();
    for (Json.Obj row : corosync) {
      for (int link = 0;
          link < LINKS && node.equals(row.text("name", row.text("node", "")));
          link++) {
        String address = row.text("ring" + link + "_addr");
        if (address != null) {
          links.put(link, address);
        }
      }
    }
    return links;
  }

  private List<FirewallState.Interface> interfaces(String node) {
    List<FirewallState.Interface> all = new ArrayList<>();
    for (Json.Obj row : get("/nodes/" + node + "/network").objects()) {
      for (String family : List.of("", "6")) {
        Subnet address = Subnet.parse(row.text("cidr" + family, ""));
        if (address != null) {
          all.add(
              new FirewallState.Interface(
                  row.text("iface", ""), address, row.has("gateway" + family)));
        }
      }
    }
    all.sort(Comparator.comparing(FirewallState.Interface::name));
    return all;
  }

  private Json get(String path) {
    return Objects.requireNonNullElse(
        ClusterAnswers.tolerate(path, new ArrayList<>(), () -> proxmox.call(ApiCall.get(path))),
        Json.Null.NULL);
  }
}
