package pivm.engine.kinds.firewall;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.firewall.AddressNames;
import pivm.engine.model.firewall.FirewallConfig;
import pivm.engine.model.firewall.FirewallParts;
import pivm.engine.model.firewall.FirewallRule;
import pivm.engine.model.firewall.FirewallScope;
import pivm.engine.model.firewall.MaintainedSet;
import pivm.engine.model.manifest.schema.NearestName;

/**
 * A line that names an alias, an IP set or a group.
 *
 * @param list the part that has the line
 * @param index the line's position in that part, from 0
 * @param named the part that it names, in the letter case that Proxmox looks for
 * @param scope {@code guest}, {@code dc} or {@code sdn}; empty for the first that has the name
 */
record NameUse(
    FirewallScope owner, String list, int index, String line, String named, String scope) {
  static List<NameUse> in(FirewallScope owner, FirewallConfig config) {
    List<NameUse> uses = new ArrayList<>();
    FirewallParts.lists(config)
        .forEach((list, rules) -> {
          for (int i = 0; i < rules.size(); i++) {
            FirewallRule rule = rules.get(i);
            if (rule.type() == FirewallRule.Type.GROUP) {
              uses.add(
                  new NameUse(
                      owner,
                      list,
                      i,
                      rule.toString(),
                      FirewallParts.GROUPS + "." + rule.action(),
                      "dc"));
            }
            for (FirewallRule.Field end : MaintainedSet.ENDS) {
              of(owner, list, i, rule, rule.get(end)).ifPresent(uses::add);
            }
          }
        });
    config
        .ipsets()
        .forEach((name, set) -> {
          for (int i = 0; i < set.entries().size(); i++) {
            String cidr = set.entries().get(i).cidr();
            of(owner, FirewallParts.path(FirewallParts.IPSETS, name), i, cidr, cidr)
                .ifPresent(uses::add);
          }
        });
    return uses;
  }

  private static Optional<NameUse> of(
      FirewallScope owner, String list, int index, Object line, String address) {
    return Optional.ofNullable(AddressNames.Reference.of(address))
        .map(name ->
            new NameUse(
                owner,
                list,
                index,
                line.toString(),
                name.isSet()
                    ? FirewallParts.IPSETS + "." + name.name()
                    : FirewallParts.path(FirewallParts.ALIASES, name.name()),
                name.scope()));
  }

  /** Returns who has the named object; null if neither the line's guest nor the cluster does. */
  @Nullable FirewallScope keeper(Function<FirewallScope, FirewallConfig> configs) {
    return owner.vmid() != 0 && allows("guest") && names(configs.apply(owner)).contains(name())
        ? owner
        : allows("dc") && names(configs.apply(FirewallScope.CLUSTER)).contains(name())
            ? FirewallScope.CLUSTER
            : null;
  }

  boolean allows(String wanted) {
    return scope.isEmpty() || scope.equals(wanted);
  }

  boolean mayBeSdn() {
    return named.startsWith(FirewallParts.IPSETS) && allows("sdn");
  }

  String name() {
    return FirewallParts.name(named);
  }

  private Set<String> names(FirewallConfig config) {
    return switch (FirewallParts.section(named)) {
      case FirewallParts.ALIASES -> config.aliases().keySet();
      case FirewallParts.IPSETS -> config.ipsets().keySet();
      default -> config.groups().keySet();
    };
  }

  /** {@code IP set ofice}, with its scope and the name that was probably meant. */
  String missing(Function<FirewallScope, FirewallConfig> configs) {
    if (hasWrongCase(configs)) {
      return FirewallParts.words(named)
          + "; Proxmox stores such names in lower case, so write "
          + name().toLowerCase(Locale.ROOT)
          + " in the rule";
    }
    return FirewallParts.words(named)
        + (scope.equals("guest") ? " of the guest" : "")
        + NearestName.hint(
            name(),
            Stream.of(owner, FirewallScope.CLUSTER)
                .flatMap(one -> names(configs.apply(one)).stream())
                .filter(one -> !one.equals(name()))
                .toList());
  }

  /** True if the missing name exists in lower case. */
  boolean hasWrongCase(Function<FirewallScope, FirewallConfig> configs) {
    return new NameUse(owner, list, index, line, named.toLowerCase(Locale.ROOT), scope)
            .keeper(configs)
        != null;
  }
}
