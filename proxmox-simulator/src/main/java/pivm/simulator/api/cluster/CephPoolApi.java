package pivm.simulator.api.cluster;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import pivm.simulator.api.call.Call;
import pivm.simulator.api.call.Router;
import pivm.simulator.json.Doc;
import pivm.simulator.state.ApiError;
import pivm.simulator.state.Ceph;
import pivm.simulator.state.CephPool;
import pivm.simulator.state.Storage;
import pivm.simulator.state.Volume;

/** Ceph's pools (pve-manager, PVE/API2/Ceph/Pool.pm and PVE/Ceph/Tools.pm). */
final class CephPoolApi {
  private static final String CEPH = "/nodes/{node}/ceph/";
  private static final String POOL = CEPH + "pool/{name}";

  /** In the order in which Proxmox sets them. */
  private static final List<String> SETTINGS =
      List.of(
          "size",
          "application",
          "crush_rule",
          "min_size",
          "pg_autoscale_mode",
          "pg_num",
          "pg_num_min",
          "target_size",
          "target_size_ratio");

  private CephPoolApi() {}

  static void register(Router router) {
    router.get(
        CEPH + "pool",
        call -> ceph(call).pools().keySet().stream().map(name -> listed(call, name)).toList());
    router.get(POOL + "/status", CephPoolApi::status);
    router.post(CEPH + "pool", CephPoolApi::create);
    router.put(POOL, CephPoolApi::change);
    router.delete(POOL, CephPoolApi::destroy);
    router.get(
        CEPH + "rules", call -> rules(call).stream().map(name -> Doc.of("name", name)).toList());
    router.get(CEPH + "crush", CephPoolApi::crushMap);
    router.get(CEPH + "fs", CephPoolApi::fileSystems);
  }

  private static Ceph ceph(Call call) {
    return call.cluster().ceph().installed(call.node());
  }

  private static CephPool pool(Call call, String name) {
    var pool = ceph(call).pools().get(name);
    if (pool == null) {
      throw ApiError.die(
          "error with 'osd pool get': mon_cmd failed - unrecognized pool '" + name + "'");
    }
    return pool;
  }

  private static List<String> rules(Call call) {
    return ceph(call).pools().values().stream()
        .map(pool -> pool.options().getOrDefault("crush_rule", ""))
        .distinct()
        .toList();
  }

  /** Only has the rules, each of which spreads the copies over all hosts. */
  private static String crushMap(Call call) {
    List<String> rules = rules(call);
    return rules.stream()
        .map(name ->
            """
            rule %s {
            \tid %d
            \ttype replicated
            \tstep take default
            \tstep chooseleaf firstn 0 type host
            \tstep emit
            }
            """
                .formatted(name, rules.indexOf(name)))
        .collect(Collectors.joining());
  }

  private static List<Doc> fileSystems(Call call) {
    List<Doc> found = new ArrayList<>();
    ceph(call)
        .pools()
        .forEach((name, pool) -> {
          String fs = pool.options().get("fs");
          if (fs != null) {
            found.add(
                Doc.of("name", fs)
                    .put("metadata_pool", fs + "_metadata")
                    .put("data_pool", name)
                    .put("data_pools", List.of(name)));
          }
        });
    return found;
  }

  private static Doc shown(CephPool pool) {
    var doc = Doc.of("pg_autoscale_mode", pool.options().get("pg_autoscale_mode"));
    for (String name : List.of("size", "min_size", "pg_num", "pg_num_min", "target_size")) {
      doc.put(name, pool.options().containsKey(name) ? Long.valueOf(pool.number(name)) : null);
    }
    String ratio = pool.options().get("target_size_ratio");
    return doc.put("target_size_ratio", ratio == null ? null : Double.valueOf(ratio));
  }

  private static int id(Call call, String name) {
    return List.copyOf(ceph(call).pools().keySet()).indexOf(name) + 1;
  }

  private static Doc listed(Call call, String name) {
    var pool = pool(call, name);
    double rate = (double) pool.number("size") / (double) Math.max(1, pool.number("k"));
    long stored =
        pool.number("stored")
            + storages(call, name).stream()
                .flatMap(one -> one.space(call.node()).volumes().stream())
                .mapToLong(Volume::size)
                .sum();
    String rule = pool.options().getOrDefault("crush_rule", "");
    String application = pool.options().get("application");
    return shown(pool)
        .put("pool", id(call, name))
        .put("pool_name", name)
        .put("type", pool.isCoded() ? "erasure" : "replicated")
        .put("crush_rule", rules(call).indexOf(rule))
        .put("crush_rule_name", rule)
        .put(
            "application_metadata",
            application == null ? new Doc() : Doc.of(application, new Doc()))
        .put("bytes_used", Math.round((double) stored * rate))
        .put(
            "autoscale_status",
            Doc.of("pg_num_target", pool.targetGroups()).put("raw_used_rate", rate));
  }

