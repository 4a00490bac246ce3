package pivm.engine.kinds.datacenter.ceph;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.kinds.collection.CollectionField;
import pivm.engine.kinds.collection.ObjectDifference;
import pivm.engine.kinds.collection.ObjectFacts;
import pivm.engine.kinds.collection.ObjectReview;
import pivm.engine.model.operation.ObjectOperation;
import pivm.engine.model.plan.ChangeAction;
import pivm.engine.model.plan.CountedNouns;
import pivm.engine.text.SizeText;
import pivm.proxmox.ApiCall;
import pivm.proxmox.json.Json;

/**
 * Compares a pool's copies with the hosts and the space that its CRUSH rule can use. Neither
 * Proxmox nor Ceph does, and Ceph stops all reads and writes below min_size (pve-docs,
 * pveceph.adoc).
 */
record CephPlacement(CephPools pools, ObjectFacts facts, ObjectReview review) {
  /** Ceph's defaults for the use at which it warns, and at which it refuses writes. */
  private static final double NEARLY_FULL = 0.85;

  private static final double FULL = 0.95;

  private static final Pattern RULE = Pattern.compile("(?m)^rule (\\S+) \\{([^}]*)}");
  private static final Pattern STEPS =
      Pattern.compile(
          "step take (\\S+)(?: class (\\S+))?\\s+step choose(?:leaf)? \\w+ 0 type (\\S+)\\s+step emit\\s*");

  /**
   * A rule that puts each copy into another bucket.
   *
   * @param devices the class of its OSDs; null for all
   * @param domain the type of those buckets, such as {@code host}
   */
  private record Rule(String root, @Nullable String devices, String domain) {}

  void check(ObjectDifference change) {
    boolean created = change.action() == ChangeAction.CREATE;
    if (!created && Stream.of("size", "min_size", "crush_rule").noneMatch(change::changes)) {
      return;
    }
    Map<String, String> after = change.after();
    if (created && after.containsKey(CephPools.CODING)) {
      coding(CollectionField.parts(after.getOrDefault(CephPools.CODING, "")));
    }
    Rule rule = rule(after.get("crush_rule"));
    if (rule == null) {
      review.risks().add(ObjectOperation.Risk.wide("crush_rule"));
      return;
    }
    long size = CephPoolRules.number(after, "size", 3);
    long fewest = CephPoolRules.number(after, "min_size", 2);
    copies(rule, size, fewest, "copies");
    long former = CephPoolRules.number(change.before(), "size", size);
    long used = pools.pool(pools.names(change.id()).getLast()).integer("bytes_used", 0);
    Rule old = rule(change.before().get("crush_rule"));
    // The data on OSDs that both rules use is already counted in their use.
    List<Json.Obj> from = osds(old == null ? rule : old);
    List<Json.Obj> to = osds(rule);
    double staying = (double) from.stream().filter(to::contains).count() / Math.max(1, from.size());
    space(to, Math.round((double) used * ((double) size / (double) former - staying)));
  }

  private void coding(Map<String, String> parts) {
    if (parts.containsKey("profile")) {
      review.risks().add(ObjectOperation.Risk.wide(CephPools.CODING));
      return;
    }
    long k = CephPoolRules.number(parts, "k", 2);
    long m = CephPoolRules.number(parts, "m", 1);
    copies(
        new Rule(
            "default", parts.get("device-class"), parts.getOrDefault("failure-domain", "host")),
        k + m,
        k + Math.min(1, m - 1),
        "chunks");
  }

  private void copies(Rule rule, long size, long fewest, String noun) {
    List<Json.Obj> buckets =
        tree(rule)
            .filter(one ->
                rule.domain().equals(one.text("type")) && osds(one, rule).findAny().isPresent())
            .toList();
    long up =
        buckets.stream()
            .filter(one -> osds(one, rule).anyMatch(osd -> !"down".equals(osd.text("status"))))
            .count();
    String where = rule.devices() == null ? "" : " with " + rule.devices();
    if (up < fewest) {
      review.block(
          "Ceph would neither read nor write it: it needs %d %s online, each on another %s, but Ceph has %s%s online; use fewer, or add OSDs first"
              .formatted(fewest, noun, rule.domain(), CountedNouns.of(up, rule.domain()), where));
    } else if (buckets.size() < size) {
      review.risk(
          "keep it degraded, with " + size + " " + noun + " for only {}",
          CountedNouns.of(buckets.size(), rule.domain()) + where);
      if (buckets.size() == fewest) {
        review.risk("stop reading and writing whenever {} is offline", "one " + rule.domain());
      }
    }
  }

  private void space(List<Json.Obj> osds, long more) {
    long total = osds.stream().mapToLong(one -> one.integer("total_space", 0)).sum();
    long used = osds.stream().mapToLong(one -> one.integer("bytes_used", 0)).sum();
    if (more <= 0 || total == 0) {
      return;
    }
    double share = (double) (used + more) / (double) total;
    if (share >= FULL) {
      review.block(
          "its copies need "
              + SizeText.of(more)
              + " more, which would fill its OSDs ("
              + SizeText.of(total - used)
              + " free); add OSDs first");
    } else if (share >= NEARLY_FULL) {
      review.risk("nearly fill {}", "its OSDs");
    }
  }

  /**
   * @param name null for Ceph's default, the first rule for copies
   * @return null if it is missing, or places copies in several steps
   */
  private @Nullable Rule rule(@Nullable String name) {
    String map =
        Objects.requireNonNullElse(
            facts.reader().call(ApiCall.get(pools.path() + "/crush")).asText(), "");
    String body =
        RULE.matcher(map)
            .results()
            .filter(one ->
                name == null ? one.group(2).contains("type replicated") : one.group(1).equals(name))
            .map(one -> one.group(2))
            .findFirst()
            .orElse("");
    Matcher steps = STEPS.matcher(body.substring(Math.max(0, body.indexOf("step take"))));
    return steps.matches() ? new Rule(steps.group(1), steps.group(2), steps.group(3)) : null;
  }

  private Stream<Json.Obj> tree(Rule rule) {
    return below(
            facts
                .reader()
                .call(ApiCall.get(pools.path() + "/osd"))
                .asObject()
                .get("root")
                .asObject())
        .filter(one -> rule.root().equals(one.text("name")))
        .flatMap(CephPlacement::below);
  }

  private List<Json.Obj> osds(Rule rule) {
    return tree(rule).limit(1).flatMap(root -> osds(root, rule)).toList();
  }

  private static Stream<Json.Obj> osds(Json.Obj bucket, Rule rule) {
    String devices = rule.devices();
    return below(bucket)
        .filter(one ->
            "osd".equals(one.text("type"))
                && one.integer("in", 1) == 1
                && (devices == null || devices.equals(one.text("device_class"))));
  }

  private static Stream<Json.Obj> below(Json.Obj bucket) {
    return Stream.concat(
        Stream.of(bucket), bucket.get("children").objects().stream().flatMap(CephPlacement::below));
  }
}
