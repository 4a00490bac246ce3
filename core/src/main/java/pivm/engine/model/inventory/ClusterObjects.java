package pivm.engine.model.inventory;

import java.util.HashMap;
import java.util.Map;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/**
 * The objects of collections, such as SDN zones.
 *
 * @param byKind each object's normalized fields by its id, for the collections that were read
 */
public record ClusterObjects(Map<String, SortedMap<String, SortedMap<String, String>>> byKind) {
  public static final ClusterObjects UNREAD = new ClusterObjects(Map.of());

  public ClusterObjects {
    byKind = Map.copyOf(byKind);
  }

  /** Returns null if the collection wasn't read. */
  public @Nullable SortedMap<String, SortedMap<String, String>> of(String kind) {
    return byKind.get(kind);
  }

  public ClusterObjects with(String kind, SortedMap<String, SortedMap<String, String>> objects) {
    var more = new HashMap<>(byKind);
    more.put(kind, objects);
    return new ClusterObjects(more);
  }
}
