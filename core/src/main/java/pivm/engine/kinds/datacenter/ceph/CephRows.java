package pivm.engine.kinds.datacenter.ceph;

import java.math.BigDecimal;
import java.util.Locale;
import java.util.stream.Stream;
import pivm.engine.kinds.collection.ClusterCollection;
import pivm.engine.kinds.collection.Family;
import pivm.engine.kinds.collection.FieldFormat;
import pivm.engine.kinds.collection.ObjectDifference;
import pivm.engine.kinds.collection.ObjectFacts;
import pivm.engine.kinds.collection.ObjectReview;
import pivm.engine.model.reference.Link;

/** The pools of the cluster's own Ceph. */
public final class CephRows {

  /** From pve-manager, {@code PVE/API2/Ceph/Pool.pm} and {@code PVE/Ceph/Tools.pm}. */
  public static final ClusterCollection POOLS =
      new ClusterCollection("Ceph pool", "/nodes/localhost/ceph/pool", new CephPoolShape())
          .example("vms size=3 min_size=2 pg_autoscale_mode=on")
          .seenWith("/", "Sys.Audit", "Datastore.Audit")
          .keys("\\.?\\w[\\w.+-]*", "a name made up of letters, digits, dots and dashes")
          .newIds("\\w[\\w.+-]*", "a name that doesn't begin with a dot")
          .field("size", "Number of copies; default: 3")
          .field("min_size", "Copies that must be online for reading and writing; default: 2")
          .field("pg_autoscale_mode", "on: Ceph chooses pg_num; default: warn")
          .field("pg_num", "Placement groups; only the first value while the autoscaler is on")
          .field("pg_num_min", "Fewest placement groups that the autoscaler may choose")
          .field(
              "target_size",
              "Expected amount of data, for the autoscaler: 500G",
              FieldFormat.matching("\\d+[KMGT]?", "a size such as 500G").normalized(CephRows::size))
          .field(
              "target_size_ratio",
              "Expected share of all pools' data, for the autoscaler",
              FieldFormat.matching("[\\d.]+", "a number from 0, such as 0.5"))
          .field("crush_rule", "Name of the rule that places its data")
          .field("application", "What uses it; default: rbd")
          .field("erasure-coding", "k=2,m=1 creates the pools ID-data and ID-metadata")
          .without("add_storages")
          .fixed("application")
          .changesByItself("pg_num")
          .alwaysSet("size", "min_size", "pg_num", "pg_autoscale_mode", "crush_rule", "application")
          .unsetMeans("pg_num", "")
          .unsetMeans("pg_num_min", "0")
          .unsetMeans("target_size", "0")
          .unsetMeans("target_size_ratio", "0")
          .format("pg_num_min", FieldFormat.matching("\\d+", "a whole number from 0"))
          .harmlessOnly(
              "min_size", "pg_autoscale_mode", "pg_num_min", "target_size", "target_size_ratio")
          .harmlessIfNew(_ -> true)
          .rules(new CephPoolRules());

  public static final Family FAMILY =
      Family.of("ceph-pools", "Ceph pools", "docs/guides/datacenter.md", POOLS);

  /** Checks the pools that a storage names, because Proxmox accepts any name. */
  public static void checkStorage(
      ObjectDifference storage, ObjectFacts facts, ObjectReview review) {
    CephPoolRules.missingPools(storage, facts, review);
  }

  /** Ceph returns bytes, so a size is compared in the largest unit that divides it. */
  private static String size(String text) {
    if (!text.matches("(?i)\\d{1,18}|\\d{1,6}(\\.\\d+)? ?[KMGT](i?B)?")) {
      return text;
    }
    String units = " KMGT";
    int given = units.indexOf(text.toUpperCase(Locale.ROOT).replaceAll("[^KMGT]", ""));
    long amount =
        new BigDecimal(text.replaceAll("[^\\d.]", ""))
            .multiply(BigDecimal.valueOf(1L << (10 * given)))
            .longValue();
    int unit =
        amount == 0 ? 0 : Math.min(Long.numberOfTrailingZeros(amount) / 10, units.length() - 1);
    return (amount >> (10 * unit)) + units.substring(unit, unit + 1).strip();
  }

  private CephRows() {}

  /**
   * Returns the link from a storage's field. An erasure-coded pool is named by its two halves.
   *
   * @param usual the pool of a storage that lacks the field
   */
  public static Link link(String field, String usual) {
    return Link.to(POOLS.word(), field)
        .optional()
        .by((_, storage) ->
            Stream.of(storage.getOrDefault(field, usual))
                .flatMap(name -> Stream.of(name, name.replaceFirst("-(meta)?data$", "")))
                .toList())
        .when(storage -> "rbd".equals(storage.get("type")) && !storage.containsKey("monhost"));
  }
}
