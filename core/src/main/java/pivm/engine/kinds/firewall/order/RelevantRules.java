package pivm.engine.kinds.firewall.order;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import pivm.engine.model.firewall.AddressNames;
import pivm.engine.model.firewall.Addresses;
import pivm.engine.model.firewall.FirewallConfig;
import pivm.engine.model.firewall.FirewallRule;
import pivm.engine.model.firewall.FirewallState;
import pivm.engine.model.firewall.NumberSet;
import pivm.engine.model.firewall.RuleService;
import pivm.engine.model.reach.Packets;

/**
 * Leaves out the rules that share no packet with any changing rule. The other packets meet the same
 * rules all along, so a few changes in a long list are quick to evaluate.
 */
final class RelevantRules {
  /** With more changing rules than this, comparing each rule with them doesn't pay. */
  private static final int MOST = 256;

  private final List<Packets> changingPackets;
  private final Map<FirewallRule, Boolean> relevant = new HashMap<>();

  private final boolean everything;

  /**
   * @param states the configurations before and after the changes
   */
  RelevantRules(List<PartDiff> changes, List<FirewallState> states) {
    Set<Part> names = new HashSet<>();
    Set<FirewallRule> changing = new HashSet<>();
    for (PartDiff change : changes) {
      switch (change.part().kind()) {
        case RULES, GROUP -> changing.addAll(change.rules().changing());
        case SET, ALIAS, OPTIONS -> names.add(change.part());
      }
    }
    List<FirewallConfig> configs =
        names.isEmpty()
            ? List.of()
            : states.stream().flatMap(state -> state.configs().values().stream()).toList();
    configs.forEach(config ->
        Part.all(config)
            .filter(part ->
                part.kind() == Part.Kind.SET
                    && part.references(config).stream().anyMatch(names::contains))
            .forEach(names::add));
    configs.forEach(config ->
        Part.all(config)
            .flatMap(part -> part.rules(config).stream())
            .filter(rule -> Part.namedBy(rule).stream().anyMatch(names::contains))
            .forEach(changing::add));
    everything = changing.size() > MOST || names.stream().anyMatch(Part::isBuiltIn);
    changingPackets =
        everything ? List.of() : changing.stream().map(RelevantRules::atMost).toList();
  }

  FirewallConfig of(FirewallConfig config) {
    return everything ? config : reduce(config);
  }

  private FirewallConfig reduce(FirewallConfig config) {
    var groups = new HashMap<>(config.groups());
    groups.replaceAll((_, group) -> new FirewallConfig.Group("", of(group.rules())));
    return config.withGroups(groups).withRules(of(config.rules())).withDormant(config.dormant());
  }

  private List<FirewallRule> of(List<FirewallRule> rules) {
    return rules.stream().filter(rule -> relevant.computeIfAbsent(rule, this::isRelevant)).toList();
  }

  private boolean isRelevant(FirewallRule rule) {
    return changingPackets.stream().anyMatch(atMost(rule)::overlaps);
  }

  /** A name or a group may stand for anything. */
  private static Packets atMost(FirewallRule rule) {
    try {
      return rule.type() == FirewallRule.Type.GROUP
          ? Packets.ALL
          : new Packets(
              NumberSet.union(RuleService.of(rule).stream().map(RuleService::services).toList()),
              NumberSet.ALL,
              atMost(rule.get(FirewallRule.Field.DESTINATION)),
              atMost(rule.get(FirewallRule.Field.SOURCE)));
    } catch (IllegalArgumentException invalid) {
      return Packets.ALL;
    }
  }

  private static NumberSet atMost(String address) {
    return address.isEmpty() || AddressNames.Reference.of(address) != null
        ? NumberSet.ALL
        : Addresses.parse(address);
  }
}
