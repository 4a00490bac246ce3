package pivm.engine.kinds.datacenter.ceph;

import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import pivm.engine.kinds.collection.ObjectReader;
import pivm.proxmox.ApiCall;
import pivm.proxmox.ProxmoxException;
import pivm.proxmox.ProxmoxMessages;
import pivm.proxmox.json.Json;

/**
 * Ceph's pools, as a node with Ceph lists them. For erasure coding, Proxmox creates the pools
 * {@code ID-data} and {@code ID-metadata}, which count as one object.
 *
 * @param path that node's {@code /nodes/NODE/ceph}; null if the cluster has no Ceph
 */
record CephPools(@Nullable String path, SortedMap<String, Json.Obj> listed) {
  static final String CODING = "erasure-coding";
  private static final String DATA = "-data";
  private static final String METADATA = "-metadata";

  static CephPools read(ObjectReader reader) {
    ProxmoxException unknown = null;
    Set<String> nodes = reader.inventory().nodes().keySet();
    List<String> online = nodes.stream().filter(reader.inventory()::online).toList();
    for (String node : online) {
      String path = "/nodes/" + node + "/ceph";
      try {
        var listed = new TreeMap<String, Json.Obj>();
        reader
            .call(ApiCall.get(path + "/pool"))
            .objects()
            .forEach(pool -> listed.put(pool.text("pool_name", ""), pool));
        return new CephPools(path, listed);
      } catch (ProxmoxException.NodeUnreachable away) {
        unknown = away;
      } catch (ProxmoxException refused) {
        if (!ProxmoxMessages.isWithoutCeph(ObjectReader.reason(refused))) {
          throw refused;
        }
      }
    }
    if (unknown != null) {
      throw unknown;
    }
    if (online.size() < nodes.size()) {
      throw new ProxmoxException.NodeUnreachable(
          ApiCall.get("/nodes"), "no online node has Ceph, but an offline one may", false);
    }
    return new CephPools(null, new TreeMap<>());
  }

  /** Returns the names that a new object's pools get. */
  static List<String> created(String id, boolean coded) {
    return coded ? List.of(id + DATA, id + METADATA) : List.of(id);
  }

  /** Returns an existing object's pools, the one with the data first. */
  List<String> names(String id) {
    return created(
        id, !listed.containsKey(id) && isCoded(id + DATA) && listed.containsKey(id + METADATA));
  }

  boolean isCoded(String name) {
    return "erasure".equals(pool(name).text("type"));
  }

  /** True while Ceph splits or merges a pool's placement groups. */
  boolean isResizing(String name) {
    return !Objects.equals(groups(pool(name)).asText(), pool(name).text("pg_num"));
  }

  Json.Obj pool(String name) {
    return listed.getOrDefault(name, Json.object().build());
  }

  SortedMap<String, Json.Obj> objects() {
    var objects = new TreeMap<String, Json.Obj>();
    for (String name : listed.keySet()) {
      String stem = name.replaceFirst("-(meta)?data$", "");
      objects.computeIfAbsent(names(stem).contains(name) ? stem : name, this::object);
    }
    return objects;
  }

  private Json.Obj object(String id) {
    Json.Obj data = pool(names(id).getFirst());
    Json.Obj copies = pool(names(id).getLast());
    Json.Obj scaling = data.get("autoscale_status").asObject();
    Json.Builder object =
        data
            .only(List.of("pg_autoscale_mode", "pg_num_min", "target_size", "target_size_ratio"))
            .toBuilder()
            .put("pg_num", groups(data))
            .put("size", copies.get("size"))
            .put("min_size", copies.get("min_size"))
            .put("crush_rule", copies.get("crush_rule_name"))
            .put(
                "application",
                String.join(",", data.get("application_metadata").asObject().members().keySet()));
    // Proxmox doesn't show the profile, but size is k + m, and the overhead is size / k.
    double overhead = Double.parseDouble(scaling.text("raw_used_rate", "0"));
    if (isCoded(names(id).getFirst()) && overhead > 1) {
      long chunks = data.integer("size", 0);
      long k = Math.round((double) chunks / overhead);
      object.put(CODING, "k=" + k + ",m=" + (chunks - k));
    }
    return object.build();
  }

  /** Returns the number of placement groups that a pool has, or is on its way to. */
  private static Json groups(Json.Obj pool) {
    Json.Obj scaling = pool.get("autoscale_status").asObject();
    return scaling.has("pg_num_target") ? scaling.get("pg_num_target") : pool.get("pg_num");
  }
}
