package pivm.engine.procedures.install;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.engine.kinds.collection.ClusterCollection;
import pivm.engine.kinds.datacenter.access.AccessNames;
import pivm.engine.kinds.datacenter.access.AccessRows;
import pivm.engine.manifests.LoginFiles;
import pivm.engine.manifests.SavedLogin;
import pivm.engine.model.access.AccessHolder;
import pivm.engine.model.access.AccessState;
import pivm.engine.model.inventory.AccessRights;
import pivm.engine.observe.Observer;
import pivm.engine.rails.PivmRole;
import pivm.engine.report.NameList;
import pivm.proxmox.Proxmox;
import pivm.proxmox.ProxmoxException;
import pivm.proxmox.command.NodeCommand;

/**
 * Removes a {@link SavedLogin} from Proxmox. It can be repeated after an interruption at any point.
 */
public final class LoginRemoval {
  private static final String USER = PivmRole.USER;

  /** The roles that a plan's printed commands create. */
  private static final String ADDED_ROLES = PivmRole.NAME + "-[0-9a-f]{6}";

  private final Proxmox proxmox;
  private final ProxmoxAccess access;
  private final String account;
  private final boolean managesTokens;
  private final boolean seesPermissions;
  private final List<String> kept = new ArrayList<>();
  private final List<String> refused = new ArrayList<>();

  /**
   * What is left in Proxmox.
   *
   * @param kept sentences about what others need
   * @param refused the commands that remove what the account may not
   */
  public record Remainder(List<String> kept, List<String> refused) {
    /** Returns what is left after a second attempt, with more rights. */
    public Remainder followedBy(Remainder later) {
      return new Remainder(
          Stream.concat(kept.stream(), later.kept.stream()).distinct().toList(), later.refused);
    }
  }

  /**
   * @param account the connected user or token
   */
  public LoginRemoval(Proxmox proxmox, String account) {
    this.proxmox = proxmox;
    this.access = new ProxmoxAccess(proxmox);
    this.account = account;
    AccessRights rights = rights(proxmox, account);
    this.managesTokens = managesTokens(rights);
    this.seesPermissions = rights.has("/access", "Sys.Audit");
  }

  static AccessRights rights(Proxmox proxmox, String account) {
    AccessRights rights =
        account.equals(AccessState.ROOT) ? AccessRights.all() : Observer.rightsOf(proxmox, account);
    if (rights == null) {
      throw new PivmException(ExitCode.FAILED, "The permissions of " + account + " can't be read.");
    }
    return rights.withExplicitPaths(List.of("/access", "/access/groups"));
  }

  static boolean managesTokens(AccessRights rights) {
    return rights.has("/access/groups", "User.Modify");
  }

  /**
   * Without this, a token can't even remove itself: it doesn't count as its user
   * (pve-access-control, src/PVE/RPCEnvironment.pm, {@code userid-param}).
   */
  public boolean managesTokens() {
    return managesTokens;
  }

  public static String command(String token) {
    return "pveum user token remove "
        + NodeCommand.quoted(AccessHolder.account(token).user())
        + " "
        + token.substring(token.lastIndexOf('!') + 1);
  }

  public Remainder run(SavedLogin login, LoginFiles files) throws IOException {
    List<String> roles = ownRoles(login);
    // Once their holders are gone, nothing in Proxmox says whose these roles were.
    files.write(login.withCreated(Stream.concat(login.created().stream(), roles.stream())));
    for (String token : login.tokens()) {
      if (!token.equals(account) && !removeToken(token)) {
        refused.add(command(token));
      }
    }
    if (usedSharedUser(login) && managesTokens && seesPermissions) {
      removeUser();
      roles.forEach(this::removeRole);
    } else if (usedSharedUser(login)) {
      kept.add(
          "The user "
              + USER
              + " and its roles stay, since "
              + account
              + " can't tell who else needs them.");
    }
    if (login.tokens().contains(account)) {
      removeOwnToken();
    }
    return new Remainder(List.copyOf(kept), List.copyOf(refused));
  }

  private static boolean usedSharedUser(SavedLogin login) {
    return login.tokens().stream().anyMatch(one -> one.startsWith(USER + "!"));
  }

  /**
   * Returns false if the account may not. Since pve-access-control 9.2.4, only root's own login may
   * remove root's tokens (src/PVE/API2/User.pm).
   */
  boolean removeToken(String id) {
    if (!managesTokens && !AccessHolder.account(id).user().equals(account)) {
      return false;
    }
    try {
      access.removeToken(id);
      return true;
    } catch (ProxmoxException.Forbidden roots) {
      return false;
    }
  }

  private void removeOwnToken() {
    try {
      access.remove(AccessRows.TOKENS, account);
    } catch (ProxmoxException.Forbidden roots) {
      refused.add(command(account));
    } catch (ProxmoxException lost) {
      try {
        proxmox.version();
      } catch (ProxmoxException.Unauthenticated gone) {
        return;
      }
      throw lost;
    }
  }

  private List<String> ownRoles(SavedLogin login) {
    var roles = new TreeSet<>(login.created());
    roles.removeIf(name -> name.contains("@"));
    if (!login.created().contains(USER) && UserPart.WITH_ROLE.equals(access.user(USER))) {
      roles.addAll(List.of(PivmRole.NAME, PivmRole.LOG));
    }
    access.grants().stream()
        .filter(one -> one.principal().equals(USER) || login.tokens().contains(one.principal()))
        .map(ProxmoxAccess.Grant::role)
        .filter(role -> role.matches(ADDED_ROLES))
        .forEach(roles::add);
    return List.copyOf(roles);
  }

  private void removeUser() {
    String comment = access.user(USER);
    if (comment == null) {
      return;
    }
    String reason = reasonToKeepUser(comment);
    if (reason == null) {
      remove(AccessRows.USERS, USER, "user");
    } else {
      kept.add("The user " + USER + " and its roles stay, since " + reason + ".");
    }
  }

  private @Nullable String reasonToKeepUser(String comment) {
    if (!comment.startsWith(AccessNames.SETUP_COMMENT)) {
      return "PIVM didn't create it";
    }
    for (ProxmoxAccess.Grant grant : access.grants()) {
      if (grant.principal().equals(USER)
          && !AccessLimitPart.isLimit(grant)
          && !grant.role().matches(ADDED_ROLES)
          && !(grant.path().equals("/")
              && List.of(PivmRole.NAME, PivmRole.LOG, "PVEAuditor").contains(grant.role()))) {
        return "somebody has given it " + grant.role() + " on " + grant.path();
      }
    }
    // This is read last, since Proxmox deletes a user's tokens with it.
    List<String> others = access.tokens(USER);
    return others.isEmpty() ? null : "it has other tokens: " + NameList.some(others, 4);
  }

  private void removeRole(String role) {
    List<String> holders =
        access.grants().stream()
            .filter(one -> one.role().equals(role))
            .map(ProxmoxAccess.Grant::principal)
            .distinct()
            .toList();
    if (holders.isEmpty()) {
      if (access.role(role) != null) {
        remove(AccessRows.ROLES, role, "role");
      }
    } else if (holders.stream().noneMatch(one -> one.startsWith(USER))) {
      kept.add("The role " + role + " stays, for " + NameList.some(holders, 4) + ".");
    }
  }

  private void remove(ClusterCollection row, String id, String noun) {
    try {
      access.remove(row, id);
    } catch (ProxmoxException.Forbidden notAllowed) {
      refused.add("pveum " + noun + " delete " + id);
    }
  }
}
