package pivm.engine.procedures.install;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.engine.kinds.datacenter.access.AccessNames;
import pivm.engine.manifests.LoginFiles;
import pivm.engine.manifests.SavedLogin;
import pivm.engine.manifests.Workspace;
import pivm.engine.model.access.Administrators;
import pivm.engine.model.inventory.AccessRights;
import pivm.engine.rails.PivmRole;
import pivm.engine.store.MachineName;
import pivm.proxmox.Proxmox;
import pivm.proxmox.ProxmoxException;
import pivm.proxmox.https.Credentials;
import pivm.proxmox.https.Endpoint;
import pivm.proxmox.https.HttpsProxmox;
import pivm.proxmox.https.HttpsSettings;

/**
 * Creates the tokens of a {@link SavedLogin}. Each object is noted on this machine before it is
 * created, so that the next login or logout finds it after an interruption.
 */
public final class LoginSetup {
  private static final String LIMITED = "login-";
  private static final String FORBIDDEN =
      "the datacenter's token policy allows no token with a user's own privileges";

  private final Workspace workspace;
  private final LoginFiles files;
  private final Proxmox proxmox;
  private final ProxmoxAccess access;
  private final String person;
  private SavedLogin login;

  /**
   * @param proxmox the person's own session
   */
  public LoginSetup(
      Workspace workspace, LoginFiles files, SavedLogin login, Proxmox proxmox, String person) {
    this.workspace = workspace;
    this.files = files;
    this.login = login;
    this.proxmox = proxmox;
    this.access = new ProxmoxAccess(proxmox);
    this.person = person;
  }

  /** Connects with one of a login's tokens; null if its secret is lost, or Proxmox rejects it. */
  public static @Nullable Proxmox connect(Endpoint node, LoginFiles files, @Nullable String token) {
    Credentials.ApiToken secret = token == null ? null : files.secrets().get(token);
    if (secret == null) {
      return null;
    }
    var proxmox = new HttpsProxmox(HttpsSettings.of(List.of(node), secret));
    try {
      proxmox.version();
      return proxmox;
    } catch (ProxmoxException failed) {
      proxmox.close();
      if (failed instanceof ProxmoxException.Unauthenticated) {
        return null;
      }
      throw failed;
    }
  }

  public static boolean works(Endpoint node, LoginFiles files, @Nullable String token) {
    try (Proxmox proxmox = connect(node, files, token)) {
      return proxmox != null;
    }
  }

  /**
   * Creates what is missing. Tokens that work stay, with any limits that somebody has put on them.
   *
   * @param privileges those of the limited token's role
   * @param personal false to do without a personal token
   * @return the login, as it is saved now
   */
  public SavedLogin run(List<String> privileges, boolean personal) throws IOException {
    AccessRights rights = LoginRemoval.rights(proxmox, person);
    boolean widens = privileges.stream().anyMatch(PivmRole.OPTIONAL::containsKey);
    boolean works = works(login.node(workspace), files, login.token());
    // A token with privilege separation doesn't have its user's privileges.
    boolean forbidden =
        access.policy().separates() && !works(login.node(workspace), files, login.personalToken());
    if (mayCreateLimited(rights)) {
      if (!works || widens) {
        createLimited(privileges, widens, works);
      }
    } else if (widens || ((!personal || forbidden) && !works)) {
      throw new PivmException(
          ExitCode.NOT_PERMITTED,
          "Nothing was changed: "
              + person
              + " may not change users, roles and permissions"
              + (forbidden ? ", and " + FORBIDDEN + "." : "."));
    } else if (!works) {
      login =
          login
              .withCreated(Stream.concat(login.created().stream(), login.tokens().stream()))
              .withTokens(null, login.personalToken());
    }
    boolean weaker =
        login.token() != null
            && !PivmRole.PRIVILEGES.stream().allMatch(one -> rights.has("/", one));
    if (personal && (weaker || forbidden)) {
      workspace.remark(
          "note: your commands use the role "
              + PivmRole.NAME
              + ", since "
              + (forbidden ? FORBIDDEN + "." : person + " lacks some of its privileges."));
    }
    if (personal && !weaker && !forbidden) {
      createPersonal();
    } else {
      save(login.withTokens(login.token(), null));
      files.deletePersonalSecret();
    }
    removeEarlierTokens();
    return login;
  }

