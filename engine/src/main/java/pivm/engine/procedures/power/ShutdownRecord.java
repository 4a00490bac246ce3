package pivm.engine.procedures.power;

import java.util.ArrayList;
import java.util.SortedSet;
import java.util.TreeSet;
import pivm.engine.model.operation.PowerOperation;
import pivm.engine.model.plan.CountedNouns;
import pivm.engine.store.RecordCodec;
import pivm.engine.store.Store;
import pivm.engine.text.SpelledNumbers;
import pivm.proxmox.json.Json;

/**
 * The changes made by a shutdown that haven't been reverted yet. Each change is stored before it is
 * made.
 *
 * @param guests the guests that were running
 * @param nodes the nodes that were online
 * @param disarmed true if PIVM has disarmed HA
 * @param ceph true if the cluster has Ceph
 * @param noout true if PIVM has set Ceph's {@code noout} flag
 */
record ShutdownRecord(
    SortedSet<Integer> guests,
    SortedSet<String> nodes,
    boolean disarmed,
    boolean ceph,
    boolean noout) {
  private static final String DOCUMENT = "power";

  static ShutdownRecord read(Store store) {
    return read(store.read(DOCUMENT));
  }

  private static ShutdownRecord read(Json stored) {
    return RecordCodec.COMMON.read(ShutdownRecord.class, stored.asObject());
  }

  /**
   * Adds a shutdown to the record. The record may still hold an earlier shutdown that was
   * interrupted or never followed by a start.
   */
  static void add(Store store, PowerOperation.BeginShutdown begin) {
    store.change(
        DOCUMENT,
        stored -> {
          ShutdownRecord before = read(stored);
          var guests = new TreeSet<>(begin.guests());
          guests.addAll(before.guests);
          var nodes = new TreeSet<>(begin.nodes());
          nodes.addAll(before.nodes);
          return RecordCodec.COMMON.write(
              new ShutdownRecord(
                  guests,
                  nodes,
                  before.disarmed || begin.disarm(),
                  before.ceph || begin.ceph(),
                  before.noout || begin.noout()));
        });
  }

  /** Stores the changes that are still not reverted after a cluster start. */
  static void keep(Store store, SortedSet<Integer> guests, boolean disarmed, boolean noout) {
    store.change(
        DOCUMENT,
        stored -> {
          ShutdownRecord before = read(stored);
          var left = new ShutdownRecord(guests, before.nodes, disarmed, before.ceph, noout);
          return left.isEmpty() ? Json.object().build() : RecordCodec.COMMON.write(left);
        });
  }

  boolean isEmpty() {
    return guests.isEmpty() && !disarmed && !noout;
  }

  /** Lists the changes for users. */
  String words() {
    var parts = new ArrayList<String>();
    if (!guests.isEmpty()) {
      parts.add(CountedNouns.of(guests.size(), "guest") + " to start");
    }
    if (disarmed) {
      parts.add("HA disarmed");
    }
    if (noout) {
      parts.add("Ceph's noout set");
    }
    return SpelledNumbers.list(parts);
  }
}
