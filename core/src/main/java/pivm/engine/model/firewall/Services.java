package pivm.engine.model.firewall;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import pivm.engine.model.manifest.schema.NearestName;
import pivm.engine.text.SpelledNumbers;

/**
 * Protocols with their destination ports, as numbers: the protocol times 65,536, plus the port. An
 * ICMP message has its type and code in place of a port. ICMP for IPv6 counts as ICMP, with the
 * same number for a ping, because the addresses tell the two apart.
 */
public final class Services {
  static final int ICMP = 1;
  static final int ICMP_V6 = 58;
  private static final int PORTS = 1 << 16;
  private static final int ECHO = 8;
  private static final int ECHO_V6 = 128;
  private static final Set<Integer> WITH_PORTS = Set.of(6, 17, 33, 132, 136);
  private static final int MOST_SHOWN = 12;

  public static final NumberSet PING = NumberSet.of(ECHO << 8, ECHO << 8).shifted(PORTS);

  /** The source ports that operating systems choose for a connection. */
  public static final NumberSet USUAL_SOURCE_PORTS = NumberSet.of(32_768, PORTS - 1);

  /**
   * What counts as a connection: everything but port 0, IGMP and ICMP's messages other than ping.
   */
  public static final NumberSet CONNECTIONS =
      NumberSet.of(3L * PORTS, 256L * PORTS - 1)
          .minus(whole(ICMP_V6))
          .minus(
              NumberSet.union(
                  WITH_PORTS.stream()
                      .map(one -> NumberSet.of(0, 0).shifted((long) one * PORTS))
                      .toList()))
          .or(PING);

  private Services() {}

  private static NumberSet whole(int protocol) {
    return NumberSet.of(0, PORTS - 1).shifted((long) protocol * PORTS);
  }

  static boolean hasPorts(int protocol) {
    return WITH_PORTS.contains(protocol);
  }

  static int protocol(String name) {
    return number("protocol", name, 255);
  }

  private static int number(String kind, String name, int highest) {
    String digits = RuleNames.of(kind).getOrDefault(name, name);
    if (digits.isEmpty()
        || digits.length() > 6
        || !digits.chars().allMatch(one -> one >= '0' && one <= '9')
        || Integer.parseInt(digits) > highest) {
      throw new IllegalArgumentException(
          "there is no "
              + (kind.startsWith("icmp") ? "ICMP type" : kind)
              + " '"
              + name
              + "'"
              + (name.matches("\\d+-\\d+")
                  ? "; write a range as " + name.replace('-', ':')
                  : NearestName.hint(name, RuleNames.of(kind).keySet())));
    }
    return Integer.parseInt(digits);
  }

  /**
   * Parses ports as rules write them: {@code ssh,8000:8080}; all ports if the text is empty.
   *
   * @throws IllegalArgumentException if a port is unknown
   */
  public static NumberSet ports(String text) {
    if (text.isEmpty()) {
      return NumberSet.ALL;
    }
    List<NumberSet> ports = new ArrayList<>();
    for (String part : text.split(",", -1)) {
      String[] ends = part.split(":", 2);
      int first = number("port", ends[0], PORTS - 1);
      int last = number("port", ends[ends.length - 1], PORTS - 1);
      if (first > last) {
        throw new IllegalArgumentException("the range " + part + " runs backwards");
      }
      ports.add(NumberSet.of(first, last));
    }
    return NumberSet.union(ports);
  }

  /**
   * Returns the services that a rule's words name.
   *
   * @param protocol empty for all
   * @param ports the ports or ICMP types; empty for all
   */
  public static NumberSet of(String protocol, String ports) {
    int number = protocol.isEmpty() ? 0 : protocol(protocol);
    if (number == ICMP || number == ICMP_V6) {
      return ports.isEmpty() || ports.equals("any")
          ? whole(ICMP)
          : NumberSet.union(
              Stream.of(ports.split(",", -1)).map(one -> message(one, number == ICMP_V6)).toList());
    }
    return number == 0
        ? NumberSet.ALL
        : ports.isEmpty() ? whole(number) : ports(ports).shifted((long) number * PORTS);
  }

  private static NumberSet message(String name, boolean v6) {
    String kind = v6 ? "icmpv6" : "icmp";
    String[] parts = RuleNames.of(kind).getOrDefault(name, name).split("/", 2);
    int type = number(kind, parts[0], 255);
    long first =
        (v6 && (type == ECHO || type == ECHO_V6) ? ECHO + ECHO_V6 - type : type) * 256L + PORTS;
    return parts.length == 1
        ? NumberSet.of(first, first + 255)
        : NumberSet.of(first, first).shifted(number(kind, parts[1], 255));
  }

