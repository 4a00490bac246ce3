package pivm.engine.kinds.datacenter.ceph;

import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import pivm.engine.kinds.collection.CollectionField;
import pivm.engine.kinds.collection.CollectionRules;
import pivm.engine.kinds.collection.DesiredObject;
import pivm.engine.kinds.collection.ObjectDifference;
import pivm.engine.kinds.collection.ObjectFacts;
import pivm.engine.kinds.collection.ObjectReview;
import pivm.engine.kinds.collection.ObjectRunChanges;
import pivm.engine.model.manifest.Setting;
import pivm.engine.model.plan.ChangeAction;
import pivm.engine.model.plan.UndoRemainder;
import pivm.engine.text.SizeText;
import pivm.proxmox.ApiCall;
import pivm.proxmox.json.Json;

/** Protects the data in Ceph's pools. Proxmox only looks for the disks of its own storages. */
final class CephPoolRules implements CollectionRules {

  /** The bytes of RBD's own records in each copy, which stay after the last image is gone. */
  private static final long RECORDS = 8192;

  private static final int DEFAULT_GROUPS = 128;

  @Override
  public boolean isBuiltIn(String id, Json.Obj seen) {
    return id.startsWith(".") || id.equals("device_health_metrics");
  }

  static long number(Map<String, String> values, String name, long otherwise) {
    String text = values.get(name);
    return text == null ? otherwise : Long.parseLong(text);
  }

  @Override
  public Map<String, String> problems(String id, Map<String, String> values) {
    var problems = new TreeMap<String, String>();
    Map.of("min_size", "size", "pg_num_min", "pg_num")
        .forEach((least, name) -> {
          if (number(values, least, 0) > number(values, name, Long.MAX_VALUE)) {
            problems.put(
                least,
                "must not be greater than "
                    + name
                    + ", which is "
                    + values.get(name)
                    + "; change both");
          }
        });
    return problems;
  }

  @Override
  public boolean accepts(String field, Setting declared, Map<String, String> values) {
    if (field.equals(CephPools.CODING) && declared instanceof Setting.Value(String text)) {
      String seen = values.get(field);
      return seen != null && CollectionField.words(text).containsAll(CollectionField.words(seen));
    }
    // Ceph refuses a minimum above the present number, even while the autoscaler is on.
    return field.equals("pg_num")
        && isScaled(values)
        && number(values, "pg_num_min", 0) <= number(values, field, Long.MAX_VALUE);
  }

  @Override
  public List<String> omissions(DesiredObject declared, ObjectDifference change) {
    String wanted = declared.value("pg_num");
    return change.removes() || wanted == null || wanted.equals(change.after().get("pg_num"))
        ? List.of()
        : List.of("the autoscaler is on, so it chooses pg_num");
  }

  private static boolean isScaled(Map<String, String> values) {
    return "on".equals(values.get("pg_autoscale_mode"));
  }

  @Override
  public void dropDerived(String id, SortedMap<String, String> values) {
    if (isScaled(values) && number(values, "pg_num_min", 0) <= DEFAULT_GROUPS) {
      values.remove("pg_num");
    }
  }

  static void missingPools(ObjectDifference storage, ObjectFacts facts, ObjectReview review) {
    List<String> named =
        Stream.of("pool", "data-pool")
            .flatMap(field -> Stream.ofNullable(Setting.values(storage.written()).get(field)))
            .toList();
    if (!facts.isPlanned()
        || !uses(storage.after(), named)
        || "1".equals(storage.after().get("disable"))
        || !CephRows.POOLS.toSee().holds(facts.inventory().rights())) {
      return;
    }
    CephPools present = CephPools.read(facts.reader());
    var known = new HashSet<>(present.listed().keySet());
    facts
        .objects(CephRows.POOLS)
        .forEach(
            (id, pool) -> known.addAll(CephPools.created(id, pool.containsKey(CephPools.CODING))));
    named.stream()
        .filter(name -> present.path() != null && !known.contains(name))
        .forEach(name -> review.block(CephRows.POOLS.notCreated(name)));
  }

  private static boolean uses(Map<String, String> storage, List<String> pools) {
    return "rbd".equals(storage.get("type"))
        && !storage.containsKey("monhost")
        && (pools.contains(storage.getOrDefault("pool", "rbd"))
            || pools.contains(storage.getOrDefault("data-pool", "")));
  }

