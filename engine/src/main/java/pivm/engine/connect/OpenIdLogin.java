package pivm.engine.connect;

import pivm.proxmox.ApiCall;
import pivm.proxmox.Proxmox;
import pivm.proxmox.json.Json;

/**
 * A login to Proxmox VE through an OpenID provider (pve-access-control, src/PVE/API2/OpenId.pm).
 * The login must be completed within ten minutes, on the node that started it.
 *
 * @param user {@code USER@REALM}
 */
public record OpenIdLogin(String user, String ticket) {

  /**
   * Starts a login.
   *
   * @param redirect the address to which the provider returns the browser; it has to be registered
   *     there
   * @return the address to open in the browser
   */
  public static String address(Proxmox anonymous, String realm, String redirect) {
    ApiCall call = ApiCall.post("/access/openid/auth-url");
    return String.valueOf(
        anonymous.call(call.with("realm", realm).with("redirect-url", redirect)).asText());
  }

  /**
   * Completes a login.
   *
   * @param state the state that the browser returned
   * @param code the code that the browser returned
   * @throws pivm.proxmox.ProxmoxException.Unauthenticated if the login is refused
   */
  public static OpenIdLogin of(Proxmox anonymous, String state, String code, String redirect) {
    Json.Obj answer =
        anonymous
            .call(
                ApiCall.post("/access/openid/login")
                    .with("state", state)
                    .with("code", code)
                    .with("redirect-url", redirect))
            .asObject();
    return new OpenIdLogin(answer.text("username", ""), answer.text("ticket", ""));
  }

  @Override
  public String toString() {
    return "a login of " + user;
  }
}
