package pivm.engine.model.access;

import java.time.Instant;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.proxmox.config.WordList;
import pivm.proxmox.json.Json;

/**
 * Everything that decides who may do what.
 *
 * @param tokens by {@code USER@REALM!NAME}
 * @param roles the privileges of each role, including the built-in ones
 * @param realms the type of each realm
 * @param pools by full name, such as {@code shop/web}
 * @param missingMembers the groups that list each user who doesn't exist, and joins them if created
 * @param gaps the parts that Proxmox may have left out
 */
public record AccessState(
    SortedMap<String, User> users,
    SortedMap<String, Token> tokens,
    Set<String> groups,
    Map<String, Set<String>> roles,
    Map<String, String> realms,
    List<AccessEntry> entries,
    SortedMap<String, Pool> pools,
    Map<String, Set<String>> missingMembers,
    Set<AccessGap> gaps) {
  public static final String ROOT = "root@pam";
  public static final String ADMINISTRATOR = "Administrator";
  public static final String NO_ACCESS = "NoAccess";

  /**
   * @param expire seconds since the epoch; 0 for never
   */
  public record User(boolean enabled, long expire, Set<String> groups) {
    public static User of(Json.Obj listed) {
      return new User(
          listed.integer("enable", 1) != 0,
          listed.integer("expire", 0),
          Set.copyOf(WordList.split(listed.text("groups"))));
    }

    public boolean isActive(Instant now) {
      return enabled && end(expire) > now.getEpochSecond();
    }
  }

  /**
   * @param expire seconds since the epoch; 0 for never
   */
  public record Token(boolean separated, long expire) {}

  /**
   * @param members the paths of its own guests and storages, without those of nested pools
   */
  public record Pool(Set<String> members) {}

  /** Returns the state for a cluster that told nothing. */
  public static AccessState unreadable() {
    return new AccessState(
        new TreeMap<>(),
        new TreeMap<>(),
        Set.of(),
        Map.of(),
        Map.of(),
        List.of(),
        new TreeMap<>(),
        Map.of(),
        EnumSet.of(AccessGap.ENTRIES, AccessGap.USERS));
  }

  /** Returns all users and tokens, each user before its tokens. */
  public List<AccessHolder> accounts() {
    return Stream.concat(users.keySet().stream(), tokens.keySet().stream())
        .sorted()
        .map(AccessHolder::account)
        .toList();
  }

  public boolean exists(AccessHolder holder) {
    return switch (holder.type()) {
      case USER -> users.containsKey(holder.id());
      case TOKEN -> tokens.containsKey(holder.id());
      case GROUP -> groups.contains(holder.id());
    };
  }

  /** Returns the groups of a user, or of a token's user. A group is its own only group. */
  public Set<String> groupsOf(AccessHolder holder) {
    User user = users.get(holder.user());
    return holder.isGroup() ? Set.of(holder.id()) : user == null ? Set.of() : user.groups();
  }

  /** Returns the second at which an account expires; {@link Long#MAX_VALUE} for never. */
  public long end(AccessHolder holder) {
    User user = users.get(holder.user());
    Token token = tokens.get(holder.id());
    return Math.min(end(user == null ? 0 : user.expire()), end(token == null ? 0 : token.expire()));
  }

  private static long end(long expire) {
    return expire == 0 ? Long.MAX_VALUE : expire;
  }

  /**
   * Says why a holder can't log in, such as {@code is disabled}; null if it can. A token works
   * without its user's realm.
   */
  public @Nullable String inactivity(AccessHolder holder, Instant now) {
    User user = users.get(holder.user());
    if (!exists(holder)) {
      return "doesn't exist";
    }
    if (user != null && !user.enabled()) {
      return "is disabled";
    }
    if (end(holder) <= now.getEpochSecond()) {
      return "has expired";
    }
    return holder.type() == AccessHolder.Type.USER && !realms.containsKey(holder.realm())
        ? "has no realm"
        : null;
  }

  /** True if a directory decides who is in a group. Proxmox names these {@code NAME-REALM}. */
  public boolean isSynced(String group) {
    return realms.keySet().stream().anyMatch(realm -> isSyncedGroup(group, realm));
  }

  /** True if a sync or an OpenID login of the realm would give a group this name. */
  public static boolean isSyncedGroup(String group, String realm) {
    return !isBuiltInRealm(realm) && group.endsWith("-" + realm);
  }

  public static boolean isBuiltInRealm(String realm) {
    return realm.equals("pam") || realm.equals("pve");
  }

  /** Returns the accounts, followed by the groups that can get members without any plan. */
  public List<AccessHolder> holders() {
    return Stream.concat(
            accounts().stream(),
            groups.stream().filter(this::isSynced).sorted().map(AccessHolder::group))
        .toList();
  }

  /** True if all users and entries are known. Any missing one could change any answer. */
  public boolean isComparable() {
    return !gaps.contains(AccessGap.ENTRIES) && !gaps.contains(AccessGap.USERS);
  }

  /** Like {@link #inactivity}, with a subject: {@code the token has expired}. */
  public @Nullable String loginObstacle(AccessHolder holder, Instant now) {
    String why = holder.isGroup() ? null : inactivity(holder, now);
    if (why == null) {
      return null;
    }
    if (holder.type() != AccessHolder.Type.TOKEN) {
      return "the account " + why;
    }
    return (why.equals(inactivity(AccessHolder.account(holder.user()), now))
            ? "the token's user "
            : "the token ")
        + why;
  }
}
