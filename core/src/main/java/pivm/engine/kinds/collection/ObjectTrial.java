package pivm.engine.kinds.collection;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Where an object doesn't work, found before or after a change that Proxmox saves untried.
 *
 * @param fields the written fields that may be the cause
 * @param nodes the nodes that were asked
 * @param inactive Proxmox's reasons, by node
 * @param unread why nodes couldn't be asked, by node
 */
public record ObjectTrial(
    List<String> fields,
    List<String> nodes,
    SortedMap<String, String> inactive,
    SortedMap<String, String> unread) {
  /** The history looks for these words to tell that a failed step did save its values. */
  public static final String INACTIVE = "it is inactive on ";

  public static final ObjectTrial NONE =
      new ObjectTrial(
          List.of(), List.of(), Collections.emptySortedMap(), Collections.emptySortedMap());

  /** True if it is inactive on every node, or on one where it wasn't known to be so earlier. */
  public boolean failsAfter(ObjectTrial earlier) {
    return !inactive.isEmpty()
        && (inactive.keySet().containsAll(nodes)
            || !earlier.inactive.keySet().containsAll(inactive.keySet()));
  }

  /** Returns the words that follow "but", with what helps; empty if it works everywhere. */
  public String finding() {
    if (!inactive.isEmpty()) {
      return INACTIVE
          + "%s; check its %s and apply the right %s"
              .formatted(
                  places(inactive), String.join(", ", fields), fields.size() == 1 ? "one" : "ones");
    }
    return unread.isEmpty() ? "" : "PIVM couldn't check that it is active on " + places(unread);
  }

  private static String places(SortedMap<String, String> reasons) {
    Map<String, String> nodes = new TreeMap<>();
    reasons.forEach((node, reason) -> nodes.merge(reason, node, (a, b) -> a + ", " + b));
    return nodes.entrySet().stream()
        .map(one -> one.getValue() + " (" + one.getKey() + ")")
        .collect(Collectors.joining(" and on "));
  }
}
