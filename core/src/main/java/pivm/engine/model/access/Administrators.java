package pivm.engine.model.access;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds the administrators, and those whose privileges lead to all others (pve-access-control,
 * src/PVE/API2: ACL.pm, Role.pm, User.pm, Domains.pm).
 */
public final class Administrators {
  public static final String GRANTS = "Permissions.Modify";
  private static final String GROUPS = "/access/groups";

  /** A privilege that makes its holder an administrator, or lets it become one. */
  public record Route(String path, String privilege) {
    public String text() {
      return privilege + " on " + path;
    }
  }

  /** These grant anything, edit one's own role, issue anybody's tokens, and redirect logins. */
  private static final List<Route> ROUTES =
      List.of(
          new Route("/", GRANTS),
          new Route("/access", "Sys.Modify"),
          new Route(GROUPS, "User.Modify"),
          new Route("/access/realm", "Realm.Allocate"));

  private final AccessEvaluator evaluator;
  private final List<Route> routes = new ArrayList<>(ROUTES);

  public Administrators(AccessEvaluator evaluator) {
    this.evaluator = evaluator;
    AccessState state = evaluator.state();
    Set<String> delegated =
        state.entries().stream().map(AccessEntry::path).collect(Collectors.toSet());
    // Whoever manages an administrator's group can issue that administrator's tokens.
    Stream.concat(
            state.users().keySet().stream().map(AccessHolder::account),
            state.groups().stream().map(AccessHolder::group))
        .filter(this::includes)
        .flatMap(one -> state.groupsOf(one).stream())
        .map(group -> GROUPS + "/" + group)
        .filter(delegated::contains)
        .distinct()
        .sorted()
        .forEach(path -> routes.add(new Route(path, "User.Modify")));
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
    for (Route route : routes) {
      Set<String> privileges = evaluator.on(holder, route.path()).privileges();
      if (privileges.contains(route.privilege())) {
        return route;
      }
      if (privileges.contains(GRANTS)) {
        return new Route(route.path(), GRANTS);
      }
    }
    return null;
  }
}
