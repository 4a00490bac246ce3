package pivm.engine.model.firewall;

import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;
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
  private static final int LONGEST_INTERFACE = 15;
  private static final int LONGEST_ADDRESSES = 512;
  private static final Pattern LEADING_ZERO = Pattern.compile("(^|[,:.-])0\\d");
  private static final Pattern NAME_IN_RANGE = Pattern.compile("[a-z][^,]*:|:[a-z]");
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

  /**
   * Like {@link #problem}, but also finds what must not be written, although Proxmox would use it.
   */
  public static @Nullable String refusal(
      FirewallRule rule, @Nullable Level level, AddressNames names) {
    String problem = problem(rule, level, names);
    if (problem == null) {
      problem = CommentCheck.problem(rule.comment());
    }
    if (problem != null) {
      return problem;
    }
    if (rule.get(Field.PROTOCOL).equals("0")) {
      return "Proxmox drops -p 0, so the rule would match all protocols; name one, or leave -p out";
    }
    for (Field field : List.of(Field.PORT, Field.SOURCE_PORT, Field.SOURCE, Field.DESTINATION)) {
      String value = rule.get(field);
      if ((value.contains(".") || !MaintainedSet.ENDS.contains(field))
          && LEADING_ZERO.matcher(value).find()) {
        return "iptables reads a number with a leading 0 as octal; write " + value + " without it";
      }
      if (value.equals("0") && !MaintainedSet.ENDS.contains(field)) {
        return "Proxmox drops the port 0, so the rule would match all ports; for ICMP, use -icmp-type";
      }
      if (value.length() > LONGEST_ADDRESSES) {
        return "a list of addresses has at most 512 characters; use an IP set";
      }
    }
    return rule.get(Field.INTERFACE).length() > LONGEST_INTERFACE
        ? "the name of an interface has at most 15 characters"
        : LoadFailures.of(rule);
  }

  /** The API accepts more than Proxmox can turn into a rule ({@code ipt_rule_to_cmds}). */
  private static void messages(FirewallRule rule) {
    String protocol = rule.get(Field.PROTOCOL);
    String kind = protocol.equals("icmp") ? "icmp" : "icmpv6";
    String type = rule.get(Field.ICMP_TYPE);
    refuse(
        !type.isEmpty()
            && !(type.equals("any") && kind.equals("icmp"))
            && !(RuleNames.of(kind).containsKey(type)
                && RuleNames.spelled(kind, type).equals(type)),
        "-icmp-type takes the name of one type, such as echo-request");
    refuse(
        rule.has(Field.PORT)
            && (protocol.equals("ipv6-icmp") || !rule.get(Field.PORT).matches("[\\w-]+")),
        "name the type with -icmp-type, and write one rule for each");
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
    if (icmp) {
      messages(rule);
    }
    refuse(
        !protocol.isEmpty()
            && Character.isDigit(protocol.charAt(0))
            && !RuleNames.of("protocol").containsValue(protocol),
        "Proxmox only knows the protocols in /etc/protocols");
    for (Field field : List.of(Field.PROTOCOL, Field.PORT, Field.SOURCE_PORT)) {
      String value = rule.get(field);
      refuse(
          !icmp && !value.equals(value.toLowerCase(Locale.ROOT)),
          "Proxmox only knows " + value + " in lower case");
      refuse(
          value.contains(":") && NAME_IN_RANGE.matcher(value).find(),
          "a range of ports takes numbers, not names");
      refuse(
          value.length() > MOST_PORTS
              && value.chars().filter(one -> one == ',' || one == ':').count() >= MOST_PORTS,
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
