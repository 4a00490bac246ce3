package pivm.simulator.state;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import pivm.simulator.schema.Privileges;

/**
 * Users, tokens, groups, roles and the access control list, and the resulting permissions
 * (pve-access-control, {@code AccessControl.pm} and {@code RPCEnvironment.pm}).
 */
public final class Access {
  private static final Pattern PATH_CHARACTERS = Pattern.compile("[\\w./-]+");
  private static final Pattern PATHS =
      Pattern.compile(
          "/|/access(/(groups|realm)(/[^/]+)?)?|/(nodes|storage)(/[^/]+)?|/vms(/[1-9]\\d{2,})?"
              + "|/pool(/[^/]+){0,3}|/mapping(/[^/]+){0,2}|/sdn/zones(/[^/]+){0,3}"
              + "|/sdn(/(controllers|dns|fabrics|ipams|prefix-lists|route-maps)(/[^/]+)?)?");
  private static final Pattern SLASHES = Pattern.compile("//+");

  /**
   * An entry of the access control list.
   *
   * @param type {@code user}, {@code group} or {@code token}
   */
  public record Entry(String path, String type, String who, String role, boolean propagate) {}

  private static final Map<String, Boolean> EVERYTHING = everything();

  private final Cluster cluster;
  private final TreeMap<String, User> users = new TreeMap<>();
  private final TreeMap<String, @Nullable String> groups = new TreeMap<>();
  private final TreeMap<String, Set<String>> roles = new TreeMap<>(Privileges.ROLES);
  private final TreeMap<String, List<Entry>> acl = new TreeMap<>();
  private final Map<String, String> tickets = new HashMap<>();
  private final Map<String, Set<String>> missingMembers = new TreeMap<>();
  private final OpenId openId;

  Access(Cluster cluster) {
    this.cluster = cluster;
    this.openId = new OpenId(cluster);
    addUser("root@pam");
  }

  public Map<String, User> users() {
    return users;
  }

  public User addUser(String id) {
    var user = new User(id);
    missingMembers.forEach((group, ids) -> {
      if (ids.remove(id)) {
        user.groups().add(group);
      }
    });
    users.put(id, user);
    return user;
  }

  /** The users that a group lists although they don't exist, as after an edit of user.cfg. */
  public Set<String> missingMembers(String group) {
    return missingMembers.computeIfAbsent(group, _ -> new TreeSet<>());
  }

  /** Comments by group name. */
  public Map<String, @Nullable String> groups() {
    return groups;
  }

  /** Privileges by role name. */
  public Map<String, Set<String>> roles() {
    return roles;
  }

  /** Returns all entries, sorted by path. */
  public List<Entry> entries() {
    List<Entry> all = new ArrayList<>();
    acl.values().forEach(all::addAll);
    return all;
  }

  public void grant(Entry entry) {
    revoke(entry);
    acl.computeIfAbsent(entry.path, p -> new ArrayList<>()).add(entry);
  }

  /** Removes an entry, whether or not it propagates. */
  public void revoke(Entry entry) {
    var entries = acl.get(entry.path);
    if (entries != null) {
      entries.removeIf(
          e -> e.type.equals(entry.type) && e.who.equals(entry.who) && e.role.equals(entry.role));
      if (entries.isEmpty()) {
        acl.remove(entry.path);
      }
    }
  }

  /** Removes all entries for a user, group or token. */
  public void forget(String type, String subject) {
    acl.values()
        .forEach(list ->
            list.removeIf(e ->
                (e.type.equals(type) && e.who.equals(subject))
                    || (type.equals("user") && e.who.startsWith(subject + "!"))));
    acl.values().removeIf(List::isEmpty);
  }

  /**
   * Removes the entries for a deleted pool. Proxmox searches only directly below {@code /pool}, so
   * entries for nested pools remain.
   */
  public void forgetPool(String name) {
    if (name.indexOf('/') < 0) {
      acl.keySet().removeIf(path -> (path + "/").startsWith("/pool/" + name + "/"));
    }
  }

