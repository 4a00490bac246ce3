package pivm.engine.model.firewall;

import java.util.List;
import java.util.Locale;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.firewall.FirewallRule.Field;
import pivm.engine.model.firewall.FirewallScope.Level;
import pivm.proxmox.config.Subnet;

/**
 * Tells why Proxmox refuses or skips a rule (pve-firewall, src/PVE/Firewall.pm {@code
 * verify_rule}).
 */
public final class RuleCheck {
  private static final int MOST_PORTS = 15;
  private static final List<String> ACTIONS =
      List.of(FirewallRule.ACCEPT, FirewallRule.DROP, FirewallRule.REJECT);
  public static final List<String> LOG_LEVELS =
      List.of("emerg", "alert", "crit", "err", "warning", "notice", "info", "debug", "nolog");

  private RuleCheck() {}

  /**
   * Checks everything but whether a rule's security group exists, which Proxmox doesn't check.
   *
   * @param level the owner of the rule's list; null for a security group
   * @return null if the rule is valid
   */
  public static @Nullable String problem(
      FirewallRule rule, @Nullable Level level, AddressNames names) {
    try {
      place(rule, level);
      if (rule.type() != FirewallRule.Type.GROUP) {
        action(rule);
        ports(rule);
        addresses(rule, names);
      }
      return null;
    } catch (IllegalArgumentException invalid) {
      return invalid.getMessage();
    }
  }

  private static void refuse(boolean wrong, String why) {
    if (wrong) {
      throw new IllegalArgumentException(why);
    }
  }

  private static void place(FirewallRule rule, @Nullable Level level) {
    FirewallRule.Type type = rule.type();
    refuse(
        level == null && type == FirewallRule.Type.GROUP,
        "a security group can't include another group");
    refuse(
        level == Level.GUEST && type == FirewallRule.Type.FORWARD, "a guest has no FORWARD rules");
    refuse(
        level == Level.VNET && (type == FirewallRule.Type.IN || type == FirewallRule.Type.OUT),
        "a vnet only has FORWARD rules");
    refuse(
        type == FirewallRule.Type.GROUP
            && !Set.of(Field.INTERFACE).containsAll(rule.fields().keySet()),
        "GROUP has no option but -i");
    if (rule.has(Field.INTERFACE)) {
      String name = rule.get(Field.INTERFACE);
      refuse(
          level == null || level == Level.VNET,
          "the rules of groups and vnets can't name an interface");
      refuse(
          level == Level.GUEST && !name.matches("net\\d+"),
          "a guest's interface is the key of its card, such as net0");
      refuse(
          !name.matches("[a-zA-Z]\\w{1,20}([:.]\\d+)?"),
          "'" + name + "' isn't the name of an interface");
    }
  }

  private static void action(FirewallRule rule) {
    refuse(
        !ACTIONS.contains(rule.action()),
        "the action is ACCEPT, DROP, REJECT or a macro such as SSH(ACCEPT)");
    refuse(
        rule.type() == FirewallRule.Type.FORWARD && rule.action().equals(FirewallRule.REJECT),
        "a FORWARD rule can't REJECT; use DROP");
    refuse(
        rule.has(Field.LOG) && !LOG_LEVELS.contains(rule.get(Field.LOG)),
        "-log is one of " + String.join(", ", LOG_LEVELS));
  }

  private static void ports(FirewallRule rule) {
    String protocol = rule.get(Field.PROTOCOL);
    boolean icmp = protocol.contains("icmp");
    boolean ports = rule.has(Field.SOURCE_PORT) || (rule.has(Field.PORT) && !icmp);
    refuse(ports && protocol.isEmpty(), "a port needs a protocol, such as -p tcp");
    refuse(
        ports && !Services.hasPorts(Services.protocol(protocol)),
        "the protocol " + protocol + " has no ports");
    refuse(
        rule.has(Field.ICMP_TYPE) && (!icmp || rule.has(Field.PORT)),
        "-icmp-type needs -p icmp or -p ipv6-icmp, and no -dport");
    for (Field field : List.of(Field.PROTOCOL, Field.PORT, Field.SOURCE_PORT)) {
      String value = rule.get(field);
      refuse(
          !icmp && !value.equals(value.toLowerCase(Locale.ROOT)),
          "Proxmox only knows " + value + " in lower case");
      refuse(
          value.chars().filter(one -> one == ',' || one == ':').count() >= MOST_PORTS,
          "a rule has at most 15 ports, and a range counts as two; split the rule");
    }
    for (RuleService service : RuleService.of(rule)) {
      refuse(service.services().isEmpty() || service.sources().isEmpty(), "the rule names no port");
    }
  }

  private static void addresses(FirewallRule rule, AddressNames names) {
    NumberSet used =
        rule.get(Field.PROTOCOL).contains("icmp")
            ? new RuleService(rule.get(Field.PROTOCOL), "", "").family()
            : NumberSet.NONE;
    for (String text : List.of(rule.get(Field.SOURCE), rule.get(Field.DESTINATION))) {
      NumberSet addresses = names.resolve(text);
      if (addresses != null && !text.isEmpty() && !text.startsWith("+")) {
        used = used.or(addresses);
        literal(text);
      }
    }
    refuse(
        used.overlaps(Addresses.V4) && used.overlaps(Addresses.V6),
        "a rule can't mix IPv4 and IPv6; use an IP set, or two rules");
  }

  private static void literal(String text) {
    refuse(text.contains(",") && text.contains("-"), "a list of addresses can't contain a range");
    for (String part : text.split(",")) {
      Subnet network = Subnet.parse(part);
      if (network != null
          && !Addresses.of(network).first().equals(Addresses.number(network.address()))) {
        throw new IllegalArgumentException(
            part
                + " has host bits; write "
                + Addresses.texts(Addresses.of(network)).getFirst()
                + " for the network, or "
                + network.address()
                + " for the host");
      }
    }
  }
}
