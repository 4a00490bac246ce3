package pivm.engine.kinds.datacenter.sdn;

import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import pivm.engine.kinds.collection.ClusterCollection;
import pivm.engine.kinds.collection.ObjectDifference;
import pivm.engine.kinds.collection.ObjectFacts;
import pivm.engine.kinds.collection.ObjectReader;
import pivm.engine.kinds.collection.ObjectShape;
import pivm.engine.model.plan.ChangeAction;
import pivm.proxmox.ApiCall;
import pivm.proxmox.json.Json;

/** A subnet's key is its network. The API calls it {@code ZONE-ADDRESS-PREFIX} once it exists. */
final class SubnetShape extends ObjectShape {
  /** Each vnet needs its own call, so this shares the one that finds pending changes. */
  @Override
  public SortedMap<String, Json.Obj> list(String path, ObjectReader reader) {
    List<Json.Obj> listed = reader.call(SdnState.withPending(path)).objects();
    if (listed.stream().anyMatch(one -> one.has("state"))) {
      listed = reader.call(ApiCall.get(path)).objects();
    }
    var subnets = new TreeMap<String, Json.Obj>();
    listed.forEach(one -> subnets.put(one.text("cidr", ""), one));
    return subnets;
  }

  @Override
  public ApiCall call(ApiCall.Method method, String path, String key) {
    return method == ApiCall.Method.POST
        ? ApiCall.post(path).with("type", "subnet").with("subnet", key)
        : new ApiCall(method, path + "/" + key.replace('/', '-'), new TreeMap<>());
  }

  @Override
  public List<ApiCall> calls(ClusterCollection row, ObjectDifference change, ObjectFacts facts) {
    if (change.action() == ChangeAction.CREATE) {
      return super.calls(row, change, facts);
    }
    String name =
        Objects.requireNonNull(facts.reader().object(row, change.id())).text("subnet", "");
    ApiCall call =
        call(
            change.removes() ? ApiCall.Method.DELETE : ApiCall.Method.PUT,
            row.path(row.owner(change.id())),
            name);
    return List.of(change.removes() ? call : withFields(call, row, change));
  }
}
