package pivm.simulator.api.access;

import java.util.ArrayList;
import java.util.List;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;
import pivm.simulator.api.call.Call;
import pivm.simulator.api.call.Router;
import pivm.simulator.json.Doc;
import pivm.simulator.state.Access;
import pivm.simulator.state.ApiError;
import pivm.simulator.state.User;
import pivm.simulator.state.User.Token;

/** {@code /access/users/{userid}/token}. */
final class TokenApi {
  private static final String PATH = "/access/users/{userid}/token";
  private static final String ONE = PATH + "/{tokenid}";

  private TokenApi() {}

  static void register(Router router) {
    router.get(PATH, TokenApi::list);
    router.get(ONE, c -> shown(existing(c)));
    router.post(ONE, TokenApi::create);
    router.put(ONE, TokenApi::update);
    router.delete(ONE, TokenApi::delete);
  }

  static boolean exists(Access access, String id) {
    int separator = id.indexOf('!');
    var user = separator < 0 ? null : access.users().get(id.substring(0, separator));
    return user != null && user.tokens().containsKey(id.substring(separator + 1));
  }

  static Doc shown(Token token) {
    return new Doc()
        .put("privsep", token.separated() ? 1 : 0)
        .put("expire", token.expire())
        .putIfPresent("comment", token.comment());
  }

  private static List<Doc> list(Call call) {
    List<Doc> found = new ArrayList<>();
    UserApi.existing(call)
        .tokens()
        .forEach((id, token) -> found.add(shown(token).put("tokenid", id)));
    return found;
  }

  private static Token existing(Call call) {
    var user = UserApi.existing(call);
    var token = user.tokens().get(call.need("tokenid"));
    if (token == null) {
      throw ApiError.die(
          "no such token '" + call.need("tokenid") + "' for user '" + user.id() + "'");
    }
    return token;
  }

  private static Doc create(Call call) {
    var user = UserApi.existing(call);
    String id = call.need("tokenid");
    if (user.tokens().containsKey(id)) {
      throw ApiError.parameter("tokenid", "Token already exists.");
    }
    call.cluster().checkWritable("", "user_cfg");
    var token =
        new Token(
            call.cluster().random().uuid(),
            !"0".equals(call.get("privsep")),
            permittedExpiry(call),
            UserApi.stored(call.get("comment")));
    user.tokens().put(id, token);
    call.cluster().changed();
    var info = new Doc();
    info.put("privsep", call.has("privsep") ? call.need("privsep") : (Object) 1)
        .putIfPresent("comment", token.comment());
    info.putIfPresent("expire", call.get("expire"));
    return new Doc()
        .put("full-tokenid", user.id() + "!" + id)
        .put("info", info)
        .put("value", token.secret());
  }

  /** Applies the datacenter's {@code token-policy} (pve-access-control, AccessControl.pm). */
  private static long permittedExpiry(Call call) {
    ToLongFunction<String> policy = part -> call.cluster().optionPart("token-policy", part, 0);
    long lifetime = policy.applyAsLong("max-lifetime");
    long latest = lifetime == 0 ? Long.MAX_VALUE : call.cluster().time().seconds() + lifetime;
    long expire = call.number("expire", 0);
    if (expire == 0 && lifetime > 0 && policy.applyAsLong("default-to-max-lifetime") == 1) {
      expire = latest;
    }
    if (expire == 0 && (lifetime > 0 || policy.applyAsLong("require-expiry") == 1)) {
      throw ApiError.die("the datacenter token policy requires an expiration date");
    } else if (expire > latest) {
      throw ApiError.die("the expiration date exceeds the maximum of the datacenter token policy");
    } else if ("0".equals(call.get("privsep"))
        && policy.applyAsLong("require-privilege-separation") == 1) {
      throw ApiError.die("the datacenter token policy requires privilege separation");
    }
    return expire;
  }

  private static Doc update(Call call) {
    var old = existing(call);
    User user = UserApi.existing(call);
    call.cluster().checkWritable("updating token info failed: ", "user_cfg");
    var deleted = Call.list(call.get("delete"));
    for (String name : deleted) {
      if (!name.equals("comment")) {
        throw ApiError.parameter("delete", "unknown option '" + name + "'");
      }
    }
    boolean fresh = call.flag("regenerate");
    var token =
        new Token(
            fresh ? call.cluster().random().uuid() : old.secret(),
            call.has("privsep") ? call.flag("privsep") : old.separated(),
            call.number("expire", old.expire()),
            deleted.isEmpty()
                ? UserApi.stored(call.get("comment", old.comment() == null ? "" : old.comment()))
                : null);
    user.tokens().put(call.need("tokenid"), token);
    call.cluster().changed();
    var doc = shown(token).putIfPresent("privsep", call.get("privsep"));
    if (fresh) {
      doc.put("full-tokenid", user.id() + "!" + call.need("tokenid")).put("value", token.secret());
    }
    return doc;
  }

  private static @Nullable Void delete(Call call) {
    existing(call);
    var user = UserApi.existing(call);
    call.cluster().checkWritable("deleting token failed: ", "user_cfg");
    user.tokens().remove(call.need("tokenid"));
    call.cluster().access().forget("token", user.id() + "!" + call.need("tokenid"));
    call.cluster().changed();
    return null;
  }
}