  public void forgetStorage(String id) {
    acl.remove("/storage/" + id);
  }

  /** Returns the normalised path; null if it is invalid. */
  public static @Nullable String normalize(String path) {
    String clean = clean(path);
    return PATH_CHARACTERS.matcher(clean).matches() && PATHS.matcher(clean).matches()
        ? clean
        : null;
  }

  /**
   * Returns the user or token for an {@code Authorization} header.
   *
   * @return null if the secret is wrong, or the user or token is unknown, disabled or expired
   */
  public @Nullable String tokenUser(String text) {
    int separator = text.indexOf('!');
    int equals = text.indexOf('=', Math.max(0, separator));
    if (separator < 1 || equals < 0) {
      return null;
    }
    var user = users.get(text.substring(0, separator));
    String name = text.substring(separator + 1, equals);
    var token = user == null ? null : user.tokens().get(name);
    long now = cluster.time().seconds();
    return user != null
            && token != null
            && user.isValid(now)
            && (token.expire() == 0 || token.expire() > now)
            && token.secret().equals(text.substring(equals + 1))
        ? user.id() + "!" + name
        : null;
  }

  public OpenId openId() {
    return openId;
  }

  /**
   * Returns true if the text is a valid ticket for the user. Such a ticket is accepted as a
   * password.
   */
  public boolean isTicket(String id, String text) {
    return id.equals(tickets.get(text));
  }

  /** Returns a temporary ticket that is valid until the second factor is verified. */
  public String newChallenge(User user) {
    String stamp = String.format("%08X", cluster.time().seconds());
    String asked = user.factors().challenge().replace("%", "%25").replace(":", "%3A");
    String ticket = "PVE:!tfa!" + asked + ":" + stamp + "::" + cluster.random().secret();
    tickets.put("TFA " + ticket, user.id());
    return ticket;
  }

  /** Returns the user if the second factor is correct, and null otherwise. */
  public @Nullable User answer(String id, String challenge, String answer) {
    var user = users.get(id);
    long now = cluster.time().seconds();
    return user != null
            && user.isValid(now)
            && id.equals(tickets.get("TFA " + challenge))
            && user.factors().accepts(answer, now)
        ? user
        : null;
  }

  /** Logs a user in; returns null if the login fails. */
  public @Nullable User login(String id, String password) {
    var user = users.get(id);
    if (user == null || !user.isValid(cluster.time().seconds())) {
      return null;
    }
    return isTicket(id, password) || user.hasPassword(password) ? user : null;
  }

  public String newTicket(User user) {
    String stamp = String.format("%08X", cluster.time().seconds());
    String ticket = "PVE:" + user.id() + ":" + stamp + "::" + cluster.random().secret();
    tickets.put(ticket, user.id());
    return ticket;
  }

  public String newCsrfToken(User user) {
    String token =
        String.format("%08X", cluster.time().seconds()) + ":" + cluster.random().secret();
    tickets.put("CSRF " + token, user.id());
    return token;
  }

  /**
   * Returns the user to whom a ticket was issued; null if the ticket is invalid or older than two
   * hours.
   */
  public @Nullable String ticketUser(String ticket) {
    var user = tickets.get(ticket);
    var parts = ticket.split(":");
    if (user == null || parts.length < 3) {
      return null;
    }
    long age = cluster.time().seconds() - Long.parseLong(parts[2], 16);
    return age < 7200 ? user : null;
  }

  public boolean isCsrfToken(String user, String token) {
    return user.equals(tickets.get("CSRF " + token));
  }

  private static Map<String, Boolean> everything() {
    Map<String, Boolean> all = new TreeMap<>();
    Privileges.ALL.forEach(p -> all.put(p, true));
    return Collections.unmodifiableMap(all);
  }

