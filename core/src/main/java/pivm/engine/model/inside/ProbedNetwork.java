package pivm.engine.model.inside;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import pivm.engine.model.inside.GuestInside.Card;
import pivm.engine.model.inside.GuestInside.Defect;
import pivm.engine.model.inside.GuestInside.Network;
import pivm.engine.model.inside.GuestInside.Port;
import pivm.engine.model.inside.ProbeLines.Row;
import pivm.proxmox.config.Subnet;

/** The cards, name servers, ports and firewall that the probe has found. */
record ProbedNetwork(ProbeLines lines) {
  private static final int MOST = 400;
  private static final Pattern RANGE = Pattern.compile("(\\d{1,5})(?:[:-](\\d{1,5}))?");

  Network network() {
    return new Network(
        lines.row("name", "is").text(),
        lines.rows("addresses", "card").limit(MOST).map(this::card).toList(),
        lines.rows("dns", "nameserver").map(row -> row.word(0)).toList(),
        Stream.concat(lines.rows("dns", "search"), lines.rows("dns", "domain"))
            .flatMap(row -> Stream.of(row.text().split(" +")))
            .filter(domain -> !domain.matches("\\.?"))
            .distinct()
            .toList());
  }

  private Card card(Row row) {
    return new Card(
        row.word(0),
        row.word(2),
        lines
            .rows("addresses", "address " + row.word(0))
            .map(address -> address.word(0))
            .filter(address -> !address.startsWith("fe80:"))
            .toList(),
        row.small(1));
  }

  List<Port> ports() {
    return lines
        .rows("ports", "port")
        .limit(MOST)
        .filter(row ->
            row.word(0).matches("tcp|udp")
                && row.word(1).matches("\\p{XDigit}{8}(\\p{XDigit}{24})?:\\p{XDigit}{4}"))
        .map(row -> {
          String[] sides = row.word(1).split(":", 2);
          return new Port(
              row.word(0), address(sides[0]), Integer.parseInt(sides[1], 16), row.from(2));
        })
        .distinct()
        .sorted(
            Comparator.comparingInt(Port::number)
                .thenComparing(Port::protocol)
                .thenComparing(Port::address))
        .toList();
  }

  /** The kernel prints an address as words of 32 bits, each with its lowest byte first. */
  private static String address(String hex) {
    int[] words =
        IntStream.range(0, hex.length() / 8)
            .map(i -> Integer.reverseBytes(HexFormat.fromHexDigits(hex, i * 8, i * 8 + 8)))
            .toArray();
    if (words.length == 1 || hex.regionMatches(true, 0, "0000000000000000FFFF0000", 0, 24)) {
      int last = words[words.length - 1];
      return IntStream.of(24, 16, 8, 0)
          .mapToObj(shift -> Integer.toString(last >>> shift & 255))
          .collect(Collectors.joining("."));
    }
    return Subnet.shortened(
        IntStream.of(words)
            .mapToObj(word -> "%x:%x".formatted(word >>> 16, word & 0xffff))
            .collect(Collectors.joining(":")));
  }

  /**
   * @param connected false if the guest is meant to have no network
   */
  List<Defect> defects(boolean connected) {
    List<Defect> found = new ArrayList<>();
    if (!connected) {
      return List.of();
    }
    if (Integer.valueOf(0).equals(lines.end("addresses"))) {
      if (network().cards().stream()
          .filter(card -> !card.isDockers())
          .allMatch(card -> card.addresses().isEmpty())) {
        return List.of(new Defect(Defect.Kind.NO_ADDRESS, "", ""));
      }
      if (!lines.has("addresses", "route")) {
        found.add(new Defect(Defect.Kind.NO_ROUTE, "", ""));
      }
    }
    lines
        .rows("addresses", "route")
        .filter(route -> !route.text().isEmpty() && lines.has("lookup", "silent " + route.text()))
        .forEach(route -> found.add(new Defect(Defect.Kind.SILENT_GATEWAY, route.text(), "")));
    lines
        .rows("lookup", "fails")
        .forEach(row ->
            found.add(
                new Defect(
                    row.word(1).equals("unknown") ? Defect.Kind.UNKNOWN_NAME : Defect.Kind.NO_DNS,
                    row.word(0),
                    "")));
    ports().stream()
        .filter(port ->
            port.protocol().equals("tcp")
                && !port.isLocal()
                && !port.program().equals("docker-proxy"))
        .map(Port::number)
        .distinct()
        .filter(port ->
            !names("accepts", port) && (names("drops", port) || lines.has("firewall", "closed")))
        .forEach(port -> found.add(new Defect(Defect.Kind.FIREWALL, port.toString(), "")));
    return List.copyOf(found);
  }

  private boolean names(String rule, int port) {
    return lines
        .rows("firewall", rule)
        .limit(MOST)
        .flatMap(row -> RANGE.matcher(row.text()).results())
        .anyMatch(range ->
            port >= Integer.parseInt(range.group(1))
                && port <= Integer.parseInt(range.group(range.group(2) == null ? 1 : 2)));
  }
}
