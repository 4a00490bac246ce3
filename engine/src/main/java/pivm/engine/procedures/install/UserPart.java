package pivm.engine.procedures.install;

import java.io.IOException;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import pivm.engine.kinds.datacenter.access.AccessNames;
import pivm.engine.kinds.datacenter.access.AccessRows;
import pivm.proxmox.Proxmox;

/**
 * The Proxmox user that owns the tokens. The user has no password, so nobody can log in with this
 * account. When set-up runs on another node of the cluster, it reads this user's comment to find
 * out which objects already exist.
 */
public final class UserPart implements InstallPart {
  static final String WITHOUT_ROLE = AccessNames.SETUP_COMMENT;
  static final String WITH_ROLE = WITHOUT_ROLE + ", with its role";

  private final ProxmoxAccess access;
  private final String id;
  private final SetupRecord setupRecord;

  public UserPart(Proxmox root, String id, SetupRecord setupRecord) {
    this.access = new ProxmoxAccess(root);
    this.id = id;
    this.setupRecord = setupRecord;
  }

  @Override
  public String type() {
    return "user";
  }

  @Override
  public String name() {
    return id;
  }

  @Override
  public boolean fromOtherSetup() {
    @Nullable String comment = access.user(id);
    return WITHOUT_ROLE.equals(comment) || WITH_ROLE.equals(comment);
  }

  @Override
  public Inspection inspect() {
    return Inspection.of(access.user(id) == null ? State.MISSING : State.THERE);
  }

  @Override
  public void make() throws IOException {
    boolean role = setupRecord.entries().stream().anyMatch(entry -> entry.what().equals("role"));
    ProxmoxAccess.attempt(
        "the user " + id + " can't be created",
        () -> access.create(AccessRows.USERS, id, "comment", role ? WITH_ROLE : WITHOUT_ROLE));
  }

  @Override
  public String neededBy(Set<String> gone) {
    String tokens = otherTokens(access, id, gone);
    return !tokens.isEmpty()
        ? "it has other tokens: " + tokens
        : GrantPart.left(access, gone)
            .filter(grant -> grant.principal().equals(id) && !AccessLimitPart.isLimit(grant))
            .map(grant -> "it has the role " + grant.role() + " on " + grant.path())
            .findFirst()
            .orElse("");
  }

  static String otherTokens(ProxmoxAccess access, String user, Set<String> gone) {
    return access.tokens(user).stream()
        .filter(token -> !gone.contains(user + "!" + token))
        .collect(Collectors.joining(", "));
  }

  @Override
  public String remove() throws IOException {
    if (access.user(id) == null) {
      return "";
    }
    String needed = neededBy(Set.of());
    if (!needed.isEmpty()) {
      return needed;
    }
    ProxmoxAccess.attempt(
        "the user " + id + " can't be removed", () -> access.remove(AccessRows.USERS, id));
    return "";
  }
}
