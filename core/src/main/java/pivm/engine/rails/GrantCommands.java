package pivm.engine.rails;

import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.access.AccessPaths;
import pivm.engine.model.inventory.AccessRights;
import pivm.engine.model.inventory.TextDigest;

/**
 * Generates commands that grant missing privileges on a path without taking away any existing
 * privileges. A role on a path replaces all inherited roles (pve-access-control,
 * src/PVE/AccessControl.pm {@code roles}), so the new role also contains the existing privileges.
 * The commands create their own role, because the role {@code PIVM} only exists once PIVM has been
 * set up.
 *
 * @param principal {@code USER@REALM} or {@code USER@REALM!TOKEN}; null if unknown
 * @param rights the current privileges
 * @param owner the privileges of the token's user; null if it isn't a token, or if unknown
 */
public record GrantCommands(
    @Nullable String principal, AccessRights rights, @Nullable AccessRights owner) {

  /** Variant for a single path. */
  public String command(String path, Collection<String> missing) {
    return command(new TreeMap<>(Map.of(path, new TreeSet<>(missing))));
  }

  /**
   * Paths of the same type get the same privileges, so that one role can be used for all of them. A
   * token has at most the privileges of its user, so the user may need to be granted the same
   * privileges.
   *
   * @param missing privileges by path
   */
  public String command(SortedMap<String, SortedSet<String>> missing) {
    List<Role> roles = new ArrayList<>();
    missing
        .keySet()
        .forEach(path -> {
          var lacking = new TreeSet<String>();
          missing.forEach((other, privileges) -> {
            if (AccessPaths.kind(other).equals(AccessPaths.kind(path))) {
              lacking.addAll(privileges);
            }
          });
          own(path, lacking)
              .forEach((grantee, privileges) -> add(roles, path, grantee, privileges, lacking));
        });
    String commands = roles.stream().map(Role::command).collect(Collectors.joining("; "));
    return principal == null || !principal.contains("!") || owner != null
        ? commands
        : commands
            + " (its user needs the same privileges there, and without privilege separation, only those count; to check: pveum user permissions "
            + user()
            + " --path "
            + missing.firstKey()
            + ")";
  }

  /**
   * Privileges on {@code /} propagate to {@code /access}, where some of them let a token raise its
   * own. Those are granted on {@code /} alone, and so are privileges that don't propagate at
   * present.
   */
  private void add(
      List<Role> roles,
      String path,
      String grantee,
      SortedSet<String> privileges,
      Set<String> lacking) {
    var below = new TreeSet<>(privileges);
    if (path.equals("/")) {
      AccessRights present = owner == null || grantee.contains("--tokens") ? rights : owner;
      Set<String> inherited = present.inherited().getOrDefault(path, new TreeSet<>());
      below.removeIf(
          one -> !inherited.contains(one) && (PivmRole.raises(one) || !lacking.contains(one)));
    }
    if (below.equals(privileges) || lacking.stream().anyMatch(below::contains)) {
      Role.add(roles, path, grantee, below);
    }
    if (!below.equals(privileges)) {
      Role.add(roles, path, grantee + " --propagate 0", privileges);
    }
  }

  private String user() {
    return principal == null ? "USER@REALM" : principal.split("!", 2)[0];
  }

  /**
   * Returns the privileges needed on a path. Each key is the command-line option for the user or
   * token that needs the privileges.
   */
  private SequencedMap<String, SortedSet<String>> own(String path, SortedSet<String> missing) {
    var all = new LinkedHashMap<String, SortedSet<String>>();
    String forUser = "--users " + user();
    SortedSet<String> own = with(rights, path, missing);
    if (principal == null || !principal.contains("!")) {
      all.put(forUser, own);
      return all;
    }
    String forToken = "--tokens '" + principal + "'";
    // What the token has now, it loses in the plan, and so does its user.
    if (owner != null
        && (!owner.on(path).containsAll(missing) || rights.on(path).containsAll(missing))) {
      SortedSet<String> users = with(owner, path, missing);
      if (users.equals(own)) {
        all.put(forUser + " " + forToken, own);
        return all;
      }
      all.put(forUser, users);
    }
    all.put(forToken, own);
    return all;
  }

  /**
   * A role for several paths.
   *
   * @param paths the paths, grouped by the command option for the user or token that gets the role
   */
  private record Role(SortedSet<String> privileges, SequencedMap<String, List<String>> paths) {
    private static final int FEW = 3;

    static void add(List<Role> roles, String path, String grantee, SortedSet<String> privileges) {
      Role shared =
          roles.stream()
              .filter(role -> role.takes(path, privileges))
              .findFirst()
              .orElseGet(() -> {
                var created = new Role(new TreeSet<>(), new LinkedHashMap<>());
                roles.add(created);
                return created;
              });
      shared.privileges.addAll(privileges);
      shared.paths.computeIfAbsent(grantee, _ -> new ArrayList<>()).add(path);
    }

    /**
     * True if the role can be used for this path too without granting unrequested privileges on any
     * path.
     */
    private boolean takes(String path, SortedSet<String> asked) {
      return addsNothing(path, privileges, asked)
          && paths.values().stream()
              .flatMap(List::stream)
              .allMatch(one -> addsNothing(one, asked, privileges));
    }

    private static boolean addsNothing(String path, Set<String> more, Set<String> present) {
      return more.stream().filter(one -> AccessPaths.counts(one, path)).allMatch(present::contains);
    }

    String command() {
      String all = String.join(",", privileges);
      String name = PivmRole.NAME + "-" + TextDigest.of(all, 3);
      List<String> commands =
          new ArrayList<>(List.of("pveum role add " + name + " --privs " + all));
      paths.forEach((grantee, where) -> {
        if (where.size() > FEW) {
          commands.add("for path in " + String.join(" ", where));
          commands.add("do pveum acl modify $path " + grantee + " --roles " + name);
          commands.add("done");
        } else {
          where.forEach(path ->
              commands.add("pveum acl modify " + path + " " + grantee + " --roles " + name));
        }
      });
      return String.join("; ", commands);
    }
  }

  private static SortedSet<String> with(
      AccessRights present, String path, Collection<String> missing) {
    var privileges = new TreeSet<>(present.on(path));
    privileges.removeIf(one -> !AccessPaths.counts(one, path));
    privileges.addAll(missing);
    return privileges;
  }
}
