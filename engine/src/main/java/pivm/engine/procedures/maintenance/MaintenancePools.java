package pivm.engine.procedures.maintenance;

import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.Collection;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.engine.model.inventory.Cluster;
import pivm.engine.procedures.maintenance.DrainRecord.GuestList;
import pivm.engine.store.RecordCodec;
import pivm.engine.store.RecordCodec.Adapter;
import pivm.proxmox.ApiCall;
import pivm.proxmox.PoolList;
import pivm.proxmox.Proxmox;
import pivm.proxmox.json.Json;
import pivm.proxmox.json.JsonText;

/**
 * Keeps a record for each node that is out of service. The record is stored in the comment of a
 * resource pool. The pool is stored in the cluster, so any PIVM instance can end the maintenance,
 * even one that only has an API token.
 */
record MaintenancePools(Proxmox proxmox) {
  private static final String HEAD = "PIVM: out of service. Don't edit: ";

  /** Skips times and VMIDs that someone has made invalid by editing the comment. */
  private static final RecordCodec CODEC =
      RecordCodec.COMMON
          .withFlat(DrainRecord.class)
          .with(
              Adapter.TEXT_OR_EMPTY,
              Adapter.text(Instant.class, MaintenancePools::instant),
              new Adapter<>(Integer.class, vmid -> Json.of(vmid), MaintenancePools::vmid));

  /** The record of a node whose details are unknown. */
  static final MaintenanceRecord BLANK = CODEC.read(MaintenanceRecord.class, Json.object().build());

  /**
   * Reads all records, by node.
   *
   * @throws PivmException if a record has been edited and can no longer be read
   */
  SortedMap<String, MaintenanceRecord> all() {
    var all = new TreeMap<String, MaintenanceRecord>();
    comments().forEach((node, comment) -> all.put(node, comment.record()));
    return all;
  }

  /** A pool's comment. Its JSON may have members that only a later version knows. */
  private record Comment(Json.Obj json, MaintenanceRecord record) {}

  private SortedMap<String, Comment> comments() {
    var all = new TreeMap<String, Comment>();
    PoolList.read(proxmox)
        .comments()
        .forEach((name, comment) -> {
          if (name.startsWith(Cluster.MAINTENANCE_POOL) && !name.contains("/")) {
            all.put(name.substring(Cluster.MAINTENANCE_POOL.length()), parse(name, comment));
          }
        });
    return all;
  }

  private static Comment parse(String pool, String comment) {
    int start = comment.indexOf('{');
    try {
      Json.Obj json = JsonText.read(start < 0 ? "{}" : comment.substring(start)).asObject();
      return new Comment(json, CODEC.read(MaintenanceRecord.class, json));
    } catch (JsonText.Malformed | IllegalArgumentException edited) {
      throw new PivmException(
          ExitCode.FAILED,
          edited,
          "The comment of the pool " + pool + " was edited, and PIVM can no longer read it.",
          "Repair it, or delete the pool and move the node's guests back yourself.");
    }
  }

  private static @Nullable Instant instant(String text) {
    try {
      return Instant.parse(text);
    } catch (DateTimeParseException edited) {
      return null;
    }
  }

  private static @Nullable Integer vmid(Json json) {
    String text = json.asText();
    return text != null && text.matches("\\d{1,9}") ? Integer.valueOf(text) : null;
  }

  /**
   * Changes a node's record. The node counts as out of service as soon as the record is first
   * written.
   */
  void change(String node, UnaryOperator<MaintenanceRecord> change) {
    Comment before = comments().get(node);
    MaintenanceRecord after = change.apply(before == null ? BLANK : before.record());
    if (before == null || !after.equals(before.record())) {
      Json.Obj json = before == null ? CODEC.write(after) : CODEC.writeInto(before.json(), after);
      proxmox.call(
          (before == null ? ApiCall.post("/pools") : ApiCall.put("/pools"))
              .with("poolid", Cluster.MAINTENANCE_POOL + node)
              .with("comment", HEAD + JsonText.write(json)));
    }
  }

  DrainLog drainLog(String node) {
    return new DrainLog(
        () -> all().getOrDefault(node, BLANK).drain(),
        change -> change(node, record -> record.withDrain(change.apply(record.drain()))));
  }

  /**
   * Removes guests that are returning to their node from the records of any nodes that went out of
   * service later. Those nodes only hosted the guests temporarily, so ending their maintenance must
   * not move or start the guests.
   */
  void reclaim(String node, Collection<Integer> guests) {
    SortedMap<String, MaintenanceRecord> all = all();
    MaintenanceRecord own = all.getOrDefault(node, BLANK);
    all.forEach((other, record) -> {
      if (record.isAfter(own)) {
        for (GuestList list : List.of(GuestList.STOPPED, GuestList.AUTOSTART)) {
          var visitors = new TreeSet<>(record.drain().guests(list));
          visitors.retainAll(guests);
          drainLog(node).add(list, visitors);
          drainLog(other).remove(list, visitors);
        }
        drainLog(other).remove(GuestList.MOVED, guests);
        drainLog(other).remove(GuestList.MOVED_BY_HA, guests);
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
