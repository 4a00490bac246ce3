package pivm.simulator.api.sdn;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import pivm.simulator.api.call.Call;
import pivm.simulator.api.call.Pace;
import pivm.simulator.api.call.Router;
import pivm.simulator.config.Kind;
import pivm.simulator.json.Doc;
import pivm.simulator.settings.Pending;
import pivm.simulator.state.ApiError;
import pivm.simulator.state.Cluster;
import pivm.simulator.state.Guest;
import pivm.simulator.state.Node;

/** The applied zones and vnets, as each node has them. */
public final class NodeVnets {
  private static final String OUTDATED = "nodes with an outdated SDN";

  private NodeVnets() {}

  static void register(Router router) {
    router.get("/nodes/{node}/sdn/zones", NodeVnets::zones);
    router.get("/nodes/{node}/sdn/zones/{zone}/bridges", NodeVnets::bridges);
    router.get("/nodes/{node}/sdn/zones/{zone}/content", c -> content(c, c.need("zone")));
  }

  /** A reload also activates the node's pending interface changes. */
  static void reload(Cluster cluster, Node node, boolean withFrr) {
    cluster.settings().table(OUTDATED).put(node.name(), new Doc());
    if (node.isOnline()) {
      cluster
          .tasks()
          .start(
              node.name(),
              "srvreload",
              "networking",
              "root@pam",
              task -> {
                node.network().commit();
                Pending.running(cluster.settings(), "vnets")
                    .keySet()
                    .forEach(id -> {
                      Doc zone = zone(cluster, node.name(), id);
                      String bridge = zone == null ? null : zone.text("bridge");
                      if (bridge != null && !node.interfaces().containsKey(bridge)) {
                        task.log(
                            "zone %s : vnet %s : can't find bridge %s"
                                .formatted(zoneName(cluster, id), id, bridge));
                      }
                    });
                task.after(
                    Pace.LINK,
                    _ -> {
                      generated(cluster, node);
                      node.reloadNetwork();
                      if (withFrr) {
                        node.network().frr().regenerate(task::log);
                      }
                    });
              });
    }
  }

  /** Notes that a node has written its interfaces for the applied configuration. */
  public static void generated(Cluster cluster, Node node) {
    cluster.settings().table(OUTDATED).remove(node.name());
  }

  /** Returns the zone of a vnet; null if the node has no such vnet. */
  public static @Nullable Doc zone(Cluster cluster, String node, String vnet) {
    Doc zone = Pending.running(cluster.settings(), "zones").get(zoneName(cluster, vnet));
    return zone != null && isOn(zone, node) ? zone : null;
  }

  /** Returns the zone under which a bridge has its permissions. */
  public static String zoneName(Cluster cluster, String bridge) {
    Doc vnet = Pending.running(cluster.settings(), "vnets").get(bridge);
    return vnet == null ? "localnetwork" : String.valueOf(vnet.text("zone"));
  }

  /** Returns the vnets that the caller sees among a node's interfaces. */
  public static List<Doc> interfaces(Call call) {
    List<Doc> found = new ArrayList<>();
    Pending.running(call.cluster().settings(), "vnets")
        .forEach((id, vnet) -> {
          Doc zone = zone(call.cluster(), call.node(), id);
          String path = "/sdn/zones/" + vnet.text("zone") + "/" + id;
          if (zone != null
              && (call.permissions().may(path, "SDN.Audit")
                  || call.permissions().may(path, "SDN.Use"))) {
            found.add(
                Doc.of("iface", id)
                    .put("type", "vnet")
                    .put("active", "1")
                    .put("ipam", zone.has("ipam") ? 1 : 0)
                    .put("vlanaware", "1".equals(vnet.text("vlanaware")) ? 1 : 0)
                    .put("comments", vnet.get("alias")));
          }
        });
    return found;
  }

  private static boolean isOn(Doc zone, String node) {
    return !zone.has("nodes") || Call.list(zone.text("nodes")).contains(node);
  }

  private static String status(Call call, boolean broken) {
    return call.cluster().settings().rows(OUTDATED).containsKey(call.node())
        ? "pending"
        : broken ? "error" : "available";
  }

  private static List<Doc> zones(Call call) {
    List<Doc> found = new ArrayList<>();
    Pending.running(call.cluster().settings(), "zones")
        .forEach((id, zone) -> {
          if (isOn(zone, call.node())) {
            found.add(
                Doc.of("zone", id)
                    .put(
                        "status",
                        status(
                            call,
                            content(call, id).stream().anyMatch(one -> one.has("statusmsg")))));
          }
        });
    return found;
  }

  private static List<Doc> content(Call call, String name) {
    Set<String> interfaces = call.cluster().node(call.node()).interfaces().keySet();
    List<Doc> found = new ArrayList<>();
    Pending.running(call.cluster().settings(), "vnets")
        .forEach((id, vnet) -> {
          Doc zone = name.equals(vnet.text("zone")) ? zone(call.cluster(), call.node(), id) : null;
          if (zone != null) {
            String bridge = zone.text("bridge");
            boolean broken = bridge != null && !interfaces.contains(bridge);
            found.add(
                Doc.of("vnet", id)
                    .put("status", status(call, broken))
                    .putIfPresent("statusmsg", broken ? "missing " + bridge : null));
          }
        });
    return found;
  }

  /** Lists only the guests' ports. */
  private static List<Doc> bridges(Call call) {
    String zone = call.need("zone");
    var ports = new TreeMap<String, List<Doc>>();
    if (zone.equals("localnetwork")) {
      call.cluster()
          .node(call.node())
          .interfaces()
          .forEach((name, one) -> {
            if ("bridge".equals(one.text("type"))) {
              ports.put(name, new ArrayList<>());
            }
          });
    } else if (Pending.running(call.cluster().settings(), "zones").containsKey(zone)) {
      content(call, zone)
          .forEach(one -> ports.put(String.valueOf(one.text("vnet")), new ArrayList<>()));
    } else {
      throw ApiError.parameter("zone", "zone does not exist");
    }
    for (Guest guest : call.cluster().guests()) {
      if (guest.isRunning() && guest.node().equals(call.node())) {
        guest
            .config()
            .values()
            .forEach((key, card) -> {
              List<Doc> own =
                  key.startsWith("net")
                      ? ports.get(card.replaceFirst(".*bridge=([^,]*).*", "$1"))
                      : null;
              if (own != null) {
                own.add(port(guest, key));
              }
            });
      }
    }
    return ports.entrySet().stream()
        .map(one -> Doc.of("name", one.getKey()).put("ports", one.getValue()))
        .toList();
  }

  private static Doc port(Guest guest, String card) {
    String name =
        guest.hasFirewallBridge(card)
            ? "fwpr" + guest.vmid() + "p"
            : (guest.kind() == Kind.QEMU ? "tap" : "veth") + guest.vmid() + "i";
    return Doc.of("name", name + card.substring(3))
        .put("vmid", Integer.toString(guest.vmid()))
        .put("index", card);
  }
}
