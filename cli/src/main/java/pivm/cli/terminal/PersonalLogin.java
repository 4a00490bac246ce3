package pivm.cli.terminal;

import java.util.List;
import org.jspecify.annotations.Nullable;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.engine.connect.ConfiguredEndpoints;
import pivm.engine.connect.LoginTicket;
import pivm.engine.connect.OwnLogin;
import pivm.engine.manifests.SavedLogin;
import pivm.engine.orders.apply.LoginNeed;
import pivm.proxmox.Proxmox;
import pivm.proxmox.ProxmoxException;
import pivm.proxmox.https.Credentials;
import pivm.proxmox.https.Endpoint;
import pivm.proxmox.https.HttpsProxmox;
import pivm.proxmox.https.HttpsSettings;

/** An interactive login to Proxmox VE, including two-factor authentication. */
public final class PersonalLogin {
  private final CommandCall call;
  private final Prompt prompt;
  private final String user;

  public PersonalLogin(CommandCall call, Prompt prompt) {
    this(call, prompt, call.parsed().text("--login", "root@pam"));
  }

  /** Logs in as the saved login's person, unless the command names another. */
  public static PersonalLogin of(CommandCall call, @Nullable SavedLogin saved) {
    return new PersonalLogin(
        call,
        new Prompt(call),
        call.parsed().text("--login", saved == null ? "root@pam" : saved.person()));
  }

  /** True if the command line says how to log in. */
  public static boolean isGiven(CommandCall call) {
    return call.parsed().has("--login") || call.parsed().has("--password");
  }

  private PersonalLogin(CommandCall call, Prompt prompt, String user) {
    this.call = call;
    this.prompt = prompt;
    this.user = user;
  }

  /**
   * Finds the login for changes to access. Asks for one if the connection isn't the person's own,
   * or lacks the privileges.
   *
   * @return null if there is none
   */
  public static @Nullable OwnLogin find(CommandCall call, LoginNeed need) {
    var prompt = new Prompt(call);
    OwnLogin connected = need.connected();
    if (need.isOfRoot()) {
      return connected != null || !prompt.present()
          ? connected
          : new PersonalLogin(call, prompt, "root@pam")
              .logIn(ConfiguredEndpoints.named(need.manager().workspace()), "root@pam");
    }
    String against =
        connected == null
            ? "This change to access takes your own Proxmox login, not PIVM's token."
            : need.against(connected);
    String user =
        against.isEmpty()
            ? null
            : prompt.answer(
                "\n" + against + "\nLog in as (USER@REALM), or press Enter to cancel: ");
    return user == null || user.isEmpty()
        ? connected
        : new PersonalLogin(call, prompt, user)
            .logIn(ConfiguredEndpoints.named(need.manager().workspace()), "USER@REALM");
  }

  public static void declare(CommandOptions options) {
    options
        .value("--login", "USER", "the Proxmox user to log in as (default: root@pam)")
        .value(
            "--password",
            "REFERENCE",
            "this user's password, as env:NAME or file:PATH (default: ask)");
  }

  /**
   * @throws PivmException if the login fails
   */
  public Proxmox connect() {
    return logIn(ConfiguredEndpoints.named(call.workspace()), "--login USER@REALM").opener().get();
  }

  public OwnLogin logIn(Endpoint node) {
    return logIn(List.of(node), "--login USER@REALM");
  }

  /**
   * @param form how the user is named, for errors
   */
  private OwnLogin logIn(List<Endpoint> nodes, String form) {
    if (nodes.isEmpty()) {
      throw new PivmException(
          ExitCode.WRONG_USAGE,
          "No connection to Proxmox VE is configured.",
          "Add --endpoint https://NODE:8006 --fingerprint SHA256 (pvenode cert info shows the fingerprint).");
    }
    // Proxmox accepts a valid ticket in place of the password, so the password and the one-time
    // code only have to be sent once.
    LoginTicket ticket;
    try (var api = new HttpsProxmox(HttpsSettings.of(nodes, login("")))) {
      ticket = ticket(api);
    } catch (ProxmoxException.Unauthenticated refused) {
      throw new PivmException(
          ExitCode.NOT_PERMITTED,
          refused,
          "Proxmox VE rejected the login of " + user + ".",
          "Check the user ("
              + form
              + "), the password, and the second factor if there is"
              + " one.");
    }
    return OwnLogin.ofTicket(nodes, ticket.user().isEmpty() ? user : ticket.user(), ticket.text());
  }

  private Credentials.Login login(String password) {
    return new Credentials.Login(user, password);
  }

  private LoginTicket ticket(Proxmox api) {
    LoginTicket ticket = LoginTicket.of(api, user, password());
    if (!ticket.needsCode()) {
      return ticket;
    }
    if (ticket.requiresProxmoxLoginPage()) {
      throw new PivmException(
          ExitCode.NOT_PERMITTED,
          "The second factor of "
              + user
              + " is a passkey or security key, which only works in a browser.",
          "Add TOTP or recovery keys under Datacenter > Permissions > Two Factor, and try again.");
    }
    String code = prompt.answer("Code from " + user + "'s authenticator app: ");
    if (code == null) {
      throw new PivmException(
          ExitCode.NOT_PERMITTED,
          user
              + " uses two-factor authentication, but PIVM can't ask for the code without a terminal.",
          "Run it in a terminal, or log in as another user: --login USER@REALM");
    }
    return ticket.with(api, user, code);
  }

  private String password() {
    String given = SecretOption.read(call, "--password", "password");
    if (given != null) {
      return given;
    }
    @Nullable String typed = prompt.secret("Password of " + user + ": ");
    if (typed == null) {
      throw call.parsed()
          .usage("PIVM can't ask for the password without a terminal; provide it with --password");
    }
    return typed;
  }
}
