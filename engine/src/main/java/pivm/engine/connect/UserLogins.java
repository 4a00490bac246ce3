package pivm.engine.connect;

import java.util.List;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.AccessRights;
import pivm.engine.observe.Observer;
import pivm.proxmox.https.Credentials;
import pivm.proxmox.https.Endpoint;
import pivm.proxmox.https.HttpsProxmox;
import pivm.proxmox.https.HttpsSettings;

/** Logs people in to Proxmox and asks for their rights, without PIVM's own account. */
public record UserLogins(List<Endpoint> nodes) {
  /** The ticket still needs a code if the user has a second factor, and {@code code} is blank. */
  public LoginTicket login(String user, String password, String code) {
    try (var client = client(nodes, new Credentials.Login(user, ""))) {
      LoginTicket ticket = LoginTicket.of(client, user, password);
      return ticket.needsCode() && !ticket.requiresProxmoxLoginPage() && !code.isBlank()
          ? ticket.with(client, user, code)
          : ticket;
    }
  }

  /** Returns the address at which a realm's provider logs the user in. */
  public String signOn(String realm, String redirect) {
    try (var client = client(nodes, new Credentials.Login("", ""))) {
      return OpenIdLogin.address(client, realm, redirect);
    }
  }

  /** Only the node that started the login can complete it. */
  public static OpenIdLogin signedOn(Endpoint node, String state, String code, String redirect) {
    try (var client = client(List.of(node), new Credentials.Login("", ""))) {
      return OpenIdLogin.of(client, state, code, redirect);
    }
  }

  /** Returns null if Proxmox doesn't tell the account's rights. */
  public @Nullable AccessRights rights(String account, Credentials credentials) {
    try (var own = client(nodes, credentials)) {
      return Observer.rightsOf(own, account);
    }
  }

  private static HttpsProxmox client(List<Endpoint> nodes, Credentials credentials) {
    return new HttpsProxmox(HttpsSettings.of(nodes, credentials));
  }
}
