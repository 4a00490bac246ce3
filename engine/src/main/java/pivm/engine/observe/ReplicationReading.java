package pivm.engine.observe;

import java.time.Instant;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import pivm.engine.model.inventory.Cluster;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.ReplicationJob;
import pivm.engine.model.inventory.UnreadPart;
import pivm.proxmox.ApiCall;
import pivm.proxmox.Proxmox;
import pivm.proxmox.json.Json;

/** Reads the status of replication jobs from the nodes that run them. */
final class ReplicationReading {

  private ReplicationReading() {}

  /**
   * Adds the status to the replication jobs of the given guests, with one call for each of their
   * nodes. Guests without a job cause no call.
   */
  static Cluster withStatus(
      Proxmox proxmox, Inventory inventory, Collection<Integer> vmids, List<UnreadPart> unknown) {
    Cluster cluster = inventory.cluster();
    List<ReplicationJob> jobs = cluster.replication();
    if (jobs == null) {
      return cluster;
    }
    var nodes = new TreeSet<String>();
    for (ReplicationJob job : jobs) {
      ObservedGuest guest = inventory.guest(job.vmid());
      if (guest != null && vmids.contains(job.vmid()) && inventory.online(guest.node())) {
        nodes.add(guest.node());
      }
    }
    if (nodes.isEmpty()) {
      return cluster;
    }
    Map<String, ReplicationJob.Status> read = new HashMap<>();
    ParallelReads.mapSlow(List.copyOf(nodes), node -> onNode(proxmox, node, unknown))
        .forEach(read::putAll);
    return cluster.withReplication(
        jobs.stream()
            .map(job -> job.withStatus(read.getOrDefault(job.id(), job.status())))
            .toList());
  }

  private static Map<String, ReplicationJob.Status> onNode(
      Proxmox proxmox, String node, List<UnreadPart> unknown) {
    List<Json.Obj> rows =
        ClusterAnswers.tolerate(
            proxmox,
            ApiCall.get("/nodes/" + node + "/replication"),
            "replication of " + node,
            unknown,
            Json::objects);
    Map<String, ReplicationJob.Status> read = new HashMap<>();
    for (Json.Obj row : rows == null ? List.<Json.Obj>of() : rows) {
      long synced = row.integer("last_sync", 0);
      read.put(
          row.text("id", ""),
          new ReplicationJob.Status(
              synced > 0 ? Instant.ofEpochSecond(synced) : null,
              (int) row.integer("fail_count", 0),
              row.text("error")));
    }
    return read;
  }
}
