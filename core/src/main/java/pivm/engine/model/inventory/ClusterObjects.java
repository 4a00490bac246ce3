package pivm.engine.model.inventory;

import java.util.HashMap;
import java.util.Map;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.firewall.FirewallState;

/**
 * The objects of collections, such as SDN zones.
 *
 * @param byKind each object's normalized fields by its id, for the collections that were read
 * @param firewall null if it wasn't read
 */
public record ClusterObjects(
    Map<String, SortedMap<String, SortedMap<String, String>>> byKind,
    @Nullable FirewallState firewall,
    AddressFacts addresses) {
  public static final ClusterObjects UNREAD =
      new ClusterObjects(Map.of(), null, AddressFacts.UNREAD);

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
    return new ClusterObjects(more, firewall, addresses);
  }

  ClusterObjects withFirewall(@Nullable FirewallState read) {
    return new ClusterObjects(byKind, read, addresses);
  }

  public ClusterObjects withAddresses(AddressFacts read) {
    return new ClusterObjects(byKind, firewall, read);
  }
}
