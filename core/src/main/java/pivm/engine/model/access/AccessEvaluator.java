package pivm.engine.model.access;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import pivm.engine.model.inventory.AccessRights;

/**
 * Evaluates permissions as Proxmox does (pve-access-control, src/PVE/AccessControl.pm {@code
 * roles}, src/PVE/RPCEnvironment.pm {@code permissions}). Like Proxmox, it ignores whether an
 * account can log in. The time for one answer doesn't depend on the cluster's size.
 */
public final class AccessEvaluator {
  private final AccessState state;

  /** The entries by their holder's word and their path. */
  private final Map<String, Map<String, List<AccessEntry>>> entries = new HashMap<>();

  private final Map<String, List<String>> pools = new HashMap<>();

  public AccessEvaluator(AccessState state) {
    this.state = state;
    for (AccessEntry entry : state.entries()) {
      if (state.roles().containsKey(entry.role())) {
        entries
            .computeIfAbsent(entry.holder().word(), _ -> new HashMap<>())
            .computeIfAbsent(entry.path(), _ -> new ArrayList<>())
            .add(entry);
      }
    }
    state
        .pools()
        .forEach((name, pool) ->
            pool.members()
                .forEach(member ->
                    pools.computeIfAbsent(member, _ -> new ArrayList<>()).add("/pool/" + name)));
  }

  public AccessState state() {
    return state;
  }

  /** Returns the paths of the pools that a guest or storage is in. */
  public List<String> poolsOf(String path) {
    return pools.getOrDefault(path, List.of());
  }

  public boolean has(AccessHolder holder, String path, String privilege) {
    return on(holder, path).privileges().contains(privilege);
  }

  public EffectiveAccess on(AccessHolder holder, String path) {
    if (holder.isRoot()) {
      Set<String> all = privileges(AccessState.ADMINISTRATOR);
      return new EffectiveAccess(all, all, List.of());
    }
    if (holder.type() != AccessHolder.Type.TOKEN) {
      return withPools(holder, path);
    }
    if (!state.exists(holder)) {
      return EffectiveAccess.NONE;
    }
    EffectiveAccess user = on(AccessHolder.account(holder.user()), path);
    return isSeparated(holder) ? withPools(holder, path).limitedTo(user) : user;
  }

  public boolean isSeparated(AccessHolder holder) {
    AccessState.Token token = state.tokens().get(holder.id());
    return token != null && token.separated();
  }

  private EffectiveAccess withPools(AccessHolder holder, String path) {
    List<AccessEntry> own = deciding(holder, path);
    List<AccessEntry> all = new ArrayList<>(own);
    poolsOf(path).forEach(pool -> all.addAll(deciding(holder, pool)));
    List<AccessEntry> denying = denying(all);
    if (all.isEmpty() || !denying.isEmpty()) {
      return new EffectiveAccess(Set.of(), Set.of(), denying);
    }
    return new EffectiveAccess(
        privileges(all), privileges(own.stream().filter(AccessEntry::propagate).toList()), all);
  }

  /** Returns the entries that give a holder its roles on a path, without regard to pools. */
  public List<AccessEntry> deciding(AccessHolder holder, String path) {
    boolean token = holder.type() == AccessHolder.Type.TOKEN;
    if (token && !isSeparated(holder)) {
      return state.exists(holder) ? deciding(AccessHolder.account(holder.user()), path) : List.of();
    }
    List<AccessEntry> found = new ArrayList<>();
    for (String level : AccessPaths.levels(path).reversed()) {
      collect(holder, level, path, found);
      if (found.isEmpty() && !token) {
        state
            .groupsOf(holder)
            .forEach(group -> collect(AccessHolder.group(group), level, path, found));
      }
      if (!found.isEmpty()) {
        List<AccessEntry> denying = denying(found);
        return denying.isEmpty() ? found : denying;
      }
    }
    return found;
  }

  /** Returns the entries of a user's groups that would decide on a path but for this own entry. */
  List<AccessEntry> hiddenBy(AccessEntry own, String path) {
    List<AccessEntry> found = new ArrayList<>();
    state
        .groupsOf(own.holder())
        .forEach(group -> collect(AccessHolder.group(group), own.path(), path, found));
    return denying(found).isEmpty() ? found : List.of();
  }

  private void collect(AccessHolder holder, String level, String path, List<AccessEntry> found) {
    for (AccessEntry entry : entriesOf(holder).getOrDefault(level, List.of())) {
      if (entry.propagate() || level.equals(path)) {
        found.add(entry);
      }
    }
  }

