package pivm.engine.model.access;

import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.proxmox.ApiCall;
import pivm.proxmox.config.BooleanText;
import pivm.proxmox.config.WordList;

/**
 * Predicts what calls do to an {@link AccessState} (pve-access-control, src/PVE/API2; pve-manager,
 * PVE/API2/Pool.pm). Not thread-safe.
 */
public final class AccessDraft {
  private final SortedMap<String, AccessState.User> users;
  private final SortedMap<String, AccessState.Token> tokens;
  private final Set<String> groups;
  private final Map<String, Set<String>> roles;
  private final Map<String, String> realms;
  private final SortedMap<String, Set<AccessEntry>> entries = new TreeMap<>();
  private final Set<String> pools;

  /** The pools of each guest and storage, by its path. */
  private final Map<String, Set<String>> memberships = new HashMap<>();

  private final Map<String, Set<String>> missingMembers;
  private final Set<AccessGap> gaps;

  public AccessDraft(AccessState from) {
    users = new TreeMap<>(from.users());
    tokens = new TreeMap<>(from.tokens());
    groups = new TreeSet<>(from.groups());
    roles = new HashMap<>(from.roles());
    realms = new HashMap<>(from.realms());
    pools = new HashSet<>(from.pools().keySet());
    gaps = from.gaps();
    missingMembers = new HashMap<>(from.missingMembers());
    from.entries().forEach(entry -> entriesOn(entry.path()).add(entry));
    from.pools()
        .forEach((name, pool) -> pool.members().forEach(member -> poolsOf(member).add(name)));
  }

  public AccessState state() {
    var all = new TreeMap<String, AccessState.Pool>();
    pools.forEach(name -> all.put(name, new AccessState.Pool(new HashSet<>())));
    memberships.forEach((member, names) ->
        names.forEach(name ->
            all.computeIfAbsent(name, _ -> new AccessState.Pool(new HashSet<>()))
                .members()
                .add(member)));
    return new AccessState(
        new TreeMap<>(users),
        new TreeMap<>(tokens),
        new TreeSet<>(groups),
        new HashMap<>(roles),
        new HashMap<>(realms),
        entries.values().stream().flatMap(Set::stream).toList(),
        all,
        new HashMap<>(missingMembers),
        gaps);
  }

  /** True if a call may change what somebody can do with an object that exists afterwards. */
  public static boolean changesAccess(ApiCall call) {
    return call.path().startsWith("/access/")
        || (AccessPaths.kind(call.path()).equals("pools")
            && (call.parameters().containsKey("storage") || call.parameters().containsKey("vms")));
  }

  /**
   * Returns the users, tokens and groups that a call is limited to; empty if it may affect anybody.
   */
  public static List<AccessHolder> holdersOf(ApiCall call) {
    return switch (call.path().startsWith("/access/") ? id(call, 2, "") : "") {
      case "users" -> List.of(AccessHolder.account(id(call, 3, "userid")));
      case "groups" -> List.of(AccessHolder.group(id(call, 3, "groupid")));
      case "acl" ->
          Stream.concat(
                  words(call, "groups").stream().map(AccessHolder::group),
                  Stream.concat(words(call, "users").stream(), words(call, "tokens").stream())
                      .map(AccessHolder::account))
              .toList();
      default -> List.of();
    };
  }

  /**
   * True if a call creates or enables a user. It needs no permissions to gain by that: an OpenID
   * login can put it into groups.
   */
  public static boolean opensLogin(ApiCall call) {
    return call.path().equals("/access/users")
        || (call.path().startsWith("/access/users/") && flag(call, "enable", false));
  }

  /** Returns the role that a call creates, changes or removes; null for other calls. */
  public static @Nullable String roleOf(ApiCall call) {
    return call.path().startsWith("/access/roles") ? id(call, 3, "roleid") : null;
  }

  /** Returns the path whose permissions a call writes; the root for other calls. */
  public static String pathOf(ApiCall call) {
    return call.path().equals("/access/acl")
        ? AccessPaths.normalize(call.parameters().getOrDefault("path", ""))
        : "/";
  }

  /** Returns the realm that a call creates, changes or removes; null for other calls. */
  public static @Nullable String realmOf(ApiCall call) {
    return call.path().startsWith("/access/domains") ? id(call, 3, "realm") : null;
  }

  /**
   * @param pool null for none
   */
  public void place(int vmid, @Nullable String pool) {
    memberships.remove(AccessPaths.guest(vmid));
    if (pool != null && !pool.isEmpty()) {
      poolsOf(AccessPaths.guest(vmid)).add(pool);
    }
  }

  /** Removes a guest, storage or pool, together with its entries. */
  public void remove(String path) {
    memberships.remove(path);
    entries.remove(path);
    entries.subMap(path + "/", path + "0").clear();
  }

  /** Adds the effect of a call that succeeds. Calls about other things have none. */
  public void apply(ApiCall call) {
    String kind = AccessPaths.kind(call.path());
    switch (kind.equals("access") ? id(call, 2, "") : kind) {
      case "acl" -> permit(call);
      case "users" -> account(call);
      case "groups" -> group(call, id(call, 3, "groupid"));
      case "roles" -> role(call, id(call, 3, "roleid"));
      case "domains" -> realm(call, id(call, 3, "realm"));
      case "pools" -> pool(call, id(call, 2, "poolid"));
      case "storage" -> {
        if (deletes(call)) {
          remove(call.path());
        }
      }
      default -> {}
    }
  }