  private static Doc status(Call call) {
    String name = call.need("name");
    var pool = pool(call, name);
    return shown(pool)
        .put("id", id(call, name))
        .put("name", name)
        .put("crush_rule", pool.options().get("crush_rule"))
        .put("pgp_num", pool.number("pg_num"))
        .putIfPresent(
            "application_list",
            call.flag("verbose") ? Call.list(pool.options().get("application")) : null);
  }

  private static List<Storage> storages(Call call, String pool) {
    return call.cluster().storages().all().stream()
        .filter(one ->
            one.type().equals("rbd")
                && (pool.equals(one.options().getOrDefault("pool", "rbd"))
                    || pool.equals(one.options().get("data-pool"))))
        .toList();
  }

  private static Map<String, String> settings(Call call) {
    Map<String, String> values = new TreeMap<>();
    SETTINGS.stream().filter(call::has).forEach(name -> values.put(name, call.need(name)));
    values.computeIfPresent(
        "target_size",
        (_, size) ->
            Long.toString(
                (long)
                    Math.scalb(
                        Double.parseDouble(size.replaceFirst("[KMGT]", "")),
                        10 * ("KMGT".indexOf(size.charAt(size.length() - 1)) + 1))));
    return values;
  }

  /** Creating a pool that exists changes it. */
  private static String create(Call call) {
    call.cluster().checkQuorum();
    var ceph = ceph(call);
    String name = call.need("name");
    var values = settings(call);
    Map.of(
            "size",
            "3",
            "min_size",
            "2",
            "pg_num",
            "128",
            "application",
            "rbd",
            "pg_autoscale_mode",
            "warn")
        .forEach(values::putIfAbsent);
    String coding = call.get("erasure-coding");
    return call.task(
        call.node(),
        "cephcreatepool",
        name,
        _ -> {
          String replicated = coding == null ? name : name + "-metadata";
          var storage =
              new TreeMap<>(Map.of("pool", replicated, "krbd", "0", "content", "images,rootdir"));
          if (coding != null) {
            long k = Long.parseLong(coding.replaceFirst("(.*,)?k=(\\d+).*", "$2"));
            long m = Long.parseLong(coding.replaceFirst("(.*,)?m=(\\d+).*", "$2"));
            var data = ceph.addPool(name + "-data");
            data.options()
                .putAll(
                    Map.of(
                        "k",
                        "" + k,
                        "size",
                        "" + (k + m),
                        "min_size",
                        "" + (k + Math.min(1, m - 1)),
                        "crush_rule",
                        name + "-data"));
            var ofData = new TreeMap<>(values);
            ofData.remove("min_size");
            set(call, data, ofData);
            values.put("pg_num", "32");
            storage.put("data-pool", name + "-data");
          }
          set(call, ceph.addPool(replicated), values);
          if (call.has("add_storages") ? call.flag("add_storages") : coding != null) {
            if (call.cluster().storages().find(name) != null) {
              throw ApiError.die(
                  "adding PVE storage for ceph pool '"
                      + name
                      + "' failed: create storage failed: storage ID '"
                      + name
                      + "' already defined");
            }
            call.cluster().storages().define(name, "rbd", storage, 1L << 40);
            call.cluster().changed();
          }
        });
  }

  private static String change(Call call) {
    ceph(call);
    String name = call.need("name");
    return call.task(
        call.node(), "cephsetpool", name, _ -> set(call, pool(call, name), settings(call)));
  }

  /** A value that the pool had before the call is skipped, even if {@code size} has reset it. */
  private static void set(Call call, CephPool pool, Map<String, String> values) {
    var before = Map.copyOf(pool.options());
    var refused = new TreeSet<String>();
    for (String name : SETTINGS) {
      String value = values.get(name);
      if (value == null
          || value.equals(before.get(name))
          || (pool.isCoded() && name.matches("size|crush_rule"))) {
        continue;
      }
      if ((name.equals("crush_rule") && !rules(call).contains(value)) || !pool.set(name, value)) {
        refused.add(name);
      }
    }
    if (!refused.isEmpty()) {
      throw ApiError.die("Could not set: " + String.join(", ", refused));
    }
  }

  private static String destroy(Call call) {
    var ceph = ceph(call);
    String name = call.need("name");
    return call.task(
        call.node(),
        "cephdestroypool",
        name,
        _ -> {
          for (var storage : storages(call, name)) {
            if (!call.flag("force") && !storage.space(call.node()).volumes().isEmpty()) {
              throw ApiError.die(
                  "ceph pool '" + name + "' still in use by storage '" + storage.id() + "'");
            }
          }
          if (pool(call, name).options().containsKey("fs")) {
            throw ApiError.die(
                "error with 'osd pool delete': mon_cmd failed - pool '"
                    + name
                    + "' is in use by CephFS");
          }
          ceph.pools().remove(name);
          if (call.flag("remove_storages")) {
            storages(call, name).forEach(one -> call.cluster().storages().remove(one.id()));
            call.cluster().changed();
          }
        });
  }
}
