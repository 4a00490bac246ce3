package pivm.engine.model.reach;

import org.jspecify.annotations.Nullable;
import pivm.engine.model.firewall.FirewallRule;
import pivm.engine.model.firewall.NumberSet;

/**
 * What a rule, a built-in rule or a policy does with some packets.
 *
 * @param action {@code ACCEPT}, {@code DROP} or {@code REJECT}
 * @param certain false if it isn't known whether it applies to these packets
 * @param place {@code group admin, rule 2}, {@code policy DROP}
 * @param rule null unless somebody wrote it
 * @param policy true if it only takes what no rule matches
 */
public record Match(
    Packets packets,
    String action,
    boolean certain,
    String place,
    @Nullable FirewallRule rule,
    boolean policy) {
  Match(
      Packets packets, String action, boolean certain, String place, @Nullable FirewallRule rule) {
    this(packets, action, certain, place, rule, false);
  }

  static Match accept(Packets packets, String reason) {
    return new Match(packets, FirewallRule.ACCEPT, true, reason, null);
  }

  static Match drop(Packets packets, String reason) {
    return new Match(packets, FirewallRule.DROP, true, reason, null);
  }

  public boolean accepts() {
    return action.equals(FirewallRule.ACCEPT);
  }

  Match unless(boolean unsure) {
    return unsure ? new Match(packets, action, false, place, rule, policy) : this;
  }

  Match withPeers(NumberSet only) {
    return new Match(packets.withPeers(only), action, certain, place, rule, policy);
  }

  /**
   * {@code rule 1: IN SSH(ACCEPT)}. Comments are left out, because anybody may have written them.
   */
  public String reason() {
    return rule == null
        ? place
        : place + ": " + rule.withComment("").with(FirewallRule.Field.LOG, "");
  }
}