  /**
   * Parses services as people name them: {@code 443}, {@code 53/udp}, {@code udp 53, 123}, {@code
   * 8000-8080}, {@code ping}, a port's name, a protocol or a macro. A port is TCP's by default.
   *
   * @throws IllegalArgumentException if a word is unknown
   */
  public static NumberSet parse(String text) {
    String[] words =
        text.strip()
            .toLowerCase(Locale.ROOT)
            .replaceAll("(\\d)-(\\d)", "$1:$2")
            .replaceAll("([\\w:-]+)/(tcp|udp|sctp)\\b", "$2/$1")
            .replaceAll("\\b(tcp|udp|sctp)(:|\\s+(?=\\d))", "$1 /")
            .split("[,;\\s]+");
    List<NumberSet> all = new ArrayList<>();
    String protocol = "tcp";
    for (int i = 0; i < words.length; i++) {
      if (i + 1 < words.length && words[i + 1].startsWith("/")) {
        protocol = words[i];
      } else {
        all.add(word(protocol, words[i].replaceFirst("^/", "")));
      }
    }
    NumberSet named = NumberSet.union(all).and(CONNECTIONS);
    if (named.isEmpty()) {
      throw new IllegalArgumentException(
          "'" + text + "' names no connection; use a port from 1 to 65535, or ping");
    }
    return named;
  }

  private static NumberSet word(String protocol, String word) {
    String[] parts = word.split("/", 2);
    if (word.isEmpty()) {
      return NumberSet.NONE;
    }
    if (parts.length == 2) {
      if (parts[1].isEmpty() || !hasPorts(protocol(parts[0]))) {
        throw new IllegalArgumentException(
            "'" + word + "' isn't a port with its protocol, such as 53/udp");
      }
      return of(parts[0], parts[1]);
    }
    if (word.equals("all") || word.equals("any") || word.equals("everything")) {
      return NumberSet.ALL;
    }
    if (RuleNames.of("macro").containsKey(word)) {
      List<RuleService> macro = RuleService.ofMacro(word);
      List<RuleService> usual = macro.stream().filter(one -> one.sourcePorts().isEmpty()).toList();
      return NumberSet.union(
          (usual.isEmpty() ? macro : usual).stream().map(RuleService::services).toList());
    }
    return RuleNames.of("protocol").containsKey(word) ? of(word, "") : of(protocol, word);
  }

  /** {@code tcp 22, 80; udp 53; ping}, or {@code everything but tcp 22}. */
  public static String text(NumberSet services) {
    return text(services, MOST_SHOWN);
  }

  /**
   * @param most how many ranges of a protocol are named; the rest is only counted
   */
  public static String text(NumberSet services, int most) {
    NumberSet some = services.and(CONNECTIONS);
    NumberSet rest = CONNECTIONS.minus(some);
    return rest.isEmpty()
        ? "everything"
        : rest.size().compareTo(some.size()) < 0
            ? "everything but " + listed(rest, most)
            : listed(some, most);
  }

  private static String listed(NumberSet services, int most) {
    List<String> parts = new ArrayList<>();
    for (NumberSet rest = services.minus(PING); !rest.isEmpty(); ) {
      int protocol = rest.first().intValue() / PORTS;
      parts.add(name(protocol) + portsText(protocol, rest.and(whole(protocol)), most));
      rest = rest.minus(whole(protocol));
    }
    if (services.covers(PING)) {
      parts.add("ping");
    }
    return String.join("; ", parts);
  }

  private static String portsText(int protocol, NumberSet services, int most) {
    if (services.covers(whole(protocol).and(CONNECTIONS))) {
      return "";
    }
    List<String> ranges =
        services.shifted((long) -protocol * PORTS).ranges().stream()
            .map(one -> one.first() + (one.first().equals(one.last()) ? "" : "-" + one.last()))
            .toList();
    return " " + SpelledNumbers.first(most, ranges);
  }

  private static String name(int protocol) {
    String number = Integer.toString(protocol);
    return RuleNames.of("protocol").entrySet().stream()
        .filter(one -> one.getValue().equals(number))
        .map(Map.Entry::getKey)
        .findFirst()
        .orElse("protocol " + number);
  }
}