  /** Follows the permissions in pve-access-control, src/PVE/API2: User.pm, Role.pm and ACL.pm. */
  private boolean mayCreateLimited(AccessRights rights) {
    return LoginRemoval.managesTokens(rights)
        && rights.has("/", Administrators.GRANTS)
        && (rights.has("/access/realm/pve", "Realm.AllocateUser")
            || access.user(PivmRole.USER) != null)
        && (rights.has("/access", PivmRole.EDITS_ROLES)
            || (access.role(PivmRole.NAME) != null && access.role(PivmRole.LOG) != null));
  }

  private void createLimited(List<String> privileges, boolean widens, boolean works)
      throws IOException {
    var record = SetupRecord.unwritten();
    var parts =
        new ArrayList<>(
            ShownTokenPart.userAndRoles(proxmox, PivmRole.USER, PivmRole.NAME, privileges, record));
    List<String> tokens = access.tokens(PivmRole.USER);
    if (!widens && !tokens.isEmpty()) {
      // Timers and the git agent have whatever their user has.
      parts.removeIf(part ->
          part instanceof GrantPart
              || (part instanceof RolePart && access.role(part.name()) != null));
    }
    var token =
        new ShownTokenPart(
            proxmox, PivmRole.USER, LIMITED + machine(), PivmRole.NAME, PivmRole.LOG, true);
    if (!works) {
      parts.add(token);
    }
    for (InstallPart part : parts) {
      if (login.created().contains(part.name())) {
        record.write(part, SetupRecord.Progress.MAKING);
      }
    }
    var installer = new PartInstaller(record);
    List<PartInstaller.Intent> plan = installer.plan(parts);
    for (PartInstaller.Intent intent : plan) {
      InstallPart part = intent.part();
      if (intent.action() == PartInstaller.Action.LEAVE) {
        workspace.remark(
            "note: the " + part.type() + " " + part.name() + " stays as it is: " + intent.words());
      } else if (intent.action() == PartInstaller.Action.MAKE
          && !(part instanceof GrantPart || part instanceof AccessLimitPart)) {
        note(part.name());
      }
    }
    installer.carryOut(plan, _ -> {});
    if (!works) {
      keep(token.name(), Objects.requireNonNull(token.secret()));
      save(login.withTokens(token.name(), login.personalToken()));
    }
  }

  private void createPersonal() throws IOException {
    String id = person + "!" + AccessNames.PERSONAL_TOKEN + machine();
    note(id);
    if (!id.equals(login.personalToken()) || !works(login.node(workspace), files, id)) {
      keep(id, access.newToken(id, false, "made by pivm login; pivm logout removes it"));
    }
    save(login.withTokens(login.token(), id));
  }

  private void keep(String id, String secret) throws IOException {
    files.writeSecret(secret);
    TokenPolicy policy = access.policy();
    if (policy.end() != null) {
      workspace.remark(
          policy.withExpiry("note: the token " + id + " is new")
              + ". After that, pivm login replaces it.");
    }
  }

  private void removeEarlierTokens() throws IOException {
    for (String id : login.tokens()) {
      if (id.equals(login.token()) || id.equals(login.personalToken())) {
        continue;
      }
      if (new LoginRemoval(proxmox, person).removeToken(id)) {
        save(login.withCreated(login.created().stream().filter(one -> !one.equals(id))));
      } else {
        workspace.remark(
            "warning: "
                + person
                + " may not remove this machine's earlier token. On a node: "
                + LoginRemoval.command(id));
      }
    }
  }

  /** Two machines may have the same name, and must not replace each other's tokens. */
  private String machine() {
    return login.tokens().stream()
        .map(id -> id.replaceFirst(".*!(pivm-)?" + LIMITED, ""))
        .filter(
            name -> AccessNames.isPersonalToken(person + "!" + AccessNames.PERSONAL_TOKEN + name))
        .findFirst()
        .orElseGet(() ->
            MachineName.get()
                    .replaceFirst("\\..*", "")
                    .replaceAll("[^A-Za-z0-9-]", "")
                    .replaceFirst("^(.{20}).*", "$1")
                + "-"
                + UUID.randomUUID().toString().substring(0, 6));
  }

  private void note(String name) throws IOException {
    save(login.withCreated(Stream.concat(login.created().stream(), Stream.of(name))));
  }

  private void save(SavedLogin next) throws IOException {
    files.write(next);
    login = next;
  }
}
