package pivm.engine.kinds.datacenter.access;

import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import pivm.engine.kinds.collection.ClusterCollection;
import pivm.engine.kinds.collection.ObjectDifference;
import pivm.engine.kinds.collection.ObjectFacts;
import pivm.engine.kinds.collection.ObjectReader;
import pivm.engine.kinds.collection.ObjectShape;
import pivm.engine.model.access.AccessHolder;
import pivm.proxmox.ApiCall;
import pivm.proxmox.json.Json;

/** Tokens are read from the list of users, because their own list requires User.Modify. */
final class TokenShape extends ObjectShape {
  @Override
  public SortedMap<String, Json.Obj> list(String path, ObjectReader reader) {
    var tokens = new TreeMap<String, Json.Obj>();
    UserShape.users(reader)
        .forEach((id, user) -> {
          for (Json.Obj token : user.get("tokens").objects()) {
            String name = id + "!" + token.text("tokenid", "");
            tokens.put(
                name,
                Expiry.read(token)
                    .without("tokenid")
                    .with(
                        AccessNames.PROVIDED,
                        Json.of(
                            user.flag(AccessNames.PROVIDED) || AccessNames.isPersonalToken(name))));
          }
        });
    return tokens;
  }

  @Override
  public ApiCall call(ApiCall.Method method, String path, String key) {
    return new ApiCall(
        method,
        path
            + "/"
            + AccessHolder.account(key).user()
            + "/token/"
            + key.substring(key.lastIndexOf('!') + 1),
        new TreeMap<>());
  }

  @Override
  public List<ApiCall> calls(ClusterCollection row, ObjectDifference change, ObjectFacts facts) {
    return super.calls(row, AccountDefaults.written(change), facts);
  }
}
