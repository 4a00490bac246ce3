package pivm.engine.install;

import java.io.IOException;
import java.util.List;
import pivm.proxmox.Proxmox;

/** Grants a user a role on the path {@code /}. */
public final class GrantPart implements InstallPart {
  private final ProxmoxAccess access;
  private final String user;
  private final String role;

  public GrantPart(Proxmox root, String user, String role) {
    this.access = new ProxmoxAccess(root);
    this.user = user;
    this.role = role;
  }

  @Override
  public String type() {
    return "grant";
  }

  @Override
  public String name() {
    return role + " on / to " + user;
  }

  @Override
  public String detail() {
    return user + " " + role;
  }

  @Override
  public boolean fromOtherSetup() {
    String comment = access.user(user);
    return UserPart.WITHOUT_ROLE.equals(comment) || UserPart.WITH_ROLE.equals(comment);
  }

  @Override
  public Inspection inspect() {
    return Inspection.of(
        access.grants().contains(new ProxmoxAccess.Grant("/", "user", user, role))
            ? State.THERE
            : State.MISSING);
  }

  @Override
  public void make() throws IOException {
    ProxmoxAccess.attempt(
        user + " can't be given the role " + role, () -> access.grant(user, "/", role));
  }

  @Override
  public String remove() throws IOException {
    if (inspect().state() == State.MISSING) {
      return "";
    }
    List<String> tokens = access.tokens(user);
    if (!tokens.isEmpty()) {
      return "other tokens of " + user + " use it: " + String.join(", ", tokens);
    }
    ProxmoxAccess.attempt(
        "the role " + role + " can't be removed from " + user,
        () -> access.revoke(user, "/", role));
    return "";
  }
}
