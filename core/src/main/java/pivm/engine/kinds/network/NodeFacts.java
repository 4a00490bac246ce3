package pivm.engine.kinds.network;

import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import pivm.engine.model.inventory.UnreadPart;

/**
 * Additional facts about a node that are needed to check a network change.
 *
 * @param needed addresses that must be kept, each with the reason, such as {@code PIVM connects to
 *     it}
 * @param links addresses used by corosync
 * @param guests the node's guests that are connected to each bridge: {@code vm 101 web}
 * @param tagged the guests that use a VLAN tag, by bridge
 * @param unseen guests whose network devices can't be read
 * @param unread the addresses that may be missing from {@code needed} and {@code links}
 */
public record NodeFacts(
    SortedMap<String, String> needed,
    SortedSet<String> links,
    SortedMap<String, List<String>> guests,
    SortedMap<String, List<String>> tagged,
    List<String> unseen,
    List<UnreadPart> unread) {
  public NodeFacts {
    needed = Collections.unmodifiableSortedMap(new TreeMap<>(needed));
    links = Collections.unmodifiableSortedSet(new TreeSet<>(links));
    guests = Collections.unmodifiableSortedMap(new TreeMap<>(guests));
    tagged = Collections.unmodifiableSortedMap(new TreeMap<>(tagged));
    unseen = List.copyOf(unseen);
  }

  /** Returns an empty record, for a node about which nothing else is known. */
  static NodeFacts none() {
    return new NodeFacts(
        new TreeMap<>(), new TreeSet<>(), new TreeMap<>(), new TreeMap<>(), List.of(), List.of());
  }
}
