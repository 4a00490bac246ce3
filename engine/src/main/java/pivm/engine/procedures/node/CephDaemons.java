package pivm.engine.procedures.node;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import pivm.proxmox.ApiCall;
import pivm.proxmox.Proxmox;
import pivm.proxmox.ProxmoxException;
import pivm.proxmox.json.Json;

/** Reads the Ceph daemons of a node, and asks Ceph if they may stop. */
public record CephDaemons(Proxmox proxmox, String node) {

  /** The node's OSDs, each with {@code id} and {@code status}; empty without Ceph. */
  public List<Json.Obj> osds() {
    return osds(node);
  }

  /**
   * Returns the OSDs of the given host. The query is sent to this record's node, which may be a
   * different one.
   */
  public List<Json.Obj> osds(String host) {
    List<Json.Obj> found = new ArrayList<>();
    try {
      collect(get("osd").asObject().get("root").asObject(), found);
      Set<Long> own = runningOn(host, found);
      found.removeIf(osd -> !host.equals(osd.text("host")) && !own.contains(osd.integer("id", -1)));
    } catch (ProxmoxException refused) {
      if (!CephHealth.isAbsent(refused)) {
        throw refused;
      }
    }
    return found;
  }

  /** Walks the CRUSH tree (pve-manager, PVE/API2/Ceph/OSD.pm {@code index}). */
  private static void collect(Json.Obj bucket, List<Json.Obj> found) {
    if ("osd".equals(bucket.text("type"))) {
      found.add(bucket);
    }
    bucket.get("children").objects().forEach(child -> collect(child, found));
  }

  /**
   * Returns the IDs of the OSDs whose daemons run on a host. In the tree, {@code host} is the name
   * of a CRUSH bucket, which may be {@code pve1-ssd}; only the metadata names the machine
   * (pve-manager, PVE/API2/Cluster/Ceph.pm {@code metadata}).
   */
  private Set<Long> runningOn(String host, List<Json.Obj> all) {
    if (all.isEmpty()) {
      return Set.of();
    }
    Json metadata;
    try {
      metadata = proxmox.call(ApiCall.get("/cluster/ceph/metadata"));
    } catch (ProxmoxException refused) {
      // The node that PIVM is connected to answers this call, and it may have no Ceph.
      if (CephHealth.isAbsent(refused)) {
        return Set.of();
      }
      throw refused;
    }
    return metadata.asObject().get("osd").objects().stream()
        .filter(osd -> host.equals(osd.text("hostname", "").split("\\.", 2)[0]))
        .map(osd -> osd.integer("id", -1))
        .collect(Collectors.toSet());
  }

  /**
   * Runs Ceph's {@code ok-to-stop} check for each daemon. Proxmox checks one daemon at a time
   * (pve-manager, PVE/API2/Ceph.pm {@code cmd_safety}), which is enough as long as the replicas are
   * on different hosts, as they are by default.
   *
   * @param status Ceph's status
   * @return Ceph's objections
   */
  List<String> stopObstacles(Json.Obj status) {
    List<String> obstacles = new ArrayList<>();
    for (Json.Obj osd : osds()) {
      ask("osd", Long.toString(osd.integer("id", 0)), obstacles);
    }
    if (status.list("quorum_names").contains(Json.of(node))) {
      ask("mon", node, obstacles);
    }
    for (Json.Obj mds : get("mds").objects()) {
      if (node.equals(mds.text("host")) && mds.text("state", "").startsWith("up:")) {
        ask("mds", mds.text("name", node), obstacles);
      }
    }
    return obstacles;
  }

  private void ask(String service, String id, List<String> obstacles) {
    Json.Obj answer =
        proxmox
            .call(
                ApiCall.get(path("cmd-safety"))
                    .with("service", service)
                    .with("id", id)
                    .with("action", "stop"))
            .asObject();
    if (!answer.flag("safe")) {
      obstacles.add(
          service + "." + id + " (" + answer.text("status", "no reason given").strip() + ")");
    }
  }

  private Json get(String name) {
    return proxmox.call(ApiCall.get(path(name)));
  }

  private String path(String name) {
    return "/nodes/" + node + "/ceph/" + name;
  }
}
