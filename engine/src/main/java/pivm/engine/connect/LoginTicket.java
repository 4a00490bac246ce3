package pivm.engine.connect;

import java.util.Locale;
import pivm.proxmox.ApiCall;
import pivm.proxmox.Proxmox;
import pivm.proxmox.json.Json;
import pivm.proxmox.json.JsonText;

/**
 * A user's login to Proxmox VE (pve-access-control, src/PVE/API2/AccessControl.pm,
 * create_ticket_do). A valid ticket can be used as the password.
 *
 * @param needsCode true if the ticket is only valid for entering the second factor
 * @param user as Proxmox spells it, which a realm that ignores case may do otherwise than the
 *     person
 */
public record LoginTicket(String text, boolean needsCode, String user) {
  /**
   * Marks a ticket that still needs a second factor; the marker is followed by JSON that lists the
   * user's types of second factor (proxmox-tfa, src/api/mod.rs).
   */
  private static final String ASKED = "!tfa!";

  private static final ApiCall CALL = ApiCall.post("/access/ticket");

  /**
   * @param anonymous a connection without credentials of its own
   * @throws pivm.proxmox.ProxmoxException.Unauthenticated if the login is refused
   */
  public static LoginTicket of(Proxmox anonymous, String user, String password) {
    return read(anonymous.call(CALL.with("username", user).with("password", password)));
  }

  /**
   * Completes the login with a code from an authenticator app or a YubiKey, or with a recovery key.
   */
  public LoginTicket with(Proxmox anonymous, String user, String code) {
    return read(
        anonymous.call(
            CALL.with("username", user)
                .with("tfa-challenge", text)
                .with("password", response(code.replaceAll("\\s", "")))));
  }

  /**
   * Uses Proxmox's own rules to determine which type of code was entered. Proxmox compares recovery
   * keys literally, in the form in which it displayed them.
   */
  private static String response(String code) {
    if (code.matches("\\d{6,8}")) {
      return "totp:" + code;
    }
    if (code.matches("[cbdefghijklnrtuv]{32,48}")) {
      return "yubico:" + code;
    }
    String key = code.toLowerCase(Locale.ROOT);
    return "recovery:" + (key.matches("[0-9a-f]{16}") ? key.replaceAll("(.{4})(?!$)", "$1-") : key);
  }

  /**
   * True if the second factor only works on Proxmox's own login page. Browsers bind a passkey to
   * one address.
   */
  public boolean requiresProxmoxLoginPage() {
    String[] parts = text.split(":");
    if (!needsCode || parts.length < 2 || !parts[1].startsWith(ASKED)) {
      return false;
    }
    try {
      String asked = parts[1].substring(ASKED.length()).replace("%3A", ":").replace("%25", "%");
      Json.Obj kinds = JsonText.read(asked).asObject();
      return !kinds.flag("totp")
          && !kinds.flag("yubico")
          && kinds.get("recovery").elements().isEmpty()
          && !kinds.members().isEmpty();
    } catch (JsonText.Malformed unknown) {
      return false;
    }
  }

  private static LoginTicket read(Json answer) {
    return new LoginTicket(
        answer.asObject().text("ticket", ""),
        answer.asObject().flag("NeedTFA"),
        answer.asObject().text("username", ""));
  }

  @Override
  public String toString() {
    return needsCode ? "half a ticket" : "a ticket";
  }
}
