package pivm.simulator.api.firewall;

import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import pivm.simulator.json.Doc;
import pivm.simulator.schema.FirewallFormats;
import pivm.simulator.schema.FormatException;
import pivm.simulator.state.ApiError;

/** Checks a rule, corrects the case of its macro and adds its IP version. */
final class RuleCheck {
  private static final Set<String> WITH_PORTS =
      Set.of("tcp", "udp", "dccp", "sctp", "udplite", "6", "17", "33", "132", "136");
  private static final Map<String, Integer> ICMP = Map.of("icmp", 4, "icmpv6", 6, "ipv6-icmp", 6);
  private static final String MIXED = "detected mixed ipv4/ipv6 addresses in rule";
  private final Doc rule;
  private final Level level;
  private final Names names;
  private final Doc errors = new Doc();
  private int version;
  private boolean mixedByAlias;

  private RuleCheck(Doc rule, Level level, Names names) {
    this.rule = rule;
    this.level = level;
    this.names = names;
  }

  /** Refuses a rule that a call brings, with its first error. */
  static void require(Doc rule, Level level, Names names) {
    var check = new RuleCheck(rule, level, names).run();
    if (!check.errors.isEmpty()) {
      String name = check.errors.names().iterator().next();
      throw ApiError.parameter(name, Rows.text(check.errors, name));
    }
    if (check.mixedByAlias) {
      throw ApiError.die(MIXED);
    }
  }

  /**
   * Adds {@code errors} to a rule of a file. Returns false if Proxmox skips the rule altogether.
   */
  static boolean annotate(Doc rule, Level level, Names names) {
    var check = new RuleCheck(rule, level, names).run();
    rule.putIfPresent("errors", check.errors.isEmpty() ? null : check.errors);
    return !check.mixedByAlias;
  }

  private RuleCheck run() {
    version = ICMP.getOrDefault(text("proto"), 0);
    action(text("type"), text("action"));
    check("iface", this::iface);
    var macro = Macro.named(text("macro"));
    check("macro", name -> need(macro != null, "macro", "unknown macro '" + name + "'"));
    check("proto", FirewallFormats::protocol);
    check("dport", ports -> ports("dport", ports, isIcmp()));
    check("icmp-type", this::icmpType);
    check("sport", ports -> ports("sport", ports, false));
    check("source", value -> address("source", value));
    check("dest", value -> address("dest", value));
    rule.putIfPresent("ipversion", version == 0 ? null : version);
    if (macro != null) {
      macro(macro);
    }
    return this;
  }

  private void action(String type, String action) {
    need(
        level.allows(type),
        "type",
        "invalid rule type '" + type + "' for rule_env '" + Rows.lower(level.name()) + "'");
    if (type.equals("group")) {
      need(
          action.matches(FirewallFormats.NAME),
          "action",
          "invalid characters in security group name");
    } else if (Level.GROUP.allows(type)) {
      need(
          !type.equals("forward") || !action.equals("REJECT"),
          "action",
          "cannot define REJECT rules on forward chain");
      need(
          Set.of("ACCEPT", "DROP", "REJECT").contains(action),
          "action",
          "unknown action '" + action + "'");
    }
  }

  private void iface(String name) {
    need(
        level != Level.GROUP && level != Level.VNET,
        "type",
        "parameter -i not allowed for this rule type");
    FirewallFormats.iface(name);
    need(
        !level.isGuest() || name.matches("net\\d+"),
        "iface",
        "value does not match the regex pattern 'net\\d+'");
  }

  private void ports(String name, String value, boolean icmp) {
    FirewallFormats.ports(value, icmp);
    String protocol = text("proto");
    need(!protocol.isEmpty(), "proto", "missing property - '" + name + "' requires this property");
    need(
        icmp || WITH_PORTS.contains(protocol),
        name,
        "protocol '" + protocol + "' does not support ports");
  }

  private void icmpType(String type) {
    need(isIcmp(), "proto", "missing property - 'icmp-type' requires this property");
    need(
        text("dport").isEmpty(),
        "icmp-type",
        "'icmp-type' cannot be specified together with 'dport'");
    need(
        !isIcmp() || FirewallFormats.isIcmpType(type, version),
        "icmp-type",
        "invalid icmp-type '" + type + "' for proto '" + text("proto") + "'");
  }

  /** A name passes if it exists in any scope, whichever scope the rule asks for. */
  private void address(String name, String value) {
    need(settleOn(FirewallFormats.addresses(value)), name, MIXED);
    if (value.startsWith("+")) {
      String set = Names.withoutScope(value.substring(1));
      need(
          value.matches("\\+(dc/|guest/|sdn/)?" + FirewallFormats.NAME),
          name,
          "invalid ipset name '" + value + "'");
      need(names.hasSet(set), name, "no such ipset '" + set + "'");
    } else if (FirewallFormats.isAlias(value)) {
      need(names.alias(Names.withoutScope(value)) != null, name, "no such alias '" + value + "'");
      var alias = names.alias(value);
      mixedByAlias |=
          alias != null && alias.get("ipversion") instanceof Integer own && !settleOn(own);
    }
  }

  private boolean settleOn(int found) {
    if (version == 0) {
      version = found;
    }
    return found == 0 || found == version;
  }

  private void macro(Macro macro) {
    rule.put("macro", macro.name());
    for (String fixed : macro.fixes(version)) {
      String[] pair = fixed.split("=");
      if (errors.isEmpty() && rule.has(pair[0]) && !pair[1].equals(rule.text(pair[0]))) {
        errors.put(
            pair[0],
            "parameter '" + pair[0] + "' already define in macro (value = '" + pair[1] + "')");
      }
    }
  }

  private boolean isIcmp() {
    return ICMP.containsKey(text("proto"));
  }

  private String text(String name) {
    return Rows.text(rule, name);
  }

  private void check(String name, Consumer<String> check) {
    try {
      if (!text(name).isEmpty()) {
        check.accept(text(name));
      }
    } catch (FormatException e) {
      need(false, name, e.text().strip());
    }
  }

  private void need(boolean holds, String name, String otherwise) {
    if (!holds && !errors.has(name)) {
      errors.put(name, otherwise);
    }
  }
}