  /** Returns the privileges on a path, each mapped to true if it propagates. */
  public Map<String, Boolean> permissions(String authId, String path) {
    if (authId.equals("root@pam")) {
      return EVERYTHING;
    }
    int separator = authId.indexOf('!');
    if (separator < 0) {
      return ofUser(authId, path);
    }
    String user = authId.substring(0, separator);
    var owner = users.get(user);
    var token = owner == null ? null : owner.tokens().get(authId.substring(separator + 1));
    if (token == null) {
      return Map.of();
    }
    var all = permissions(user, path);
    if (token.separated()) {
      var own = fromRoles(authId, Set.of(), path);
      var both = new TreeMap<String, Boolean>();
      own.forEach((privilege, propagate) -> {
        var users = all.get(privilege);
        if (users != null) {
          both.put(privilege, users && propagate);
        }
      });
      return Collections.unmodifiableMap(both);
    }
    return all;
  }

  private Map<String, Boolean> ofUser(String authId, String path) {
    var user = users.get(authId);
    return user == null ? Map.of() : fromRoles(authId, user.groups(), path);
  }

  private Map<String, Boolean> fromRoles(String authId, Set<String> groupsOf, String path) {
    var granted = rolesOn(authId, groupsOf, path);
    if (path.startsWith("/vms/") || path.startsWith("/storage/")) {
      for (String pool : cluster.poolsOf(path)) {
        rolesOn(authId, groupsOf, "/pool/" + pool)
            .keySet()
            .forEach(role -> granted.putIfAbsent(role, false));
      }
    }
    var privileges = new TreeMap<String, Boolean>();
    if (granted.containsKey("NoAccess")) {
      return privileges;
    }
    granted.forEach((role, propagate) ->
        roles
            .getOrDefault(role, Set.of())
            .forEach(p -> privileges.merge(p, propagate, Boolean::logicalOr)));
    return privileges;
  }

  private Map<String, Boolean> rolesOn(String authId, Set<String> groupsOf, String path) {
    Map<String, Boolean> granted = new TreeMap<>();
    for (String step : steps(path)) {
      boolean last = step.equals(path);
      String type = authId.indexOf('!') >= 0 ? "token" : "user";
      var own = matching(step, type, Set.of(authId), last);
      var found = own.isEmpty() ? matching(step, "group", groupsOf, last) : own;
      if (!found.isEmpty()) {
        granted = found;
      }
    }
    return granted;
  }

  private Map<String, Boolean> matching(String path, String type, Set<String> names, boolean last) {
    Map<String, Boolean> found = new TreeMap<>();
    for (var entry : acl.getOrDefault(path, List.of())) {
      if (entry.type.equals(type) && names.contains(entry.who) && (last || entry.propagate)) {
        found.merge(entry.role, entry.propagate, Boolean::logicalOr);
      }
    }
    return found;
  }

  private static List<String> steps(String path) {
    List<String> steps = new ArrayList<>();
    steps.add("/");
    for (int at = path.indexOf('/', 1); at > 0; at = path.indexOf('/', at + 1)) {
      steps.add(path.substring(0, at));
    }
    if (path.length() > 1) {
      steps.add(path);
    }
    return steps;
  }

  /** Returns the paths that appear in the listing of a user's permissions. */
  public Set<String> listedPaths() {
    var paths =
        new TreeSet<>(
            Set.of(
                "/", "/access", "/access/groups", "/nodes", "/pool", "/sdn", "/storage", "/vms"));
    paths.addAll(acl.keySet());
    cluster
        .pools()
        .values()
        .forEach(pool -> {
          pool.guests().forEach(vmid -> paths.add("/vms/" + vmid));
          pool.storages().forEach(storage -> paths.add("/storage/" + storage));
        });
    return paths;
  }

  public boolean has(String authId, String path, String privilege) {
    return permissions(authId, path).containsKey(privilege);
  }

  /** Returns a path without needless slashes. */
  public static String clean(String path) {
    String clean = SLASHES.matcher("/" + path).replaceAll("/");
    return clean.length() > 1 && clean.endsWith("/")
        ? clean.substring(0, clean.length() - 1)
        : clean;
  }
}
