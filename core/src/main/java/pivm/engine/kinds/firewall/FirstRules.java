package pivm.engine.kinds.firewall;

import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.firewall.FirewallConfig;
import pivm.engine.model.firewall.FirewallParts;
import pivm.engine.model.firewall.FirewallRule;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.manifest.NetworkCard;

/**
 * A guest's first rules turn its firewall on, which also drops what no rule names. Unless they list
 * what may come in, the rest stays as open as it was.
 *
 * <p>The cluster's switch doesn't count, since it may be turned on later.
 */
final class FirstRules {
  /**
   * A firewall that is on also drops frames from other MAC addresses, and router advertisements
   * (pve-firewall, src/PVE/Firewall.pm {@code ruleset_create_vm_chain}).
   */
  private static final Map<String, String> UNFILTERED = Map.of("macfilter", "0", "radv", "1");

  private FirstRules() {}

  /**
   * Adds the options for that to a draft.
   *
   * @param declared the parts that the entry declares, which stay as they are
   * @param guest as it is before the plan; null for a new one
   * @param cluster has the groups
   */
  static void keepRestOpen(
      OwnerDraft draft,
      Set<String> declared,
      @Nullable ObservedGuest guest,
      FirewallConfig cluster) {
    List<FirewallRule> rules = inForce(draft.after.rules(), cluster);
    if (!draft.changes()
        || !draft.after.isOn("enable", false)
        || !isUnused(draft.before, guest)
        || rules.isEmpty()
        || mayAccept(rules, FirewallRule.Type.IN)
        || (declared.contains(option("policy_in"))
            && !draft.after.policy(FirewallRule.Type.IN).equals(FirewallRule.ACCEPT))) {
      return;
    }
    var open = new HashMap<>(UNFILTERED);
    open.keySet().removeAll(draft.after.options().keySet());
    open.put("policy_in", FirewallRule.ACCEPT);
    if (!mayAccept(rules, FirewallRule.Type.OUT)
        && !draft.after.policy(FirewallRule.Type.OUT).equals(FirewallRule.ACCEPT)) {
      open.put("policy_out", FirewallRule.ACCEPT);
    }
    open.keySet().removeIf(name -> declared.contains(option(name)));
    var options = new HashMap<>(draft.after.options());
    options.putAll(open);
    draft.after = draft.after.withOptions(options);
  }

  private static String option(String name) {
    return FirewallParts.path(FirewallParts.OPTIONS, name);
  }

  /**
   * A firewall that somebody has switched off keeps its policy. Rules without any switch are what
   * an interrupted run leaves.
   */
  private static boolean isUnused(FirewallConfig config, @Nullable ObservedGuest guest) {
    boolean filters =
        config.isOn("enable", false)
            && (guest == null
                || guest.config() == null
                || NetworkCard.of(guest.config()).stream().anyMatch(NetworkCard::firewall));
    return !config.options().containsKey("enable")
        || (!filters && config.rules().stream().noneMatch(FirewallRule::enabled));
  }

  /** Replaces the known groups with their rules. */
  private static List<FirewallRule> inForce(List<FirewallRule> rules, FirewallConfig cluster) {
    return rules.stream()
        .filter(FirewallRule::enabled)
        .flatMap(rule -> {
          FirewallConfig.Group group =
              rule.type() == FirewallRule.Type.GROUP
                  ? cluster.groups().get(rule.action().toLowerCase(Locale.ROOT))
                  : null;
          return group == null || group.rules().isEmpty()
              ? Stream.of(rule)
              : group.rules().stream().filter(FirewallRule::enabled);
        })
        .toList();
  }

  private static boolean mayAccept(List<FirewallRule> rules, FirewallRule.Type direction) {
    return rules.stream()
        .anyMatch(rule ->
            rule.type() == FirewallRule.Type.GROUP
                || (rule.type() == direction && rule.action().equals(FirewallRule.ACCEPT)));
  }
}
