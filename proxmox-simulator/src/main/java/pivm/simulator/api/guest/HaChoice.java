package pivm.simulator.api.guest;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.ToLongFunction;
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
    return node(sid, tried, this::load);
  }

  /**
   * @param load decides among the nodes that the rules allow
   */
  @Nullable String node(String sid, List<String> tried, ToLongFunction<String> load) {
    Set<String> group = group(sid);
    List<String> nodes = new ArrayList<>();
    cluster.nodes().stream()
        .filter(node -> node.isOnline() && !node.inMaintenance())
        .map(Node::name)
        .forEach(nodes::add);
    for (Doc rule : rules("node-affinity", null)) {
      if (applies(rule, group)) {
        nodes.removeIf(node -> "1".equals(rule.text("strict")) && priority(rule, node) < 0);
        int best = nodes.stream().mapToInt(node -> priority(rule, node)).max().orElse(0);
        nodes.removeIf(node -> priority(rule, node) < best);
      }
    }
    nodes.removeAll(tried);
    for (Doc rule : rules("resource-affinity", "negative")) {
      if (applies(rule, group)) {
        for (String other : members(rule)) {
          Set<String> avoided = members(rule).contains(sid) ? group(other) : Set.of(other);
          nodes.removeIf(node -> !group.contains(other) && count(avoided, node) > 0);
        }
      }
    }
    Set<String> partners = Set.copyOf(partners(sid));
    return nodes.stream()
        .min(
            Comparator.comparingLong((String node) -> -count(partners, node))
                .thenComparingLong(load)
                .thenComparing(node -> node))
        .orElse(null);
  }

  /** Returns the other resources that a positive rule keeps with this one. */
  List<String> partners(String sid) {
    return group(sid).stream()
        .filter(other -> !other.equals(sid) && isManaged(other))
        .sorted()
        .toList();
  }

  /** Returns the resources on a node that a negative rule keeps apart from this one. */
  List<String> rivals(String sid, String node) {
    Set<String> group = group(sid);
    return rules("resource-affinity", "negative").stream()
        .filter(rule -> applies(rule, group))
        .map(HaChoice::members)
        .flatMap(List::stream)
        .filter(other -> !group.contains(other) && isManaged(other))
        .filter(other -> {
          var guest = HaApi.guestOf(cluster, other);
          return guest != null && guest.node().equals(node);
        })
        .distinct()
        .toList();
  }

  /** True if a node rule makes HA move a running resource away from this node. */
  boolean leaves(HaResource resource, String node) {
    String best = node(resource.sid(), List.of());
    Set<String> group = group(resource.sid());
    boolean failback = !"0".equals(resource.options().get("failback"));
    return best != null
        && rules("node-affinity", null).stream()
            .filter(rule -> applies(rule, group))
            .anyMatch(rule ->
                ("1".equals(rule.text("strict")) && priority(rule, node) < 0)
                    || (failback && priority(rule, node) < priority(rule, best)));
  }

  /** Returns the members of all rules that name one of these resources or their partners. */
  Set<String> related(List<String> sids) {
    var groups = new HashSet<String>();
    sids.forEach(sid -> groups.addAll(group(sid)));
    var related = new TreeSet<String>();
    cluster.haRules().values().stream()
        .map(HaChoice::members)
        .filter(members -> !Collections.disjoint(groups, members))
        .forEach(related::addAll);
    return related;
  }

  /** True if the rules between resources move this one. They move one resource at a time. */
  boolean isDrivenTo(String sid, String node, String target) {
    Set<String> partners = Set.copyOf(partners(sid));
    return !node.equals(target)
        && (count(Set.copyOf(rivals(sid, node)), node) > 0
            || count(partners, target) > count(partners, node))
        && related(List.of(sid)).stream()
            .map(cluster.haResources()::get)
            .noneMatch(other -> other != null && other.crmState().equals("migrate"));
  }

  /** HA ignores the rules that conflict. */
  private boolean applies(Doc rule, Set<String> group) {
    return !Collections.disjoint(members(rule), group)
        && new HaRuleCheck(cluster.haRules().values(), cluster.nodes().size())
            .errors(rule)
            .isEmpty();
  }

  private boolean isManaged(String sid) {
    var resource = cluster.haResources().get(sid);
    return resource != null && !resource.requestedState().equals("ignored");
  }

  private Set<String> group(String sid) {
    Set<String> group = new HashSet<>(Set.of(sid));
    for (int size = 0; size != group.size(); ) {
      size = group.size();
      for (Doc rule : rules("resource-affinity", "positive")) {
        if (applies(rule, group)) {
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
    if ("negative".equals(rule.text("affinity"))) {
      return Call.list(rule.text("nodes")).contains(node) ? -1 : 0;
    }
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
