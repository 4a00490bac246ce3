package pivm.engine.observe;

import java.time.Instant;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.Cluster;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.ReplicationJob;
import pivm.engine.model.inventory.UnreadPart;
import pivm.proxmox.ApiCall;
import pivm.proxmox.GuestType;
import pivm.proxmox.Proxmox;
import pivm.proxmox.TaskEntry;
import pivm.proxmox.TaskQuery;
import pivm.proxmox.json.Json;

/** Reads the status of replication jobs from the nodes that run them. */
final class ReplicationReading {

  private ReplicationReading() {}

  /**
   * Adds the status to the replication jobs of the given guests, with one call for each of their
   * nodes. Guests without a job cause no call.
   *
   * @param withSnapshots the guests whose last rollback and replicated volumes are read too
   */
  static Cluster withStatus(
      Proxmox proxmox,
      Inventory inventory,
      Collection<Integer> vmids,
      Collection<Integer> withSnapshots,
      List<UnreadPart> unknown) {
    Cluster cluster = inventory.cluster();
    List<ReplicationJob> jobs = cluster.replication().orElse(List.of());
    if (!cluster.replication().isKnown()) {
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
            .map(job ->
                withSnapshots.contains(job.vmid())
                    ? withRollback(proxmox, job, inventory.guest(job.vmid()), unknown)
                    : job)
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

  /** A rollback removes a job's snapshots, which only the node's task log shows. */
  private static ReplicationJob withRollback(
      Proxmox proxmox,
      ReplicationJob job,
      @Nullable ObservedGuest guest,
      List<UnreadPart> unknown) {
    ReplicationJob.Status status = job.status();
    if (guest == null || status == null || status.lastSync() == null) {
      return job;
    }
    TaskQuery last =
        TaskQuery.ended(guest.node())
            .guest(guest.vmid())
            .type(guest.type() == GuestType.QEMU ? "qmrollback" : "vzrollback")
            .limit(1);
    List<TaskEntry> tasks =
        ClusterAnswers.tolerate(
            "rollbacks of " + guest.subject(), unknown, () -> last.read(proxmox));
    Instant ended = tasks == null || tasks.isEmpty() ? null : tasks.getFirst().endTime();
    return job.withStatus(
        new ReplicationJob.Status(
            status.lastSync(),
            status.failures(),
            status.error(),
            ended == null || !ended.isAfter(status.lastSync()) ? null : ended,
            volumes(proxmox, job, guest, unknown)));
  }

  /** Only a run's log names its volumes (pve-guest-common, src/PVE/Replication.pm). */
  private static @Nullable Set<String> volumes(
      Proxmox proxmox, ReplicationJob job, ObservedGuest guest, List<UnreadPart> unknown) {
    ApiCall log = ApiCall.get("/nodes/" + guest.node() + "/replication/" + job.id() + "/log");
    List<Json.Obj> lines =
        ClusterAnswers.tolerate(
            proxmox, log, "the log of replication job " + job.id(), unknown, Json::objects);
    return Objects.requireNonNullElse(lines, List.<Json.Obj>of()).stream()
        .map(line -> line.text("t", "").split(": volumes => ", 2))
        .filter(parts -> parts.length == 2)
        .map(parts -> Set.copyOf(List.of(parts[1].strip().split(","))))
        .findFirst()
        .orElse(null);
  }
}
