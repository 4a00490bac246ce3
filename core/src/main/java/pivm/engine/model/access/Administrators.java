package pivm.engine.model.access;

import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds the administrators, and those whose privileges lead to all others (pve-access-control,
 * src/PVE/API2: ACL.pm, Role.pm, User.pm, Domains.pm).
 */
public final class Administrators {
  public static final String GRANTS = "Permissions.Modify";

  /** A privilege that makes its holder an administrator, or lets it become one. */
  public record Route(String path, String privilege) {
    public String text() {
      return privilege + " on " + path;
    }

    /** Returns this route, or the one with which a holder can grant it; null if it has neither. */
    @Nullable Route heldBy(AccessHolder holder, AccessEvaluator evaluator) {
      Set<String> held = evaluator.on(holder, path).privileges();
      return held.contains(privilege)
          ? this
          : held.contains(GRANTS) ? new Route(path, GRANTS) : null;
    }
  }

  /** These grant anything, edit one's own role, issue anybody's tokens, and redirect logins. */
  private static final List<Route> ROUTES =
      List.of(
          new Route("/", GRANTS),
          new Route("/access", "Sys.Modify"),
          new Route(GroupManagers.GROUPS, GroupManagers.MANAGES),
          new Route("/access/realm", "Realm.Allocate"));

  private final AccessEvaluator evaluator;
  private final GroupManagers managers;
  private final Map<Route, Boolean> leading = new HashMap<>();

  public Administrators(AccessEvaluator evaluator) {
    this.evaluator = evaluator;
    managers = new GroupManagers(evaluator);
  }

  /**
   * For callers who only know one account's listed privileges: true if one of them is a route, or
   * may be one through inheritance from {@code /access} or through a group's members.
   */
  public static boolean mayBeRoute(String path, String privilege) {
    return ROUTES.stream()
        .filter(route -> privilege.equals(GRANTS) || privilege.equals(route.privilege()))
        .anyMatch(route ->
            (route.path() + "/").startsWith(path + "/")
                || (route.path().equals(GroupManagers.GROUPS)
                    && path.startsWith(route.path() + "/")));
  }

  GroupManagers managers() {
    return managers;
  }

  public boolean includes(AccessHolder holder) {
    return evaluator.has(holder, "/", GRANTS);
  }

  /** Returns the users who can log in and grant anything. Tokens don't count. */
  public List<AccessHolder> active(Instant now) {
    return evaluator.state().users().keySet().stream()
        .map(AccessHolder::account)
        .filter(user -> evaluator.state().inactivity(user, now) == null && includes(user))
        .toList();
  }

  /** Returns null if the holder can't become an administrator. */
  public @Nullable Route route(AccessHolder holder) {
    Route own = ownRoute(holder);
    return own != null
        ? own
        : managers.routes(holder).stream().filter(this::leadsOn).findFirst().orElse(null);
  }

  private boolean leadsOn(Route toGroup) {
    return leading.computeIfAbsent(
        toGroup,
        _ -> managers.behind(toGroup).stream().anyMatch(member -> ownRoute(member) != null));
  }

  private @Nullable Route ownRoute(AccessHolder holder) {
    return ROUTES.stream()
        .flatMap(route -> Stream.ofNullable(route.heldBy(holder, evaluator)))
        .findFirst()
        .orElse(null);
  }

  /** True if a holder can act as the members of a group, and so gains whatever they gain. */
  public boolean managesGroups(AccessHolder holder) {
    return !managers.routes(holder).isEmpty();
  }
}
