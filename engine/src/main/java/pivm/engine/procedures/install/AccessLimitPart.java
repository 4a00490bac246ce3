package pivm.engine.procedures.install;

import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import pivm.engine.model.inventory.AccessRights;
import pivm.engine.observe.Observer;
import pivm.engine.rails.PivmRole;
import pivm.proxmox.Proxmox;

/**
 * A role on {@code /access} that replaces the roles inherited from {@code /}. Without it,
 * Sys.Modify on {@code /} would let a token edit its own role ({@link PrivilegeEscalation}).
 */
public final class AccessLimitPart implements InstallPart {

  static final String TYPE = "limit";
  private static final String AUDITOR = "PVEAuditor";
  private static final String NOTHING = "NoAccess";

  private final ProxmoxAccess access;
  private final String principal;
  private final String role;

  /**
   * @param principal a user or a token
   */
  AccessLimitPart(Proxmox root, String principal, String role) {
    this.access = new ProxmoxAccess(root);
    this.principal = principal;
    this.role = role;
  }

  /** Returns the limit for a holder of PIVM's role, which may already read {@code /access}. */
  static AccessLimitPart reading(Proxmox root, String principal) {
    return new AccessLimitPart(root, principal, AUDITOR);
  }

  /** Returns the role that neither adds nor takes away the right to read. */
  public static String role(AccessRights rights) {
    return rights.has(PrivilegeEscalation.ACCESS, "Sys.Audit") ? AUDITOR : NOTHING;
  }

  /**
   * Returns the parts for a role and its user, with the limits that PIVM's user and the role's
   * other holders need. Each limit comes before the privilege that makes it necessary.
   */
  public static List<InstallPart> around(
      Proxmox root, String role, List<String> privileges, String user, SetupRecord setupRecord) {
    var access = new ProxmoxAccess(root);
    List<String> present = access.role(role);
    boolean modifies =
        privileges.contains(PivmRole.EDITS_ROLES)
            || (present != null && present.contains(PivmRole.EDITS_ROLES));
    boolean userExists = access.user(user) != null;
    Set<String> holders = new LinkedHashSet<>(userExists ? List.of(user) : List.of());
    access.grants().stream()
        .filter(grant -> grant.path().equals("/") && !grant.type().equals("group"))
        .filter(grant -> grant.role().equals(role) || grant.principal().startsWith(user + "!"))
        .forEach(grant -> holders.add(grant.principal()));
    List<InstallPart> parts = new ArrayList<>();
    Set<String> limited = new LinkedHashSet<>();
    for (String holder : holders) {
      AccessRights rights = Observer.rightsOf(root, holder);
      if (rights != null
          && !limited.contains(holder.split("!", 2)[0])
          && !PrivilegeEscalation.managesUsers(rights)
          && (modifies || !PrivilegeEscalation.raising(rights).isEmpty())) {
        limited.add(holder);
        parts.add(new AccessLimitPart(root, holder, holder.equals(user) ? AUDITOR : role(rights)));
      }
    }
    parts.add(new RolePart(root, role, privileges, user));
    parts.add(new UserPart(root, user, setupRecord));
    if (modifies && !userExists) {
      parts.add(reading(root, user));
    }
    return parts;
  }

  /**
   * Adds privileges to a role, after the limits that they make necessary.
   *
   * @throws IOException if the user doesn't have that role, or Proxmox refuses
   */
  public static void extend(Proxmox root, String role, List<String> privileges, String user)
      throws IOException {
    if (!new ProxmoxAccess(root)
        .grants()
        .contains(new ProxmoxAccess.Grant("/", "user", user, role))) {
      throw new IOException(user + " doesn't have the role " + role + " on /");
    }
    for (InstallPart part : around(root, role, privileges, user, SetupRecord.unwritten())) {
      if (!(part instanceof UserPart) && part.inspect().state() != State.THERE) {
        part.make();
      }
    }
  }

  static boolean isLimit(ProxmoxAccess.Grant grant) {
    return grant.path().equals(PrivilegeEscalation.ACCESS)
        && (grant.role().equals(AUDITOR) || grant.role().equals(NOTHING));
  }

  @Override
  public String type() {
    return TYPE;
  }

  @Override
  public String name() {
    return principal + " to " + role + " on " + PrivilegeEscalation.ACCESS;
  }

  @Override
  public String detail() {
    return principal + " " + role;
  }

  @Override
  public Inspection inspect() {
    return access.grants().stream()
            .anyMatch(grant -> isLimit(grant) && grant.principal().equals(principal))
        ? Inspection.of(State.THERE)
        : new Inspection(State.MISSING, "so that Sys.Modify can't be used to edit roles");
  }

  void grant() {
    access.grant(principal, PrivilegeEscalation.ACCESS, role);
  }

  @Override
  public void make() throws IOException {
    ProxmoxAccess.attempt(principal + " can't be limited on /access", this::grant);
  }

  @Override
  public String remove() throws IOException {
    if (inspect().state() == State.MISSING) {
      return "";
    }
    for (ProxmoxAccess.Grant grant : access.grants()) {
      List<String> privileges =
          grant.path().equals("/") && grant.principal().equals(principal)
              ? access.role(grant.role())
              : null;
      if (privileges != null && privileges.contains(PivmRole.EDITS_ROLES)) {
        return "it still has Sys.Modify through the role " + grant.role();
      }
    }
    ProxmoxAccess.attempt(
        "the limit of " + principal + " can't be removed",
        () -> access.revoke(principal, PrivilegeEscalation.ACCESS, role));
    return "";
  }
}