  private void permit(ApiCall call) {
    String path = AccessPaths.normalize(call.parameters().getOrDefault("path", ""));
    for (AccessHolder holder : holdersOf(call)) {
      for (String role : words(call, "roles")) {
        entriesOn(path).remove(new AccessEntry(path, holder, role, true));
        entriesOn(path).remove(new AccessEntry(path, holder, role, false));
        if (!flag(call, "delete", false) && !holder.isRoot()) {
          entriesOn(path).add(new AccessEntry(path, holder, role, flag(call, "propagate", true)));
        }
      }
    }
  }

  private void account(ApiCall call) {
    String id = id(call, 3, "userid");
    if (id(call, 4, "").equals("token")) {
      token(call, id + "!" + id(call, 5, "tokenid"));
    } else if (deletes(call)) {
      users.remove(id);
      tokens.keySet().removeIf(token -> AccessHolder.account(token).user().equals(id));
      revoke(entry -> entry.holder().user().equals(id));
      if (id.equals(AccessState.ROOT)) {
        user(call, id);
      }
    } else {
      user(call, id);
    }
  }

  private void user(ApiCall call, String id) {
    AccessState.User old = users.getOrDefault(id, new AccessState.User(true, 0, Set.of()));
    Set<String> joined = words(call, "groups");
    Stream.ofNullable(missingMembers.remove(id))
        .flatMap(Set::stream)
        .filter(groups::contains)
        .forEach(joined::add);
    if (flag(call, "append", false) || !call.parameters().containsKey("groups")) {
      joined.addAll(old.groups());
    }
    users.put(
        id,
        new AccessState.User(
            flag(call, "enable", old.enabled()), expire(call, old.expire()), joined));
  }

  private void token(ApiCall call, String id) {
    if (deletes(call)) {
      tokens.remove(id);
      revoke(entry -> entry.holder().id().equals(id));
    } else {
      AccessState.Token old = tokens.getOrDefault(id, new AccessState.Token(true, 0));
      tokens.put(
          id,
          new AccessState.Token(
              flag(call, "privsep", old.separated()), expire(call, old.expire())));
    }
  }

  private void group(ApiCall call, String name) {
    if (deletes(call)) {
      groups.remove(name);
      users.replaceAll((_, user) ->
          !user.groups().contains(name)
              ? user
              : new AccessState.User(
                  user.enabled(),
                  user.expire(),
                  user.groups().stream()
                      .filter(one -> !one.equals(name))
                      .collect(Collectors.toSet())));
      revoke(entry -> entry.holder().id().equals(name));
    } else {
      groups.add(name);
    }
  }

  private void role(ApiCall call, String name) {
    if (deletes(call)) {
      roles.remove(name);
      revoke(entry -> entry.role().equals(name));
    } else {
      Set<String> privileges = words(call, "privs");
      if (flag(call, "append", false)) {
        privileges.addAll(roles.getOrDefault(name, Set.of()));
      }
      roles.put(name, privileges);
    }
  }

  private void realm(ApiCall call, String name) {
    if (!deletes(call)) {
      realms.putIfAbsent(name, call.parameters().getOrDefault("type", ""));
    } else if (!AccessState.isBuiltInRealm(name)) {
      realms.remove(name);
    }
  }

  private void pool(ApiCall call, String name) {
    if (deletes(call)) {
      pools.remove(name);
      memberships.values().forEach(names -> names.remove(name));
      // Proxmox keeps the entries of a nested pool.
      if (!name.contains("/")) {
        remove("/pool/" + name);
      }
      return;
    }
    pools.add(name);
    boolean leaves = flag(call, "delete", false);
    words(call, "vms").forEach(vmid -> place(Integer.parseInt(vmid), leaves ? null : name));
    for (String storage : words(call, "storage")) {
      if (leaves) {
        poolsOf("/storage/" + storage).remove(name);
      } else {
        poolsOf("/storage/" + storage).add(name);
      }
    }
  }

  private void revoke(Predicate<AccessEntry> which) {
    entries.values().forEach(onPath -> onPath.removeIf(which));
  }

  private Set<AccessEntry> entriesOn(String path) {
    return entries.computeIfAbsent(path, _ -> new LinkedHashSet<>());
  }

  private Set<String> poolsOf(String member) {
    return memberships.computeIfAbsent(member, _ -> new HashSet<>());
  }

  /** Returns a segment of the call's path, or a parameter if the path is too short. */
  private static String id(ApiCall call, int segment, String parameter) {
    String[] segments = call.path().split("/", -1);
    return segment < segments.length
        ? segments[segment]
        : call.parameters().getOrDefault(parameter, "");
  }

  private static boolean deletes(ApiCall call) {
    return call.method() == ApiCall.Method.DELETE;
  }

  private static Set<String> words(ApiCall call, String name) {
    return new TreeSet<>(WordList.split(call.parameters().get(name)));
  }

  private static boolean flag(ApiCall call, String name, boolean otherwise) {
    return call.parameters().containsKey(name)
        ? BooleanText.isOn(call.parameters().get(name))
        : otherwise;
  }

  private static long expire(ApiCall call, long otherwise) {
    String text = call.parameters().get("expire");
    return text == null ? otherwise : text.matches("\\d{1,18}") ? Long.parseLong(text) : 0;
  }
}