  private Map<String, List<AccessEntry>> entriesOf(AccessHolder holder) {
    return entries.getOrDefault(holder.word(), Map.of());
  }

  static List<AccessEntry> denying(List<AccessEntry> all) {
    return all.stream().filter(one -> one.role().equals(AccessState.NO_ACCESS)).toList();
  }

  private Set<String> privileges(List<AccessEntry> all) {
    if (all.size() == 1) {
      return privileges(all.getFirst().role());
    }
    Set<String> privileges = new HashSet<>();
    all.forEach(one -> privileges.addAll(privileges(one.role())));
    return privileges;
  }

  public Set<String> privileges(String role) {
    return state.roles().getOrDefault(role, Set.of());
  }

  /** Returns those of the deciding entries that give at least one of the privileges. */
  public List<AccessEntry> giving(EffectiveAccess access, Collection<String> privileges) {
    return access.entries().stream()
        .filter(one -> !Collections.disjoint(privileges(one.role()), privileges))
        .distinct()
        .toList();
  }

  /** Returns the roles in the entries of the holder with this word. */
  public List<String> rolesOf(String word) {
    return entries.getOrDefault(word, Map.of()).values().stream()
        .flatMap(List::stream)
        .map(AccessEntry::role)
        .toList();
  }

  /**
   * Returns the privileges that a separated token is granted on a path, but that its user lacks.
   */
  public List<String> withheld(AccessHolder token, String path) {
    if (!isSeparated(token)) {
      return List.of();
    }
    Set<String> held = on(token, path).privileges();
    return AccessPaths.usable(withPools(token, path).privileges(), path).stream()
        .filter(one -> !held.contains(one))
        .toList();
  }

  /** Returns the paths of all entries that can affect a holder. */
  Set<String> entryPaths(AccessHolder holder) {
    var paths = new HashSet<>(entriesOf(holder).keySet());
    paths.addAll(entriesOf(AccessHolder.account(holder.user())).keySet());
    state
        .groupsOf(holder)
        .forEach(group -> paths.addAll(entriesOf(AccessHolder.group(group)).keySet()));
    return paths;
  }

  /** Returns a value that two holders only share if they get the same answers everywhere. */
  Object profile(AccessHolder holder) {
    if (isSeparated(holder) || !state.exists(holder)) {
      return holder.word();
    }
    return holder.user().equals(AccessState.ROOT) || entries.containsKey(holder.user())
        ? List.of(holder.user())
        : state.groupsOf(holder);
  }

  /**
   * Returns a holder's rights as {@code GET /access/permissions} lists them, and the empty paths.
   */
  public AccessRights rights(AccessHolder holder) {
    var paths = new HashSet<>(AccessPaths.TOP);
    state.entries().forEach(entry -> paths.addAll(AccessPaths.levels(entry.path())));
    paths.addAll(pools.keySet());
    var here = new TreeMap<String, SortedSet<String>>();
    var below = new TreeMap<String, SortedSet<String>>();
    for (String path : paths) {
      here.put(path, new TreeSet<>(on(holder, path).privileges()));
      below.put(path, new TreeSet<>(on(holder, AccessPaths.normalize(path + "/*")).privileges()));
    }
    return new AccessRights(holder.isRoot(), here, below);
  }

  /** Says why a holder has none of some privileges: for a separated token, on which side. */
  public List<String> denial(AccessHolder holder, String path, List<String> wanted) {
    if (!isSeparated(holder)) {
      List<AccessEntry> deciding = on(holder, path).entries();
      return deciding.isEmpty() ? List.of() : List.of(decision(deciding));
    }
    String lacks = " lacks " + String.join(", ", wanted) + " on " + path + ". ";
    EffectiveAccess own = withPools(holder, path);
    EffectiveAccess user = on(AccessHolder.account(holder.user()), path);
    List<String> sides = new ArrayList<>();
    if (Collections.disjoint(own.privileges(), wanted)) {
      sides.add("The token has separate privileges, and itself" + lacks + decision(own.entries()));
    }
    if (Collections.disjoint(user.privileges(), wanted)) {
      sides.add(
          "The token is limited by its user: " + holder.user() + lacks + decision(user.entries()));
    }
    return sides;
  }

  private static String decision(List<AccessEntry> deciding) {
    return deciding.isEmpty()
        ? "It has no entry that applies there."
        : "Decided by " + AccessEntry.text(deciding) + ".";
  }
}
