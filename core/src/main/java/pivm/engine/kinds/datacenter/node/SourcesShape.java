package pivm.engine.kinds.datacenter.node;

import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;
import pivm.engine.kinds.collection.ClusterCollection;
import pivm.engine.kinds.collection.ObjectDifference;
import pivm.engine.kinds.collection.ObjectFacts;
import pivm.engine.kinds.collection.ObjectReader;
import pivm.engine.kinds.collection.ObjectShape;
import pivm.proxmox.ApiCall;
import pivm.proxmox.json.Json;
import pivm.proxmox.schema.ApiTable;

/** Enables and disables package sources. The API can't remove one. */
final class SourcesShape extends ObjectShape {
  @Override
  public SortedMap<String, Json.Obj> list(String path, ObjectReader reader) {
    return PackageSources.read(path, reader).objects();
  }

  /** A file that Proxmox can't parse may hold any source. */
  @Override
  public @Nullable String gap(String path, ObjectReader reader) {
    return PackageSources.read(path, reader).answer().get("errors").objects().stream()
        .map(error -> "Proxmox can't parse " + error.text("path") + "; correct it on the node")
        .findFirst()
        .orElse(null);
  }

  /** In this API, PUT adds and POST changes. */
  @Override
  public ApiCall call(ApiCall.Method method, String path, String key) {
    return method == ApiCall.Method.GET
        ? ApiCall.get(path)
        : method == ApiCall.Method.POST
            ? ApiCall.put(path).with("handle", key)
            : ApiCall.post(path);
  }

  @Override
  public Map<String, ApiTable.Parameter> parameters(ApiCall.Method method, String path) {
    return Map.of();
  }

  /** Some releases would add an existing source twice, so it is addressed by its position. */
  @Override
  public List<ApiCall> calls(ClusterCollection row, ObjectDifference change, ObjectFacts facts) {
    String id = change.id();
    boolean enabled = SourcesRules.isEnabled(change.after());
    List<PackageSources.Entry> entries =
        PackageSources.read(row.path(row.owner(id)), facts.reader()).switched(row.key(id), enabled);
    if (enabled && entries.isEmpty()) {
      return List.of(row.call(ApiCall.Method.POST, id));
    }
    return entries.stream()
        .map(one ->
            row.call(ApiCall.Method.PUT, id)
                .with("path", one.path())
                .with("index", one.index())
                .with("enabled", enabled))
        .toList();
  }
}
