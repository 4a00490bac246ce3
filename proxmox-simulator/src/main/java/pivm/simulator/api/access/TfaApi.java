package pivm.simulator.api.access;

import java.util.List;
import pivm.simulator.api.call.Call;
import pivm.simulator.api.call.Router;
import pivm.simulator.json.Doc;
import pivm.simulator.state.User;

/** {@code /access/tfa}: the second factors of all users, and whether those factors are locked. */
final class TfaApi {
  private TfaApi() {}

  static void register(Router router) {
    router.get("/access/tfa", TfaApi::list);
    router.get("/access/tfa/{userid}", call -> entries(UserApi.existing(call)));
    router.put("/access/users/{userid}/unlock-tfa", TfaApi::unlock);
  }

  private static List<Doc> list(Call call) {
    boolean all = call.permissions().mayAny("/access/groups", "User.Modify", "Sys.Audit");
    return call.cluster().access().users().values().stream()
        .filter(user -> !user.factors().isEmpty() && (all || user.id().equals(call.authId())))
        .map(user ->
            new Doc()
                .put("userid", user.id())
                .put("entries", entries(user))
                .putIfPresent("totp-locked", user.factors().codesLocked() ? 1 : null))
        .toList();
  }

  private static List<Doc> entries(User user) {
    return user.factors().kinds().stream()
        .map(kind -> new Doc().put("type", kind).put("id", kind))
        .toList();
  }

  private static int unlock(Call call) {
    return UserApi.existing(call).factors().unlock() ? 1 : 0;
  }
}
