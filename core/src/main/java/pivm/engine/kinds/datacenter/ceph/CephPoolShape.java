package pivm.engine.kinds.datacenter.ceph;

import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import pivm.engine.kinds.collection.ClusterCollection;
import pivm.engine.kinds.collection.KeyedShape;
import pivm.engine.kinds.collection.ObjectDifference;
import pivm.engine.kinds.collection.ObjectFacts;
import pivm.engine.kinds.collection.ObjectReader;
import pivm.engine.model.manifest.Setting;
import pivm.engine.model.operation.ObjectOperation;
import pivm.engine.model.plan.ChangeAction;
import pivm.proxmox.ApiCall;
import pivm.proxmox.json.Json;

/** The pools belong to the cluster, but are reached through a node that has Ceph. */
final class CephPoolShape extends KeyedShape {
  private static final List<String> HINTS =
      List.of("pg_num_min", "target_size", "target_size_ratio");

  CephPoolShape() {
    super("name");
  }

  @Override
  public SortedMap<String, Json.Obj> list(String path, ObjectReader reader) {
    return CephPools.read(reader).objects();
  }

  /** Proxmox answers for any name, and creating a pool again changes it. */
  @Override
  public boolean seemsMissing(String path, String key, ObjectReader reader) {
    return false;
  }

  @Override
  public List<ApiCall> calls(ClusterCollection row, ObjectDifference change, ObjectFacts facts) {
    CephPools pools = CephPools.read(facts.reader());
    String path = pools.path() + "/pool";
    List<String> names = pools.names(change.id());
    if (change.removes()) {
      return names.stream().map(name -> call(ApiCall.Method.DELETE, path, name)).toList();
    }
    SortedMap<String, String> values = Setting.values(change.written());
    change.written().keySet().forEach(name -> values.putIfAbsent(name, "0"));
    // Setting size resets min_size, and Proxmox skips a min_size that was the same before the call.
    String fewest =
        values.containsKey("size") ? change.after().getOrDefault("min_size", "2") : null;
    List<ApiCall> calls = new ArrayList<>();
    if (change.action() == ChangeAction.CREATE) {
      names = CephPools.created(change.id(), values.containsKey(CephPools.CODING));
      // The small metadata pool would get the hints too.
      SortedMap<String, String> later = take(values, names.size() > 1 ? HINTS : List.of());
      calls.add(
          new ApiCall(ApiCall.Method.POST, path, values)
              .with("name", change.id())
              .with("add_storages", false));
      calls.add(new ApiCall(ApiCall.Method.PUT, path + "/" + names.getFirst(), later));
    } else {
      if (!facts.isPlanned() && pools.isResizing(names.getFirst())) {
        // Proxmox skips a value whose text equals the present number, even if Ceph is heading for
        // another.
        values.computeIfPresent("pg_num", (_, number) -> "0" + number);
      }
      calls.add(
          new ApiCall(
              ApiCall.Method.PUT,
              path + "/" + names.getLast(),
              take(values, List.of("size", "min_size", "crush_rule"))));
      if (CephPoolRules.number(values, "pg_num_min", Integer.MAX_VALUE)
          < CephPoolRules.number(change.before(), "pg_num_min", 0)) {
        // Ceph refuses a pg_num below the old minimum.
        calls.add(
            new ApiCall(ApiCall.Method.PUT, path + "/" + names.getFirst(), take(values, HINTS)));
      }
      calls.add(new ApiCall(ApiCall.Method.PUT, path + "/" + names.getFirst(), values));
    }
    if (fewest != null) {
      calls.add(1, call(ApiCall.Method.PUT, path, names.getLast()).with("min_size", fewest));
    }
    calls.removeIf(call -> call.parameters().isEmpty());
    return List.copyOf(calls);
  }

  /** No plan would notice the reset of a min_size that isn't declared. */
  @Override
  public List<ApiCall> unfinished(ObjectOperation write, Json.Obj seen) {
    return write.following().stream()
        .filter(call -> {
          String fewest = call.parameters().get("min_size");
          return fewest != null && !fewest.equals(seen.text("min_size"));
        })
        .toList();
  }

  private static SortedMap<String, String> take(
      SortedMap<String, String> values, List<String> names) {
    var taken = new TreeMap<>(values);
    taken.keySet().retainAll(names);
    values.keySet().removeAll(names);
    return taken;
  }
}
