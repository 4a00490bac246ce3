package pivm.simulator.api.guest;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import pivm.simulator.api.call.Call;
import pivm.simulator.json.Doc;
import pivm.simulator.state.Cluster;
import pivm.simulator.state.Guest;
import pivm.simulator.state.HaResource;
import pivm.simulator.state.Node;

/**
 * Chooses the node for an HA resource, based first on the HA rules and then on the number of guests
 * running on each node.
 *
 * @param moved resources that count towards their node's load even if they are to be stopped
 */
record HaChoice(Cluster cluster, Set<String> moved) {
  /** Returns null if the rules exclude every node. */
  @Nullable String node(String sid, List<String> tried) {
    Set<String> group = group(sid);
    List<String> nodes = new ArrayList<>();
    cluster.nodes().stream()
        .filter(node -> node.isOnline() && !node.inMaintenance())
        .map(Node::name)
        .forEach(nodes::add);
    for (Doc rule : rules("node-affinity", null)) {
      if (!Collections.disjoint(members(rule), group)) {
        nodes.removeIf(node -> "1".equals(rule.text("strict")) && priority(rule, node) < 0);
        int best = nodes.stream().mapToInt(node -> priority(rule, node)).max().orElse(0);
        nodes.removeIf(node -> priority(rule, node) < best);
      }
    }
    nodes.removeAll(tried);
    for (Doc rule : rules("resource-affinity", "negative")) {
      if (!Collections.disjoint(members(rule), group)) {
        for (String other : members(rule)) {
          Set<String> avoided = members(rule).contains(sid) ? group(other) : Set.of(other);
          nodes.removeIf(node -> !group.contains(other) && count(avoided, node) > 0);
        }
      }
    }
    return nodes.stream()
        .min(
            Comparator.comparingLong((String node) -> -count(group, node))
                .thenComparingLong(this::load)
                .thenComparing(node -> node))
        .orElse(null);
  }

  private Set<String> group(String sid) {
    Set<String> group = new HashSet<>(Set.of(sid));
    for (int size = 0; size != group.size(); ) {
      size = group.size();
      for (Doc rule : rules("resource-affinity", "positive")) {
        if (!Collections.disjoint(members(rule), group)) {
          group.addAll(members(rule));
        }
      }
    }
    return group;
  }

  private List<Doc> rules(String type, @Nullable String affinity) {
    return cluster.haRules().values().stream()
        .filter(rule -> type.equals(rule.text("type")) && rule.text("disable") == null)
        .filter(rule -> affinity == null || affinity.equals(rule.text("affinity")))
        .toList();
  }

  private static List<String> members(Doc rule) {
    return Call.list(rule.text("resources"));
  }

  private static int priority(Doc rule, String node) {
    for (String entry : Call.list(rule.text("nodes"))) {
      String[] parts = entry.split(":", 2);
      if (parts[0].equals(node)) {
        return parts.length == 1 ? 0 : Integer.parseInt(parts[1]);
      }
    }
    return -1;
  }

  private long count(Set<String> sids, String node) {
    return sids.stream()
        .map(sid -> HaApi.guestOf(cluster, sid))
        .filter(guest -> guest != null && guest.node().equals(node) && isActive(guest))
        .count();
  }

  private long load(String node) {
    return cluster.guests().stream()
        .filter(one -> one.node().equals(node) && isActive(one))
        .count();
  }

  private boolean isActive(Guest guest) {
    HaResource resource = cluster.haOf(guest);
    return guest.isRunning()
        || (resource != null
            && (resource.requestedState().equals("started") || moved.contains(resource.sid())));
  }
}
