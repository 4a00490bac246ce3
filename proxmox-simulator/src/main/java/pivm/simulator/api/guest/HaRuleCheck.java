package pivm.simulator.api.guest;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import pivm.simulator.api.call.Call;
import pivm.simulator.json.Doc;

/** Finds what makes an HA rule invalid (pve-ha-manager, src/PVE/HA/Rules.pm and its plugins). */
record HaRuleCheck(Collection<Doc> rules, int nodes) {
  List<String> errors(Doc rule) {
    List<String> errors = new ArrayList<>();
    if (rule.has("disable")) {
      return errors;
    }
    Set<String> own = members(rule);
    if (kind(rule).equals("node")) {
      own.stream()
          .filter(sid -> sharing("node", Set.of(sid), 1).size() > 1)
          .forEach(sid ->
              errors.add("resource '" + sid + "' is already used in another node affinity rule"));
      if (Stream.of("positive", "negative")
          .flatMap(kind -> sharing(kind, own, 1).stream())
          .anyMatch(this::hasPriorities)) {
        errors.add(
            "resources are in a resource affinity rule and cannot be in a node affinity rule with multiple priorities");
      }
      if (sharing("positive", own, 1).stream().anyMatch(this::isTorn)) {
        errors.add(
            "at least one resource is in a positive resource affinity rule and there are other resources in at least one other node affinity rule already");
      }
      if (sharing("negative", own, 1).stream().anyMatch(this::isCramped)) {
        errors.add(
            "at least one resource is in a negative resource affinity rule and this rule would restrict these to less nodes than available to the resources");
      }
      return errors;
    }
    boolean apart = kind(rule).equals("negative");
    if (own.size() < 2) {
      errors.add("rule is ineffective as there are less than two resources");
    }
    if (apart && own.size() > nodes) {
      errors.add("rule defines more resources than available nodes");
    }
    if (apart
        ? sharing("positive", own, 1).stream()
            .anyMatch(other -> group(other).stream().filter(own::contains).count() > 1)
        : !sharing("negative", group(rule), 2).isEmpty()) {
      errors.add(
          "rule shares two or more resources with a "
              + (apart ? "positive" : "negative")
              + " resource affinity rule");
    }
    if (hasPriorities(rule)) {
      errors.add("resources are in node affinity rules with multiple priorities");
    }
    if (apart ? isCramped(rule) : isTorn(rule)) {
      errors.add(
          apart
              ? "two or more resources are restricted to less nodes than available to the resources"
              : "resources are in multiple node affinity rules");
    }
    return errors;
  }

  private static String kind(Doc rule) {
    return rule.has("nodes") ? "node" : Objects.requireNonNullElse(rule.text("affinity"), "node");
  }

  private static Set<String> members(Doc rule) {
    return new TreeSet<>(Call.list(rule.text("resources")));
  }

  private List<Doc> sharing(String kind, Set<String> sids, int least) {
    return rules.stream()
        .filter(rule -> !rule.has("disable") && kind(rule).equals(kind))
        .filter(rule -> members(rule).stream().filter(sids::contains).count() >= least)
        .toList();
  }

  private Set<String> group(Doc positive) {
    Set<String> group = members(positive);
    for (int size = 0; size != group.size(); ) {
      size = group.size();
      sharing("positive", group, 1).forEach(rule -> group.addAll(members(rule)));
    }
    return group;
  }

  private boolean hasPriorities(Doc rule) {
    return sharing("node", members(rule), 1).stream()
        .anyMatch(one ->
            Call.list(one.text("nodes")).stream()
                    .map(node -> node.replaceFirst("^[^:]*", ""))
                    .distinct()
                    .count()
                > 1);
  }

  private boolean isTorn(Doc positive) {
    return sharing("node", group(positive), 1).size() > 1;
  }

  private boolean isCramped(Doc negative) {
    return sharing("node", members(negative), 1).stream()
            .flatMap(rule -> Call.list(rule.text("nodes")).stream())
            .map(node -> node.replaceFirst(":.*", ""))
            .distinct()
            .count()
        < members(negative).stream()
            .filter(sid -> !sharing("node", Set.of(sid), 1).isEmpty())
            .count();
  }
}
