package pivm.engine.kinds.collection;

import java.util.SortedMap;
import java.util.TreeMap;
import pivm.engine.model.inventory.UnreadPart;
import pivm.proxmox.json.Json;

/**
 * The readable part of a collection.
 *
 * @param objects the visible objects as Proxmox returns them, by id
 * @param unread the owners whose objects are unknown, such as a node that is offline
 */
public record FoundObjects(
    SortedMap<String, Json.Obj> objects, SortedMap<String, UnreadPart> unread) {
  /** Returns the objects' normalized fields. */
  public SortedMap<String, SortedMap<String, String>> values(ClusterCollection row) {
    var values = new TreeMap<String, SortedMap<String, String>>();
    objects.forEach((id, object) -> values.put(id, row.values(object)));
    return values;
  }

  /** Returns the reason for each object that PIVM leaves alone, by id. */
  public SortedMap<String, String> unmanaged(ClusterCollection row) {
    var reasons = new TreeMap<String, String>();
    objects.forEach(
        (id, object) -> reasons.compute(id, (_, _) -> row.rules().whyUnmanaged(object)));
    return reasons;
  }
}
