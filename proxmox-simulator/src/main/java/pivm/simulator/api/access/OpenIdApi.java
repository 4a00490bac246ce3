package pivm.simulator.api.access;

import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import pivm.simulator.api.call.Call;
import pivm.simulator.api.call.Router;
import pivm.simulator.json.Doc;
import pivm.simulator.state.ApiError;
import pivm.simulator.state.OpenId;
import pivm.simulator.state.User;

/**
 * {@code /access/openid}: logins with an external provider (pve-access-control, API2/OpenId.pm).
 */
final class OpenIdApi {
  private static final Pattern STATE =
      Pattern.compile("\\{\"csrf_token\":\"([^\"]+)\",\"realm\":\"([^\"]+)\"}");

  private OpenIdApi() {}

  static void register(Router router) {
    router.post("/access/openid/auth-url", OpenIdApi::address);
    router.post("/access/openid/login", OpenIdApi::login);
  }

  private static String address(Call call) {
    String realm = call.need("realm");
    var row = call.cluster().settings().rows("/access/domains").get(realm);
    if (row == null) {
      throw ApiError.die("authentication domain '" + realm + "' does not exist");
    }
    String type = String.valueOf(row.text("type"));
    if (!type.equals("openid")) {
      throw ApiError.die("wrong realm type (" + type + " != openid)");
    }
    OpenId.Pending begun = call.cluster().access().openId().begin(realm, call.need("redirect-url"));
    if (begun == null) {
      throw ApiError.die("too many pending openid auth request for realm " + realm);
    }
    String state = "{\"csrf_token\":\"" + begun.secret() + "\",\"realm\":\"" + realm + "\"}";
    return row.text("issuer-url")
        + "/authorize?response_type=code&client_id="
        + encoded(String.valueOf(row.text("client-id")))
        + "&state="
        + encoded(state)
        + "&code_challenge="
        + call.cluster().random().secret()
        + "&code_challenge_method=S256&redirect_uri="
        + encoded(begun.redirect())
        + "&scope=openid+email+profile&nonce="
        + call.cluster().random().secret()
        + "&display=page";
  }

  private static String encoded(String text) {
    return URLEncoder.encode(text, StandardCharsets.UTF_8);
  }

  private static Doc login(Call call) {
    User user = user(call);
    if (user == null) {
      throw ApiError.of(401, "authentication failure");
    }
    return AccessApi.loginResponse(call, user);
  }

  private static @Nullable User user(Call call) {
    var access = call.cluster().access();
    Matcher state = STATE.matcher(call.need("state"));
    OpenId.Pending begun =
        state.matches() ? access.openId().end(state.group(1), state.group(2)) : null;
    // The redirect URL must be the same as in the original request.
    if (begun == null || !begun.redirect().equals(call.need("redirect-url"))) {
      return null;
    }
    String name = access.openId().redeem(call.need("code"));
    if (name == null) {
      return null;
    }
    String id = name + "@" + begun.realm();
    var row = call.cluster().settings().rows("/access/domains").get(begun.realm());
    User known = access.users().get(id);
    if (known == null && row != null && "1".equals(row.text("autocreate"))) {
      return access.addUser(id);
    }
    return known != null && known.isEnabled() ? known : null;
  }
}
