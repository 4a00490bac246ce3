package pivm.engine.kinds.datacenter.notification;

import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import pivm.engine.kinds.collection.ObjectFacts;
import pivm.engine.kinds.collection.ObjectReview;

/** The errors that some matchers deliver (proxmox-rs, {@code proxmox-notify/src/matcher.rs}). */
final class ErrorRoutes {
  /** The types of notifications that can be errors, and what they report. */
  private static final List<Map.Entry<String, String>> TYPES =
      List.of(
          Map.entry("vzdump", "failed backups"),
          Map.entry("replication", "failed replications"),
          Map.entry("fencing", "fenced nodes"));

  private final List<SortedMap<String, String>> matchers;

  /**
   * @param targets those that are enabled
   */
  ErrorRoutes(Collection<SortedMap<String, String>> matchers, Set<String> targets) {
    this.matchers =
        matchers.stream()
            .filter(one -> isEnabled(one) && lines(one, "target").anyMatch(targets::contains))
            .toList();
  }

  static boolean isEnabled(Map<String, String> object) {
    return !"1".equals(object.get("disable"));
  }

  static Set<String> enabled(Map<String, SortedMap<String, String>> targets) {
    return targets.entrySet().stream()
        .filter(one -> isEnabled(one.getValue()))
        .map(Map.Entry::getKey)
        .collect(Collectors.toCollection(TreeSet::new));
  }

  /** Adds a risk for each type of error that these matchers deliver, and the later ones don't. */
  void review(ErrorRoutes later, ObjectFacts facts, ObjectReview review) {
    if (matchers.isEmpty()) {
      return;
    }
    // Only the jobs and the times that a rule names can make a difference.
    var jobs = new TreeSet<>(Set.of(""));
    var minutes = new TreeSet<>(Set.of(0));
    for (var matcher : Stream.concat(matchers.stream(), later.matchers.stream()).toList()) {
      lines(matcher, "match-field").forEach(rule -> jobs.addAll(MatchRule.jobs(rule)));
      periods(matcher).forEach(period -> minutes.addAll(period.edges()));
    }
    for (var type : TYPES) {
      boolean lost = false;
      boolean kept = false;
      for (Map<String, String> error :
          errors(type.getKey(), facts.inventory().nodes().keySet(), jobs)) {
        for (int minute : minutes) {
          boolean delivered = later.delivers(error, minute);
          kept |= delivered;
          lost |= !delivered && delivers(error, minute);
        }
      }
      if (lost) {
        review.risk("tell nobody about {}", (kept ? "some " : "") + type.getValue());
      }
    }
  }

  private static List<Map<String, String>> errors(
      String type, Set<String> nodes, Set<String> jobs) {
    return nodes.stream()
        .flatMap(node ->
            jobs.stream()
                .map(job ->
                    job.isEmpty() || type.equals("fencing")
                        ? Map.of("type", type, "hostname", node)
                        : Map.of("type", type, "hostname", node, "job-id", job)))
        .toList();
  }

  private boolean delivers(Map<String, String> error, int minute) {
    return matchers.stream().anyMatch(matcher -> matches(matcher, error, minute));
  }

  /** A matcher without rules takes everything, even if it is inverted. */
  private static boolean matches(
      Map<String, String> matcher, Map<String, String> error, int minute) {
    var results = new HashSet<Boolean>();
    lines(matcher, "match-severity").forEach(rule -> results.add(rule.contains("error")));
    lines(matcher, "match-field").forEach(rule -> results.add(MatchRule.matches(rule, error)));
    periods(matcher).forEach(period -> results.add(period.contains(minute)));
    boolean matched =
        "any".equals(matcher.get("mode")) ? results.contains(true) : !results.contains(false);
    return results.isEmpty() || matched != "1".equals(matcher.get("invert-match"));
  }

  private static Stream<DailyPeriod> periods(Map<String, String> matcher) {
    return lines(matcher, "match-calendar")
        .flatMap(rule -> Stream.ofNullable(DailyPeriod.parse(rule)));
  }

  private static Stream<String> lines(Map<String, String> matcher, String field) {
    return matcher.getOrDefault(field, "").lines();
  }
}
