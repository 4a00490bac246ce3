package pivm.engine.kinds.datacenter.access;

import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import pivm.engine.kinds.collection.ClusterCollection;
import pivm.engine.kinds.collection.KeyedShape;
import pivm.engine.kinds.collection.ObjectDifference;
import pivm.engine.kinds.collection.ObjectFacts;
import pivm.engine.kinds.collection.ObjectReader;
import pivm.proxmox.ApiCall;
import pivm.proxmox.json.Json;

/** Reads all users, with their groups and tokens, in one call. */
final class UserShape extends KeyedShape {
  UserShape() {
    super("userid");
  }

  static SortedMap<String, Json.Obj> users(ObjectReader reader) {
    var users = new TreeMap<String, Json.Obj>();
    for (Json.Obj user : reader.call(ApiCall.get("/access/users").with("full", true)).objects()) {
      String id = user.text("userid", "");
      boolean own = AccessNames.isPivms(user);
      // In old configurations, keys holds the secrets of second factors.
      users.put(
          id,
          Expiry.read(user)
              .without("userid")
              .without("keys")
              .with(AccessNames.PROVIDED, Json.of(own)));
    }
    return users;
  }

  @Override
  public SortedMap<String, Json.Obj> list(String path, ObjectReader reader) {
    return users(reader);
  }

  @Override
  public List<ApiCall> calls(ClusterCollection row, ObjectDifference change, ObjectFacts facts) {
    return super.calls(row, AccountDefaults.written(change), facts);
  }
}
