package pivm.engine.model.firewall;

import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.firewall.FirewallRule.Field;

/**
 * Gives the spellings of one rule or address the same form. Proxmox returns rules as they were
 * written.
 */
public final class RuleSpelling {
  private static final AddressNames NO_NAMES =
      new AddressNames(FirewallConfig.EMPTY, null, NumberSet.NONE);

  private RuleSpelling() {}

  /**
   * Returns a value that is equal for {@code -p 6 -dport https -log nolog} and {@code -p tcp -dport
   * 443}. An invalid rule only equals itself.
   */
  public static List<?> meaning(FirewallRule rule) {
    if (rule.type() == FirewallRule.Type.GROUP
        || problem(rule.with(Field.INTERFACE, ""), FirewallScope.Level.CLUSTER) != null) {
      return List.of(rule);
    }
    return List.of(
        rule.enabled(),
        rule.type(),
        rule.action(),
        rule.macro(),
        rule.comment(),
        rule.has(Field.ICMP_TYPE),
        rule.get(Field.INTERFACE),
        rule.get(Field.LOG).replace("nolog", ""),
        address(rule.get(Field.SOURCE)),
        address(rule.get(Field.DESTINATION)),
        RuleService.of(rule).stream()
            .map(one -> List.of(one.services(), one.sources(), one.family()))
            .toList());
  }

  /** Returns what is wrong with a rule, whatever its names stand for; null if nothing is. */
  public static @Nullable String problem(FirewallRule rule, FirewallScope.@Nullable Level level) {
    return RuleCheck.refusal(
        MaintainedSet.withEnds(
            rule,
            text ->
                AddressNames.Reference.of(text) != null || MaintainedSet.of(text) != null
                    ? "+any"
                    : text),
        level,
        NO_NAMES);
  }

  /** Returns addresses without host bits and in their shortest form, and an alias in lower case. */
  public static String address(String text) {
    if (text.isEmpty() || AddressNames.Reference.of(text) != null) {
      return text.startsWith("+") ? text : text.toLowerCase(Locale.ROOT);
    }
    try {
      return String.join(",", Addresses.texts(Addresses.parse(text)));
    } catch (IllegalArgumentException noAddress) {
      return text;
    }
  }
}
