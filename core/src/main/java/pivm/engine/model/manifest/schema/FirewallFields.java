package pivm.engine.model.manifest.schema;

import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import pivm.engine.model.firewall.FirewallScope.Level;
import pivm.engine.model.firewall.RuleCheck;
import pivm.engine.model.manifest.Promises;

/** The fields of a firewall (pve-firewall, src/PVE/Firewall.pm {@code *_option_properties}). */
public final class FirewallFields {
  private static final FieldShape FLAG = new FieldShape.Flag();
  private static final FieldShape POLICY =
      new FieldShape.Choice(List.of("ACCEPT", "DROP", "REJECT"));
  private static final FieldShape LOG = new FieldShape.Choice(RuleCheck.LOG_LEVELS);

  /**
   * @param owners the initials of the levels that have it
   * @param usual what applies if it isn't set; empty if that depends on the version or backend
   */
  private record Option(
      String name, String owners, FieldShape shape, String usual, String description) {
    boolean isOf(Level level) {
      return owners.indexOf(level.name().charAt(0)) >= 0;
    }
  }

  private static final List<Option> OPTIONS =
      List.of(
          new Option("enable", "CGV", FLAG, "0", "Filter traffic"),
          new Option("enable", "N", FLAG, "1", "Filter the node's own traffic"),
          new Option(
              "policy_in", "CG", POLICY, "DROP", "For incoming packets that no rule matches"),
          new Option(
              "policy_out", "CG", POLICY, "ACCEPT", "For outgoing packets that no rule matches"),
          new Option(
              "policy_forward",
              "CV",
              new FieldShape.Choice(List.of("ACCEPT", "DROP")),
              "ACCEPT",
              "For forwarded packets that no rule matches"),
          new Option("ebtables", "C", FLAG, "1", "Also filter Ethernet frames"),
          new Option(
              "log_ratelimit",
              "C",
              new FieldShape.Pattern(
                  "(?=(.*,)?(enable=)?[01](,|$))(((enable=)?[01]|burst=(0|[1-9][0-9]{0,3}|10000)|rate=([1-9][0-9]{0,3}|10000)/(second|minute|hour|day))(,(?!$)|$))+",
                  "for example enable=1,rate=1/second,burst=5, with numbers up to 10000"),
              "",
              "How much is logged: enable=1,rate=1/second,burst=5"),
          new Option("dhcp", "G", FLAG, "", "Let DHCP pass"),
          new Option("ndp", "GN", FLAG, "", "Let IPv6 neighbour discovery pass"),
          new Option("radv", "G", FLAG, "0", "Let the guest send router advertisements"),
          new Option(
              "macfilter", "G", FLAG, "1", "Drop what the guest sends from other MAC addresses"),
          new Option(
              "ipfilter", "G", FLAG, "0", "Drop what the guest sends from other IP addresses"),
          new Option("log_level_in", "GN", LOG, "nolog", "Logging for the incoming policy"),
          new Option("log_level_out", "GN", LOG, "nolog", "Logging for the outgoing policy"),
          new Option("log_level_forward", "NV", LOG, "nolog", "Logging for the forwarding policy"),
          new Option("nftables", "N", FLAG, "0", "Use nftables instead of iptables"),
          new Option("nosmurfs", "N", FLAG, "", "Drop packets from broadcast addresses"),
          new Option("smurf_log_level", "N", LOG, "", "Logging for nosmurfs"),
          new Option("tcpflags", "N", FLAG, "", "Drop packets with impossible TCP flags"),
          new Option("tcp_flags_log_level", "N", LOG, "", "Logging for tcpflags"),
          new Option("log_nf_conntrack", "N", FLAG, "0", "Log tracked connections"),
          new Option(
              "nf_conntrack_allow_invalid",
              "N",
              FLAG,
              "0",
              "Keep packets that fit no tracked connection"),
          new Option(
              "nf_conntrack_helpers",
              "N",
              new FieldShape.Pattern(
                  "((amanda|ftp|irc|netbios-ns|pptp|sane|sip|snmp|tftp)(,(?!$)|$))+",
                  "protocols such as ftp,sip"),
              "",
              "Protocols whose related connections are tracked"),
          new Option("nf_conntrack_max", "N", from(32_768), "", "Size of the table of connections"),
          new Option(
              "nf_conntrack_tcp_timeout_established",
              "N",
              from(7875),
              "",
              "Seconds until an idle connection is forgotten"),
          new Option(
              "nf_conntrack_tcp_timeout_syn_recv",
              "N",
              new FieldShape.Whole(30, 60),
              "",
              "Seconds until a half-open connection is forgotten"),
          new Option("protection_synflood", "N", FLAG, "0", "Limit new TCP connections by source"),
          new Option("protection_synflood_rate", "N", from(0), "", "That limit, per second"),
          new Option("protection_synflood_burst", "N", from(0), "", "That limit, at once"));

  private static final Map<Level, SchemaFields> OPTIONS_BY_LEVEL = new ConcurrentHashMap<>();
  private static final Map<Level, SchemaFields> BY_LEVEL = new ConcurrentHashMap<>();

  private FirewallFields() {}

  private static FieldShape from(int least) {
    return new FieldShape.Whole(least, Integer.MAX_VALUE);
  }

  public static SchemaFields of(Level level) {
    return BY_LEVEL.computeIfAbsent(level, FirewallFields::table);
  }

  public static SchemaFields options(Level level) {
    return OPTIONS_BY_LEVEL.computeIfAbsent(level, FirewallFields::optionTable);
  }

  /** Returns the value that applies if an option isn't set; empty if that isn't certain. */
  public static String usual(Level level, String option) {
    return OPTIONS.stream()
        .filter(one -> one.isOf(level) && one.name.equals(option))
        .map(Option::usual)
        .findFirst()
        .orElse("");
  }

  private static SchemaFields optionTable(Level level) {
    var fields = new SchemaFields();
    OPTIONS.stream()
        .filter(one -> one.isOf(level))
        .forEach(one -> fields.plain(one.name, one.shape, true, one.description));
    return fields;
  }

  private static SchemaFields table(Level level) {
    var part = new FieldShape.Firewall();
    var fields =
        new SchemaFields()
            .plain(
                "options",
                new FieldShape.Group(options(level)),
                false,
                "Switches and policies; null unsets one");
    if (level == Level.CLUSTER || level == Level.GUEST) {
      fields
          .plain("aliases", part, false, "An address or network for each name; null removes one")
          .plain(
              "ipsets",
              part,
              false,
              "A list of addresses, networks and aliases for each name; null removes one")
          .plain(
              "others",
              new FieldShape.Choice(List.of("ignore", "report", "remove")),
              false,
              "What to do with aliases, IP sets and groups that aren't declared");
    }
    if (level == Level.CLUSTER) {
      fields.plain("groups", part, false, "The rules of each security group; null removes one");
    }
    fields.plain(
        "rules",
        part,
        false,
        "All rules, as in a .fw file: IN ACCEPT -source @tag:web -p tcp -dport 443");
    if (level == Level.CLUSTER) {
      fields
          .plain("nodes", part, false, "The rules, or options and rules, of each node")
          .plain("vnets", part, false, "The rules, or options and rules, of each vnet")
          .plain(Promises.LIST, part, false, "What no plan may break: never internet -> tag:db");
    }
    if (level == Level.GUEST) {
      fields.plain("cards", FLAG, false, "false: don't add firewall=1 to the guest's cards");
    }
    return fields.plain(
        "lenient", FLAG, false, "true: invalid lines may stay where Proxmox already has them");
  }
}
