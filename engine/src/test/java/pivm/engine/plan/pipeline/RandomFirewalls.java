package pivm.engine.plan.pipeline;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import pivm.engine.model.firewall.FirewallConfig;
import pivm.engine.model.firewall.FirewallScope;

/**
 * Firewalls whose rules overlap a lot. Two with the same seed differ in a share of their choices.
 */
final class RandomFirewalls {
  private static final String[] NETWORKS = {
    "10.9.0.0/16", "10.9.0.0/24", "10.9.0.101", "10.9.0.5", "192.0.2.1"
  };

  private final SplittableRandom common;
  private final SplittableRandom own;
  private final double share;

  RandomFirewalls(int seed, double share) {
    common = new SplittableRandom(seed);
    own = common.split();
    this.share = share;
  }

  private String any(String... choices) {
    int usual = common.nextInt(choices.length);
    return choices[own.nextDouble() < share ? own.nextInt(choices.length) : usual];
  }

  private String rule(String... directions) {
    return any(directions)
        + any(" ACCEPT", " DROP")
        + any("", "", " -source 10.9.0.0/24", " -source +dc/some", " -source dc/one")
        + " -p tcp -dport "
        + any("80", "81", "80:81", "81:82", "80:83")
        + ";";
  }

  String rules(int most, String group, String... directions) {
    List<String> rules = new ArrayList<>();
    for (int i = 0; i < most; i++) {
      String rule = rule(directions);
      rules.add(any("top", "end").equals("top") ? 0 : i, any(rule, rule, rule, "", group));
    }
    return String.join("", rules);
  }

  String entries() {
    return Stream.of(NETWORKS)
        .map(one -> any("", one + ";", "!" + one + ";"))
        .collect(Collectors.joining());
  }

  String options() {
    return "[OPTIONS];"
        + any("enable: 1;", "enable: 1;", "enable: 1;", "enable: 1;", "")
        + any("", "policy_in: ACCEPT;");
  }

  Map<FirewallScope, FirewallConfig> all() {
    String group = any("web", "www");
    Supplier<String> rules = () -> "[RULES];" + rules(3, "GROUP " + group + ";", "IN", "IN", "OUT");
    return FirewallScene.configs(
        Map.of(
            FirewallScene.CLUSTER,
                options()
                    + "[ALIASES];one "
                    + any(NETWORKS)
                    + ";[IPSET some]"
                    + any(";", " # a;")
                    + entries()
                    + rules.get()
                    + "[group "
                    + group
                    + "]"
                    + any(";", " # b;")
                    + rules(3, "", "IN"),
            FirewallScene.NODE, rules.get(),
            FirewallScene.WEB,
                options() + any("", "[IPSET ipfilter-net0];10.9.0.101;") + rules.get(),
            FirewallScene.DB, options() + rules.get()));
  }
}
