package pivm.engine.kinds.nodeupdate;

import java.util.Collection;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.engine.model.inventory.Cluster;
import pivm.proxmox.ApiCall;
import pivm.proxmox.Proxmox;
import pivm.proxmox.json.Json;
import pivm.proxmox.json.JsonText;

/**
 * Keeps a record for each node that is out of service. The record is stored in the comment of a
 * resource pool. The pool is stored in the cluster, so any PIVM instance can end the maintenance,
 * even one that only has an API token.
 */
record MaintenancePools(Proxmox proxmox) {
  static final String SINCE = "since";
  static final String BY = "by";
  static final String REASON = "reason";

  /** The user's choices, saved so that an interrupted run can be continued. */
  static final String SHUT_DOWN = "shutDown";

  static final String STAY = "stay";

  /** Flag: the node stores Ceph data. */
  static final String OSDS = "osds";

  /** Flag: the last run emptied the node, and no later run has started bringing the node back. */
  static final String EMPTIED = "emptied";

  private static final String HEAD = "PIVM: out of service. Don't edit: ";

  /**
   * Reads all records, by node.
   *
   * @throws PivmException if a record has been edited and can no longer be read
   */
  SortedMap<String, Json.Obj> all() {
    var all = new TreeMap<String, Json.Obj>();
    for (Json.Obj pool : proxmox.call(ApiCall.get("/pools")).objects()) {
      String name = pool.text("poolid", "");
      if (name.startsWith(Cluster.MAINTENANCE_POOL) && !name.contains("/")) {
        all.put(
            name.substring(Cluster.MAINTENANCE_POOL.length()),
            parse(name, pool.text("comment", "")));
      }
    }
    return all;
  }

  private static Json.Obj parse(String pool, String comment) {
    int start = comment.indexOf('{');
    try {
      return JsonText.read(start < 0 ? "{}" : comment.substring(start)).asObject();
    } catch (JsonText.Malformed edited) {
      throw new PivmException(
          ExitCode.FAILED,
          List.of(
              "The comment of the pool " + pool + " was edited and is no longer valid JSON.",
              "Repair it, or delete the pool and move the node's guests back yourself."),
          edited);
    }
  }

  /**
   * Returns a node's record. The node counts as out of service as soon as the record is first
   * written.
   */
  DrainRecord of(String node) {
    return new DrainRecord(
        () -> all().getOrDefault(node, Json.object().build()),
        change -> {
          Json.Obj before = all().get(node);
          Json.Obj after =
              change.apply(before == null ? Json.object() : before.toBuilder()).build();
          if (!after.equals(before)) {
            proxmox.call(
                (before == null ? ApiCall.post("/pools") : ApiCall.put("/pools"))
                    .with("poolid", Cluster.MAINTENANCE_POOL + node)
                    .with("comment", HEAD + JsonText.write(after)));
          }
        });
  }

  /**
   * Removes guests that are returning to their node from the records of any nodes that went out of
   * service later. Those nodes only hosted the guests temporarily, so ending their maintenance must
   * not move or start the guests.
   */
  void reclaim(String node, Collection<Integer> guests) {
    SortedMap<String, Json.Obj> all = all();
    String since = all.getOrDefault(node, Json.object().build()).text(SINCE, "");
    all.forEach((other, form) -> {
      if (form.text(SINCE, "").compareTo(since) > 0) {
        for (String list : List.of(DrainRecord.STOPPED, DrainRecord.AUTOSTART)) {
          SortedSet<Integer> visitors = DrainRecord.vmids(form, list);
          visitors.retainAll(guests);
          of(node).add(list, visitors);
          of(other).remove(list, visitors);
        }
        of(other).remove(DrainRecord.MOVED, guests);
        of(other).remove(DrainRecord.BY_HA, guests);
      }
    });
  }

  /** Puts the node back into service. */
  void remove(String node) {
    if (all().containsKey(node)) {
      proxmox.call(ApiCall.delete("/pools").with("poolid", Cluster.MAINTENANCE_POOL + node));
    }
  }
}