  @Override
  public void review(ObjectDifference change, ObjectFacts facts, ObjectReview review) {
    CephPools pools = CephPools.read(facts.reader());
    if (pools.path() == null) {
      review.block("no node has Ceph; set it up with pveceph, or under Ceph in Proxmox");
    } else if (change.removes()) {
      fileSystems(pools, pools.names(change.id()), facts, review);
      pools.names(change.id()).forEach(name -> data(pools.pool(name), review));
    } else {
      refusals(change, pools, facts, review);
      risks(change, review);
      if (review.obstacles().isEmpty()) {
        new CephPlacement(pools, facts, review).check(change);
      }
    }
  }

  /** Proxmox sets the values one by one, so a refused one would leave the pool half changed. */
  private void refusals(
      ObjectDifference change, CephPools pools, ObjectFacts facts, ObjectReview review) {
    SortedMap<String, String> after = change.after();
    if (change.action() == ChangeAction.CREATE) {
      Map.of("size", "3", "min_size", "2", "pg_num", String.valueOf(DEFAULT_GROUPS))
          .forEach((name, value) -> after.putIfAbsent(name, value));
      CephPools.created(change.id(), after.containsKey(CephPools.CODING)).stream()
          .filter(name -> pools.listed().containsKey(name))
          .forEach(name ->
              review.block(
                  "the pool "
                      + name
                      + " exists already; an erasure-coded pool is declared once, without -data or -metadata"));
    }
    problems(change.id(), after).forEach((name, problem) -> review.block(name + " " + problem));
    if (Setting.of("1").equals(change.written().get("size"))) {
      review.block("Ceph refuses a size of 1 through Proxmox; use at least 2");
    }
    if (pools.isCoded(change.id()) && (change.changes("size") || change.changes("crush_rule"))) {
      review.block("Proxmox can't change size or crush_rule of an erasure-coded pool");
    }
    if (change.written().get("crush_rule") instanceof Setting.Value(String rule)) {
      List<String> rules =
          facts.reader().call(ApiCall.get(pools.path() + "/rules")).objects().stream()
              .map(one -> one.text("name", ""))
              .toList();
      if (!rules.contains(rule)) {
        review.block("there is no CRUSH rule " + rule + "; Ceph has " + String.join(", ", rules));
      }
    }
  }

  private static void risks(ObjectDifference change, ObjectReview review) {
    long size = number(change.after(), "size", 3);
    long fewest = number(change.after(), "min_size", 2);
    if (size < number(change.before(), "size", 0)) {
      review.risk("keep only {} of its data", size + " copies");
    }
    if (fewest < number(change.before(), "min_size", 2)) {
      review.risk("accept writes with only {}", fewest == 1 ? "one copy" : fewest + " copies");
    }
    if (fewest == size
        && (change.written().containsKey("size") || change.written().containsKey("min_size"))) {
      review.risk("stop reading and writing whenever {} is offline", "one copy");
    }
    if (change.changes("crush_rule")) {
      review.risk(
          "move all its data to the OSDs of {}", "the rule " + change.after().get("crush_rule"));
    }
  }

  private static void fileSystems(
      CephPools pools, List<String> names, ObjectFacts facts, ObjectReview review) {
    for (Json.Obj fs : facts.reader().call(ApiCall.get(pools.path() + "/fs")).objects()) {
      if (Stream.concat(
              Stream.of(fs.get("metadata_pool"), fs.get("data_pool")),
              fs.list("data_pools").stream())
          .anyMatch(pool -> names.contains(Objects.toString(pool.asText(), "")))) {
        review.block("the CephFS " + fs.text("name") + " uses it");
      }
    }
  }

  private static void data(Json.Obj pool, ObjectReview review) {
    Long used = pool.integer("bytes_used");
    if (used == null) {
      review.unread("its usage", "Ceph's manager doesn't report it");
    } else if (used
        > (pool.get("application_metadata").asObject().has("rbd")
            ? RECORDS * pool.integer("size", 0)
            : 0)) {
      review.block(
          pool.text("pool_name") + " holds " + SizeText.of(used) + " of data, counting all copies");
    }
  }

  @Override
  public List<UndoRemainder> lasting(ObjectRunChanges done) {
    return done.lostIfRemoved(
        "it is created anew, without any settings that Proxmox doesn't show, such as quotas, compression or an erasure code's profile",
        "");
  }
}
