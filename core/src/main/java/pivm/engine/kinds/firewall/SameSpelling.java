package pivm.engine.kinds.firewall;

import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.firewall.FirewallConfig;
import pivm.engine.model.firewall.FirewallConfig.Entry;
import pivm.engine.model.firewall.FirewallParts;
import pivm.engine.model.firewall.FirewallRule;
import pivm.engine.model.firewall.FirewallScope;
import pivm.engine.model.firewall.RuleSpelling;
import pivm.engine.model.manifest.schema.FirewallFields;

/**
 * Spells a declared configuration as Proxmox has it wherever both mean the same, so that only real
 * differences remain.
 *
 * @param lenient true if an invalid rule also counts as the line that an import writes for it
 */
record SameSpelling(FirewallConfig seen, FirewallScope.Level level, boolean lenient) {
  FirewallConfig of(FirewallConfig declared) {
    var options = new HashMap<String, String>();
    declared
        .options()
        .forEach((name, value) -> options.compute(name, (_, _) -> option(name, value)));
    var aliases = new HashMap<>(declared.aliases());
    aliases.replaceAll(this::alias);
    var sets = new HashMap<>(declared.ipsets());
    sets.replaceAll(this::set);
    Map<String, List<FirewallRule>> lists = FirewallParts.lists(seen);
    return FirewallParts.withLists(
        declared.withOptions(options).withAliases(aliases).withIpsets(sets),
        (part, rules) -> rules(rules, lists.getOrDefault(part, List.of())));
  }

  private @Nullable String option(String name, String value) {
    return words(value)
            .equals(words(seen.options().getOrDefault(name, FirewallFields.usual(level, name))))
        ? seen.options().get(name)
        : value;
  }

  private static Set<String> words(String value) {
    return Set.copyOf(List.of(value.replace("enable=", "").split(",")));
  }

  private FirewallConfig.Alias alias(String name, FirewallConfig.Alias alias) {
    FirewallConfig.Alias old = seen.aliases().get(name);
    return old == null
        ? alias
        : new FirewallConfig.Alias(
            old.name(),
            RuleSpelling.address(old.cidr()).equals(RuleSpelling.address(alias.cidr()))
                ? old.cidr()
                : alias.cidr(),
            alias.comment());
  }

  FirewallConfig.IpSet set(String name, FirewallConfig.IpSet set) {
    FirewallConfig.IpSet old =
        seen.ipsets().getOrDefault(name, new FirewallConfig.IpSet("", List.of()));
    if (Set.copyOf(old.entries()).equals(Set.copyOf(set.entries()))) {
      return new FirewallConfig.IpSet(set.comment(), old.entries());
    }
    var spelled = new HashMap<String, String>();
    // Of several entries with one address, a write keeps the first.
    if (lenient
        && new HashSet<>(set.entries()).containsAll(old.entries())
        && addresses(set).equals(addresses(old))
        && addresses(set).size() < set.entries().size()) {
      return new FirewallConfig.IpSet(set.comment(), old.entries());
    }
    old.entries().forEach(one -> spelled.put(RuleSpelling.address(one.cidr()), one.cidr()));
    return new FirewallConfig.IpSet(
        set.comment(),
        set.entries().stream()
            .map(one ->
                new Entry(
                    spelled.computeIfAbsent(RuleSpelling.address(one.cidr()), normal -> normal),
                    one.nomatch(),
                    one.comment()))
            .sorted(Comparator.comparing(Entry::cidr))
            .toList());
  }

  private List<FirewallRule> rules(List<FirewallRule> declared, List<FirewallRule> old) {
    if (declared.equals(old) || old.isEmpty()) {
      return declared;
    }
    var unused = new HashMap<List<?>, Deque<FirewallRule>>();
    old.forEach(rule -> unused.computeIfAbsent(meaning(rule), _ -> new ArrayDeque<>()).add(rule));
    return declared.stream()
        .map(rule ->
            Objects.requireNonNullElse(
                unused.getOrDefault(meaning(rule), new ArrayDeque<>(0)).poll(), rule))
        .toList();
  }

  private List<?> meaning(FirewallRule rule) {
    try {
      return RuleSpelling.meaning(lenient ? FirewallRule.parse(rule.toString()) : rule);
    } catch (IllegalArgumentException unwritable) {
      return List.of(rule);
    }
  }

  private static Set<String> addresses(FirewallConfig.IpSet set) {
    return set.entries().stream().map(Entry::cidr).collect(Collectors.toSet());
  }
}
