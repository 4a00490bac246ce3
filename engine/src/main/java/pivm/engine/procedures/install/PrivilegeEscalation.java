package pivm.engine.procedures.install;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.access.AccessHolder;
import pivm.engine.model.access.Administrators;
import pivm.engine.model.inventory.AccessRights;
import pivm.engine.observe.Observer;
import pivm.engine.rails.PivmRole;
import pivm.proxmox.Proxmox;

/**
 * A user or token that can raise its own privileges.
 *
 * <p>Besides the routes of {@link Administrators}, Group.Allocate counts: deleting a group lifts
 * its restrictions. With VM.Allocate, Pool.Allocate or Datastore.Allocate, a user can only pass on
 * privileges that it has (ACL.pm).
 *
 * @param privileges the privileges that allow it
 * @param commands the commands that prevent it without affecting any other path; empty for an
 *     administrator, who was given Permissions.Modify on purpose
 */
public record PrivilegeEscalation(String principal, SortedSet<String> privileges, String commands) {

  public static final String ACCESS = "/access";

  /**
   * Checks the connected token, and everyone who has one of PIVM's roles on {@code /}, as far as
   * the connection may see them.
   *
   * @param connected the connected user or token
   */
  public static List<PrivilegeEscalation> find(Proxmox proxmox, String connected) {
    var access = new ProxmoxAccess(proxmox);
    List<ProxmoxAccess.Grant> grants = access.grants();
    var principals = new LinkedHashSet<String>();
    if (connected.contains("!")) {
      principals.add(connected);
    }
    grants.stream()
        .filter(grant -> grant.path().equals("/") && grant.role().startsWith(PivmRole.NAME))
        .filter(grant -> !grant.type().equals("group"))
        .forEach(grant -> principals.add(grant.principal()));
    List<PrivilegeEscalation> found = new ArrayList<>();
    for (String principal : principals) {
      AccessRights rights = Observer.rightsOf(proxmox, principal);
      SortedSet<String> raising = rights == null ? new TreeSet<>() : raising(rights);
      boolean own = principal.equals(connected);
      if (rights == null || raising.isEmpty() || (!own && managesUsers(rights))) {
        continue;
      }
      if (raising.contains(Administrators.GRANTS)) {
        found.add(new PrivilegeEscalation(principal, raising, ""));
        continue;
      }
      String limited = limited(proxmox, principal, raising);
      String user = AccessHolder.account(principal).user();
      boolean guessed = limited.contains("!") && Observer.rightsOf(proxmox, user) == null;
      String commands =
          commands(access, grants, limited, rights)
              + (guessed ? " # for a token without privilege separation: --users " + user : "");
      if (found.stream().noneMatch(one -> one.commands().equals(commands))) {
        found.add(new PrivilegeEscalation(principal, raising, commands));
      }
    }
    grants.stream()
        .filter(grant -> reachesAccess(grant, grants, access))
        .forEach(grant ->
            found.add(
                new PrivilegeEscalation(
                    "the group " + grant.principal(),
                    new TreeSet<>(Set.of(PivmRole.EDITS_ROLES)),
                    "pveum acl modify "
                        + ACCESS
                        + " --groups "
                        + grant.principal()
                        + " --roles PVEAuditor")));
    return found;
  }

  /** Returns true for someone who administers users, whose access PIVM must not take away. */
  public static boolean managesUsers(AccessRights rights) {
    return rights.has("/", Administrators.GRANTS)
        || rights.byPath().entrySet().stream()
            .filter(one -> one.getKey().startsWith(ACCESS))
            .flatMap(one -> one.getValue().stream())
            .anyMatch(one -> PivmRole.raises(one) && !one.equals(PivmRole.EDITS_ROLES));
  }

  /** Proxmox lists {@code /access} unless the user has no privileges there. */
  public static SortedSet<String> raising(AccessRights rights) {
    var raising = new TreeSet<String>();
    rights
        .byPath()
        .forEach((path, privileges) ->
            privileges.stream().filter(one -> raises(path, one)).forEach(raising::add));
    return raising;
  }

  private static boolean raises(String path, String privilege) {
    return Administrators.mayBeRoute(path, privilege)
        || (privilege.equals("Group.Allocate") && path.startsWith(ACCESS));
  }

  /**
   * Returns whose access has to be limited. Proxmox ignores the entries of a token without
   * privilege separation, and a limit for the user also holds for all of its tokens. A token that
   * has less than its user is known to be separated.
   */
  private static String limited(Proxmox proxmox, String principal, SortedSet<String> raising) {
    String user = AccessHolder.account(principal).user();
    @Nullable AccessRights owner = Observer.rightsOf(proxmox, user);
    if (owner == null) {
      // Limiting a user whose rights are unknown could lock an administrator out.
      return user.startsWith("pivm") ? user : principal;
    }
    return raising(owner).equals(raising) && !user.equals("root@pam") ? user : principal;
  }

  /**
   * A role on a path replaces the inherited ones, and those of groups (src/PVE/AccessControl.pm,
   * {@code roles}).
   */
  private static String commands(
      ProxmoxAccess access, List<ProxmoxAccess.Grant> grants, String limited, AccessRights rights) {
    String grantee = limited.contains("!") ? "--tokens '" + limited + "'" : "--users " + limited;
    var paths = new TreeSet<>(Set.of(ACCESS));
    List<String> removals = new ArrayList<>();
    for (ProxmoxAccess.Grant grant : grants) {
      List<String> privileges = grant.path().startsWith(ACCESS) ? access.role(grant.role()) : null;
      if (privileges == null || privileges.stream().noneMatch(one -> raises(grant.path(), one))) {
        continue;
      }
      if (grant.principal().equals(limited)) {
        removals.add(
            "pveum acl delete " + grant.path() + " " + grantee + " --roles " + grant.role());
      } else if (grant.type().equals("group")) {
        paths.add(grant.path());
      }
    }
    List<String> commands = new ArrayList<>();
    String role = AccessLimitPart.role(rights);
    paths.forEach(
        path -> commands.add("pveum acl modify " + path + " " + grantee + " --roles " + role));
    commands.addAll(removals);
    return String.join("; ", commands);
  }

  /**
   * True if a group has Sys.Modify on {@code /access} through one of PIVM's roles. Proxmox only
   * computes the rights of users and tokens.
   */
  private static boolean reachesAccess(
      ProxmoxAccess.Grant grant, List<ProxmoxAccess.Grant> all, ProxmoxAccess access) {
    return grant.type().equals("group")
        && grant.path().equals("/")
        && grant.role().startsWith(PivmRole.NAME)
        && all.stream()
            .noneMatch(
                other -> other.path().equals(ACCESS) && other.principal().equals(grant.principal()))
        && Objects.requireNonNullElse(access.role(grant.role()), List.<String>of())
            .contains(PivmRole.EDITS_ROLES);
  }
}
