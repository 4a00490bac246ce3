package pivm.engine.run.history;

import java.io.UncheckedIOException;
import java.time.Instant;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.Node;
import pivm.engine.store.RecordCodec;
import pivm.engine.store.Store;
import pivm.proxmox.json.Json;

/** Records when nodes were first seen offline. Proxmox doesn't store this. */
public final class NodeOutages {
  private static final String DOCUMENT = "outages";

  /**
   * Records the nodes that are offline now.
   *
   * @return the time since which each node is offline, if it could be recorded
   */
  public static SortedMap<String, Instant> seen(Store store, Inventory inventory, Instant now) {
    try {
      SortedMap<String, Instant> known = read(store.read(DOCUMENT));
      SortedMap<String, Instant> after = after(known, inventory, now);
      if (!after.equals(known)) {
        store.change(
            DOCUMENT, stored -> RecordCodec.COMMON.json(after(read(stored), inventory, now)));
      }
      after.keySet().retainAll(inventory.nodes().keySet());
      return Collections.unmodifiableSortedMap(after);
    } catch (UncheckedIOException unwritable) {
      // The cluster file system is read-only without quorum.
      return Collections.emptySortedMap();
    }
  }

  private static SortedMap<String, Instant> read(Json stored) {
    return RecordCodec.COMMON.map(Instant.class, stored);
  }

  private static SortedMap<String, Instant> after(
      SortedMap<String, Instant> known, Inventory inventory, Instant now) {
    SortedMap<String, Instant> after = new TreeMap<>(known);
    for (Node node : inventory.nodes().values()) {
      if (node.online()) {
        after.remove(node.name());
      } else {
        after.putIfAbsent(node.name(), now);
      }
    }
    return after;
  }

  private NodeOutages() {}
}
