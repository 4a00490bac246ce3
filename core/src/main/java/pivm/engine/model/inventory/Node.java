package pivm.engine.model.inventory;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.load.Shortage;

/**
 * The observed state of a node.
 *
 * @param memoryTotal the total memory in bytes; null if unknown
 * @param memoryUsed the used memory in bytes, including the ZFS ARC; null if unknown
 * @param arc size of the ZFS ARC in bytes; null if unknown
 * @param arcMinimum minimum size of the ZFS ARC in bytes; null if unknown (only the node itself
 *     knows it)
 * @param cpu utilisation of all cores, 0 to 1; null if unknown
 * @param cores number of logical processors; null if unknown
 * @param uptime the uptime in seconds; 0 if unknown
 * @param bridges names of the bridges available to guests; null if not read
 * @param shortage the resource that the node is currently short of; null if there is none, or it
 *     wasn't read
 * @param processor null if not read
 */
public record Node(
    String name,
    boolean online,
    @Nullable Long memoryTotal,
    @Nullable Long memoryUsed,
    @Nullable Long arc,
    @Nullable Long arcMinimum,
    @Nullable Double cpu,
    @Nullable Integer cores,
    long uptime,
    @Nullable SortedSet<String> bridges,
    @Nullable Shortage shortage,
    @Nullable Processor processor) {
  public Node {
    bridges = bridges == null ? null : Collections.unmodifiableSortedSet(new TreeSet<>(bridges));
  }

  /**
   * Returns how many bytes of the used memory the ZFS ARC would release on demand. If the ARC's
   * current or minimum size is unknown, the result is 0 and the whole ARC counts as used.
   */
  public long reclaimable() {
    return arc == null || arcMinimum == null ? 0 : Math.max(0, arc - arcMinimum);
  }

  public Node withBridges(@Nullable SortedSet<String> read) {
    return copy(arc, arcMinimum, read, shortage, processor);
  }

  /** Adds and removes bridges, given the nodes that have each of them. */
  public Node withBridgesOn(Map<String, List<String>> nodes) {
    if (bridges == null) {
      return this;
    }
    var then = new TreeSet<>(bridges);
    then.removeAll(nodes.keySet());
    nodes.entrySet().stream()
        .filter(one -> one.getValue().contains(name))
        .forEach(one -> then.add(one.getKey()));
    return withBridges(then);
  }

  public Node withMemory(@Nullable Long total, @Nullable Long used) {
    return new Node(
        name,
        online,
        total,
        used,
        arc,
        arcMinimum,
        cpu,
        cores,
        uptime,
        bridges,
        shortage,
        processor);
  }

  public Node withArc(@Nullable Long size, @Nullable Long minimum) {
    return copy(size, minimum, bridges, shortage, processor);
  }

  public Node withShortage(@Nullable Shortage now) {
    return copy(arc, arcMinimum, bridges, now, processor);
  }

  public Node withProcessor(Processor read) {
    return copy(arc, arcMinimum, bridges, shortage, read);
  }

  private Node copy(
      @Nullable Long arc,
      @Nullable Long arcMinimum,
      @Nullable SortedSet<String> bridges,
      @Nullable Shortage shortage,
      @Nullable Processor processor) {
    return new Node(
        name,
        online,
        memoryTotal,
        memoryUsed,
        arc,
        arcMinimum,
        cpu,
        cores,
        uptime,
        bridges,
        shortage,
        processor);
  }
}
