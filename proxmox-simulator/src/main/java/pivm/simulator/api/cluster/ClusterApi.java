package pivm.simulator.api.cluster;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import pivm.simulator.api.call.Call;
import pivm.simulator.api.call.Figures;
import pivm.simulator.api.call.Router;
import pivm.simulator.api.guest.HaApi;
import pivm.simulator.api.storage.StorageApi;
import pivm.simulator.json.Doc;
import pivm.simulator.state.ApiError;
import pivm.simulator.state.Cluster;
import pivm.simulator.state.Node;

/** {@code /cluster}: cluster-wide information. */
public final class ClusterApi {
  private ClusterApi() {}

  public static void register(Router router) {
    router.get("/cluster/resources", ClusterApi::resources);
    router.get("/cluster/status", ClusterApi::status);
    router.get("/cluster/nextid", ClusterApi::nextId);
    OptionsApi.register(router);
    router.get("/cluster/config/nodes", ClusterApi::configNodes);
    router.post("/cluster/config/nodes/{node}", ClusterApi::refuse);
    router.delete("/cluster/config/nodes/{node}", ClusterApi::refuse);
    router.get("/cluster/config/join", ClusterApi::join);
    router.get("/cluster/config/qdevice", ClusterApi::quorumDevice);
    router.get("/cluster/config/totem", ClusterApi::totem);
    CephApi.register(router);
    AcmeApi.register(router);
    HaApi.register(router);
    BackupApi.register(router);
    PoolApi.register(router);
    NotificationApi.register(router);
  }

  private static List<Doc> resources(Call call) {
    var type = call.get("type");
    List<Doc> found = new ArrayList<>();
    if (type == null || type.equals("pool")) {
      pools(call, found);
    }
    if (type == null || type.equals("vm")) {
      guests(call, found);
    }
    if (type == null || type.equals("node")) {
      for (var node : call.cluster().nodes()) {
        boolean audit = call.permissions().may("/nodes/" + node.name(), "Sys.Audit");
        found.add(Figures.node(call.cluster(), node, audit).put("cgroup-mode", 2));
      }
    }
    if (type == null || type.equals("storage")) {
      for (var node : call.cluster().nodes()) {
        storages(call, node, found);
      }
    }
    if (type == null || type.equals("sdn")) {
      zones(call, found);
    }
    return found;
  }

  private static void pools(Call call, List<Doc> found) {
    for (String pool : call.cluster().pools().keySet()) {
      if (call.permissions().may("/pool/" + pool, "Pool.Audit")) {
        found.add(new Doc().put("id", "/pool/" + pool).put("pool", pool).put("type", "pool"));
      }
    }
  }

  private static void guests(Call call, List<Doc> found) {
    var cluster = call.cluster();
    var pools = poolByGuest(cluster);
    boolean all = call.permissions().may("/vms", "VM.Audit") && call.isRoot();
    for (var guest : cluster.guests()) {
      if (all || call.permissions().may("/vms/" + guest.vmid(), "VM.Audit")) {
        String pool = pools.get(guest.vmid());
        boolean seen = pool != null && call.permissions().may("/pool/" + pool, "Pool.Audit");
        found.add(Figures.resource(cluster, guest, seen ? pool : null));
      }
    }
  }

  private static Map<Integer, String> poolByGuest(Cluster cluster) {
    Map<Integer, String> pools = new java.util.HashMap<>();
    cluster.pools().forEach((name, pool) -> pool.guests().forEach(g -> pools.put(g, name)));
    return pools;
  }

  private static void storages(Call call, Node node, List<Doc> found) {
    for (var storage : call.cluster().storages().all()) {
      if (storage.isOn(node.name())
          && !storage.isDisabled()
          && call.permissions()
              .mayAny("/storage/" + storage.id(), "Datastore.Audit", "Datastore.AllocateSpace")) {
        found.add(StorageApi.resource(storage, node));
      }
    }
  }

  private static void zones(Call call, List<Doc> found) {
    if (call.permissions().may("/sdn/zones/localnetwork", "SDN.Audit")) {
      for (var node : call.cluster().nodes()) {
        found.add(
            new Doc()
                .put("type", "network")
                .put("node", node.name())
                .put("id", "network/" + node.name() + "/zone/localnetwork")
                .put("network-type", "zone")
                .put("network", "localnetwork")
                .put("status", "ok"));
      }
    }
  }

