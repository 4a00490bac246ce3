package pivm.simulator.schema;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import pivm.simulator.config.Lines;

/** The formats of the firewall's values. The checks throw a {@link FormatException}. */
public final class FirewallFormats {
  public static final String NAME = "[A-Za-z][\\w-]+";
  private static final Pattern ALIAS = Pattern.compile("(dc/|guest/)?" + NAME);
  private static final Pattern PORTS = Pattern.compile("\\d{1,9}(:\\d{1,9})?");
  private static final Set<String> KNOWN = known();

  private FirewallFormats() {}

  private static Set<String> known() {
    Set<String> known = new HashSet<>();
    for (String line : Lines.of("firewall-names.txt")) {
      var words = List.of(line.split(" "));
      words.stream().skip(1).forEach(word -> known.add(words.getFirst() + " " + word));
    }
    return known;
  }

  static void check(String format, String value) {
    switch (format) {
      case "IPorCIDR" -> Cidr.parse(value).checkPrefix();
      case "IPorCIDRorAlias" -> {
        if (!isAlias(value)) {
          Cidr.parse(value).checkPrefix();
        }
      }
      case "pve-fw-addr-spec" -> addresses(value);
      case "pve-fw-sport-spec" -> ports(value, false);
      case "pve-fw-dport-spec" -> ports(value, true);
      case "pve-fw-protocol-spec" -> protocol(value);
      case "pve-fw-icmp-type-spec" ->
          need(value.isEmpty() || isIcmpType(value), "invalid icmp-type value '" + value + "'");
      case "pve-fw-conntrack-helper" ->
          items(value)
              .forEach(one -> need(KNOWN.contains("helper " + one), "unknown helper " + one));
      default -> {}
    }
  }

  public static boolean isAlias(String value) {
    return ALIAS.matcher(value).matches();
  }

  public static boolean isIcmpType(String value, int version) {
    return KNOWN.contains((version == 4 ? "icmp " : "icmpv6 ") + value);
  }

  private static boolean isIcmpType(String value) {
    return isIcmpType(value, 4) || isIcmpType(value, 6);
  }

  public static void iface(String value) {
    Formats.simple("pve-iface", value);
  }

  public static void protocol(String value) {
    need(
        value.isEmpty() || KNOWN.contains("protocol " + value), "unknown protocol '" + value + "'");
  }

  /** Checks a source or destination and returns its IP version, which is 0 for a name. */
  public static int addresses(String value) {
    if (value.matches("\\+\\S+")) {
      need(value.length() <= 65, "ipset name too long");
      return 0;
    }
    if (isAlias(value)) {
      need(value.length() <= 64, "alias name too long");
      return 0;
    }
    var versions = items(value).stream().map(FirewallFormats::version).distinct().toList();
    need(versions.size() < 2, "detected mixed ipv4/ipv6 addresses in address list '" + value + "'");
    need(!value.contains("-") || !value.contains(","), "you can't use a range in a list");
    return versions.isEmpty() ? 0 : versions.getFirst();
  }

  private static int version(String item) {
    try {
      String[] ends = item.split("-", 2);
      var first = Cidr.parse(ends[0]);
      first.checkPrefix();
      need(first.network().equals(first.address()), "Invalid prefix " + item);
      if (ends.length == 2) {
        var last = Cidr.parse(ends[1]);
        need(
            !item.contains("/")
                && first.bits() == last.bits()
                && first.address().compareTo(last.address()) <= 0,
            "Invalid range " + item);
      }
      return first.version();
    } catch (FormatException e) {
      throw new FormatException("invalid IP address: " + e.text());
    }
  }

  /** Checks a list of ports, ranges and services. Only numbers count towards the limit. */
  public static void ports(String value, boolean orIcmpTypes) {
    int numbers = 0;
    boolean icmp = false;
    for (String item : items(value)) {
      if (PORTS.matcher(item).matches()) {
        numbers += portNumbers(item).size();
      } else if (orIcmpTypes && isIcmpType(item)) {
        icmp = true;
      } else {
        need(KNOWN.contains("service " + item), "invalid port '" + item + "'");
      }
    }
    need(!icmp || numbers == 0, "ICMP ports not allowed in port range");
    need(numbers <= 15, "too many entries in port list (> 15 numbers)");
  }

  private static List<Integer> portNumbers(String item) {
    var ends = List.of(item.split(":")).stream().map(Integer::valueOf).toList();
    ends.forEach(port -> need(port <= 65535, "invalid port '" + port + "'"));
    need(ends.getFirst() <= ends.getLast(), "backwards range '" + item + "' not allowed");
    return ends;
  }

  private static List<String> items(String list) {
    need(!list.endsWith(","), "extraneous commas in list");
    return list.isEmpty() ? List.of() : List.of(list.split(","));
  }

  private static void need(boolean holds, String otherwise) {
    if (!holds) {
      throw new FormatException(otherwise + "\n");
    }
  }
}
