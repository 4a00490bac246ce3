package pivm.engine.kinds.datacenter.node;

import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import pivm.engine.kinds.collection.ClusterCollection;
import pivm.engine.kinds.collection.ObjectDifference;
import pivm.engine.kinds.collection.ObjectFacts;
import pivm.engine.kinds.collection.ObjectReader;
import pivm.engine.kinds.collection.ObjectShape;
import pivm.engine.kinds.network.HostsFile;
import pivm.proxmox.ApiCall;
import pivm.proxmox.config.Subnet;
import pivm.proxmox.json.Json;
import pivm.proxmox.schema.ApiTable;

/** The addresses in a node's hosts file. Each change writes the whole file. */
final class HostsShape extends ObjectShape {
  static HostsFile file(String path, ObjectReader reader) {
    return HostsFile.of(reader.call(ApiCall.get(path)));
  }

  @Override
  public SortedMap<String, Json.Obj> list(String path, ObjectReader reader) {
    var entries = new TreeMap<String, Json.Obj>();
    file(path, reader)
        .byAddress()
        .forEach((address, names) ->
            entries.put(
                Subnet.shortened(address),
                Json.object().put("names", String.join("\n", names)).build()));
    // The resolver skips a line that doesn't begin with an address.
    entries.keySet().removeIf(address -> Subnet.address(address) == null);
    return entries;
  }

  @Override
  public ApiCall call(ApiCall.Method method, String path, String key) {
    return method == ApiCall.Method.GET ? ApiCall.get(path) : ApiCall.post(path);
  }

  @Override
  public Map<String, ApiTable.Parameter> parameters(ApiCall.Method method, String path) {
    return Map.of();
  }

  /** Returns the file after the plan's earlier changes. */
  static HostsFile before(ObjectDifference change, ObjectFacts facts) {
    ClusterCollection row = NodeRows.HOSTS;
    String node = row.owner(change.id());
    HostsFile file = file(row.path(node), facts.reader()).tidied();
    if (!facts.isPlanned()) {
      return file;
    }
    var entries = new TreeMap<String, List<String>>();
    file.byAddress().keySet().stream()
        .filter(address -> Subnet.address(address) != null)
        .forEach(address -> entries.put(Subnet.shortened(address), List.of()));
    facts
        .objects()
        .forEach((id, values) -> {
          if (row.owner(id).equals(node)) {
            entries.put(row.key(id), names(values));
          }
        });
    return file.with(entries);
  }

  static HostsFile after(HostsFile before, ObjectDifference change) {
    return before.with(Map.of(NodeRows.HOSTS.key(change.id()), names(change.after())));
  }

  static List<String> names(Map<String, String> values) {
    return values.getOrDefault("names", "").lines().toList();
  }

  /** A plan's call has no digest, because the steps before it change the file. */
  @Override
  public List<ApiCall> calls(ClusterCollection row, ObjectDifference change, ObjectFacts facts) {
    HostsFile next = after(before(change, facts), change);
    ApiCall call = row.call(ApiCall.Method.POST, change.id()).with("data", next.text());
    return List.of(facts.isPlanned() ? call : call.with("digest", next.digest()));
  }
}