  private static List<Doc> status(Call call) {
    var cluster = call.cluster();
    List<Doc> found = new ArrayList<>();
    boolean alone = cluster.nodes().size() == 1;
    if (!alone) {
      found.add(
          new Doc()
              .put("id", "cluster")
              .put("type", "cluster")
              .put("name", cluster.name())
              .put("version", cluster.nodes().size())
              .put("nodes", cluster.nodes().size())
              .put("quorate", cluster.isQuorate() ? 1 : 0));
    }
    for (var node : cluster.nodes()) {
      found.add(
          new Doc()
              .put("id", "node/" + node.name())
              .put("type", "node")
              .put("name", node.name())
              .put("nodeid", alone ? 0 : node.number())
              .put("ip", node.address())
              .put("online", node.isOnline() ? 1 : 0)
              .put("local", node.name().equals(call.entryNode()) ? 1 : 0)
              .put("level", ""));
    }
    return found;
  }

  private static String nextId(Call call) {
    var wanted = call.get("vmid");
    if (wanted != null) {
      if (call.cluster().findGuest(Integer.parseInt(wanted)) != null) {
        boolean older = call.cluster().nodes().stream().anyMatch(node -> node.isBefore("9.3"));
        throw ApiError.parameter(
            "vmid",
            (older ? "VM %s already exists" : "guest ID %s is already in use").formatted(wanted));
      }
      String refusal = call.cluster().vmidRefusal(Integer.parseInt(wanted));
      if (refusal != null) {
        throw ApiError.parameter("vmid", refusal);
      }
      return wanted;
    }
    int id = (int) call.cluster().optionPart("next-id", "lower", 100);
    while (call.cluster().findGuest(id) != null || call.cluster().skipsVmid(id)) {
      id++;
    }
    return Integer.toString(id);
  }

  private static List<Doc> configNodes(Call call) {
    List<Doc> found = new ArrayList<>();
    if (call.cluster().nodes().size() > 1) {
      for (var node : call.cluster().nodes()) {
        found.add(
            new Doc()
                .put("node", node.name())
                .put("name", node.name())
                .put("nodeid", Integer.toString(node.number()))
                .put("quorum_votes", "1")
                .putAll(links(node)));
      }
    }
    return found;
  }

  private static Doc refuse(Call call) {
    throw ApiError.die("the nodes of a simulated cluster are fixed: " + call.node());
  }

  private static Doc totem(Call call) {
    return new Doc()
        .put("cluster_name", call.cluster().name())
        .put("version", "2")
        .put("config_version", Integer.toString(call.cluster().nodes().size()))
        .put("ip_version", "ipv4-6")
        .put("link_mode", "passive")
        .put("secauth", "on")
        .put("token_coefficient", "125")
        .put("interface", Doc.of("0", Doc.of("linknumber", "0")));
  }

  private static Doc join(Call call) {
    if (call.cluster().nodes().size() == 1) {
      throw ApiError.of(424, "node is not in a cluster, no join info available!");
    }
    List<Doc> nodes = new ArrayList<>();
    for (var node : call.cluster().nodes()) {
      nodes.add(
          new Doc()
              .put("name", node.name())
              .put("nodeid", Integer.toString(node.number()))
              .put("quorum_votes", "1")
              .putAll(links(node))
              .put("pve_addr", node.address())
              .put("pve_fp", node.fingerprint()));
    }
    return new Doc()
        .put("nodelist", nodes)
        .put("preferred_node", call.entryNode())
        .put("totem", totem(call))
        .put("config_digest", pivm.simulator.config.Digests.sha1(call.cluster().name()));
  }

  private static Doc quorumDevice(Call call) {
    var device = call.cluster().quorumDevice();
    if (device == Cluster.QuorumDevice.NONE) {
      return new Doc();
    }
    return new Doc()
        .put("Model", "Net")
        .put("Algorithm", "Fifty-Fifty split")
        .put("QNetd host", "10.213.8.4:5403")
        .put("Tie-breaker", "Node with lowest node ID")
        .put("State", device == Cluster.QuorumDevice.CONNECTED ? "Connected" : "Connect failed");
  }

  private static Doc links(Node node) {
    var links = new Doc();
    node.links().forEach((number, address) -> links.put("ring" + number + "_addr", address));
    return links;
  }
}
