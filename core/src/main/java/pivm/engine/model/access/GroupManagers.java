package pivm.engine.model.access;

import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Whoever has User.Modify on a group can issue its members' tokens, and so act as any of them
 * (pve-access-control, src/PVE/API2/User.pm {@code generate_token}).
 */
final class GroupManagers {
  static final String GROUPS = "/access/groups";
  static final String MANAGES = "User.Modify";

  private final AccessEvaluator evaluator;

  /** By the path of each group that has entries: one member for each profile. */
  private final Map<String, Map<Object, AccessHolder>> members = new HashMap<>();

  private final Map<String, List<AccessHolder>> reached = new HashMap<>();

  GroupManagers(AccessEvaluator evaluator) {
    this.evaluator = evaluator;
    AccessState state = evaluator.state();
    state.entries().stream()
        .map(AccessEntry::path)
        .filter(path -> path.startsWith(GROUPS + "/"))
        .forEach(path -> members.put(path, new LinkedHashMap<>()));
    if (!members.isEmpty()) {
      state.users().keySet().forEach(user -> add(AccessHolder.account(user)));
      state.groups().forEach(group -> add(AccessHolder.group(group)));
    }
  }

  private void add(AccessHolder member) {
    for (String group : evaluator.state().groupsOf(member)) {
      Map<Object, AccessHolder> known = members.get(GROUPS + "/" + group);
      if (known != null) {
        known.putIfAbsent(evaluator.profile(member), member);
      }
    }
  }

  /** Returns the privileges with which a holder manages single groups. */
  List<Administrators.Route> routes(AccessHolder holder) {
    return members.isEmpty()
        ? List.of()
        : evaluator.entryPaths(holder).stream()
            .filter(members::containsKey)
            .sorted()
            .flatMap(path ->
                Stream.ofNullable(
                    new Administrators.Route(path, MANAGES).heldBy(holder, evaluator)))
            .toList();
  }

  /** Returns whom a group's manager can act as, also through the groups that they manage. */
  List<AccessHolder> behind(Administrators.Route route) {
    return reached.computeIfAbsent(route.path(), this::follow);
  }

  private List<AccessHolder> follow(String first) {
    var found = new LinkedHashSet<AccessHolder>();
    var seen = new HashSet<>(Set.of(first));
    var waiting = new ArrayDeque<>(seen);
    while (!waiting.isEmpty()) {
      for (AccessHolder member : members.getOrDefault(waiting.remove(), Map.of()).values()) {
        if (found.add(member)) {
          routes(member).stream()
              .map(Administrators.Route::path)
              .filter(seen::add)
              .forEach(waiting::add);
        }
      }
    }
    return List.copyOf(found);
  }
}
