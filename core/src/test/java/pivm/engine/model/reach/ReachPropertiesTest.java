package pivm.engine.model.reach;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import pivm.engine.model.firewall.FirewallFile;
import pivm.engine.model.firewall.FirewallRule;
import pivm.engine.model.firewall.FirewallScope;
import pivm.engine.model.firewall.NumberSet;
import pivm.engine.model.firewall.Services;

/** Compares the calculations on sets with single packets. */
class ReachPropertiesTest {
  private static final long SEED = Long.getLong("pivm.seed", 1);

  private final Random random = new Random(SEED);

  private String any(String... choices) {
    return choices[random.nextInt(choices.length)];
  }

  private String rule() {
    return any("IN ", "IN ", "OUT ", "|IN ")
        + any("ACCEPT", "ACCEPT", "DROP", "REJECT", "SSH(ACCEPT)", "DNS(DROP)")
        + any(
            "",
            "",
            " -source 10.0.0.101",
            " -source +some",
            " -source fd00::/64",
            " -source 10.0.0.96/29")
        + any("", "", "", " -dest 10.0.0.102", " -dest +some")
        + any("", "", " -p udp", " -p icmp", " -p tcp -dport 22,50:80", " -p tcp -sport 1:40000")
        + any("", " # a # b");
  }

  private String rules() {
    return Stream.generate(this::rule)
        .limit(random.nextInt(6))
        .collect(Collectors.joining(";", ";", ";"));
  }

  private FirewallScene scene() {
    FirewallScene scene = FirewallScene.usual(random.nextBoolean());
    scene.world.lxc(
        103, "dhcp", FirewallScene.NODE, true, "net0: name=eth0,bridge=vmbr0,firewall=1,ip=dhcp");
    for (int vmid : List.of(101, 102, 103)) {
      scene.enabled(
          FirewallScope.guest(vmid),
          any("", "policy_in: ACCEPT", "policy_out: DROP", "ipfilter: 1")
              + ";[RULES]"
              + rules()
              + "GROUP all");
    }
    return scene.enabled(
        FirewallScope.CLUSTER,
        "[IPSET some];10.0.0.0/24;!10.0.0.102;fd00::101;[RULES]"
            + rules()
            + "[group all]"
            + rules());
  }

  @Test
  void theOpenServicesAgreeWithTheTraceOfEach() {
    var met = EnumSet.noneOf(Reach.class);
    for (int round = 0; round < 300; round++) {
      ClusterNetwork network = scene().network();
      List<Endpoint> all =
          new ArrayList<>(
              network.hosts().stream().flatMap(host -> host.endpoints().stream()).toList());
      Collections.shuffle(all, random);
      Endpoint from = all.removeFirst();
      Endpoint to = all.stream().filter(one -> one.v6() == from.v6()).findFirst().orElseThrow();
      Bounds<NumberSet> open =
          passing(network, from, false, to).with(passing(network, to, true, from), NumberSet::and);
      Map<NumberSet, Trace> split =
          network.traces(from, to, Services.CONNECTIONS, Services.USUAL_SOURCE_PORTS);
      for (String port : List.of("22", "49", "50", "53", "80", "81", "53/udp", "ping", "gre")) {
        NumberSet service = Services.parse(port);
        Trace trace = network.trace(from, to, service, Services.USUAL_SOURCE_PORTS);
        met.add(trace.reach());
        assertThat(
                open.certain().covers(service)
                    ? Reach.OPEN
                    : open.possible().covers(service) ? Reach.UNKNOWN : Reach.CLOSED)
            .as("-Dpivm.seed=%d, round %d, %s", SEED, round, port)
            .isEqualTo(trace.reach());
        assertThat(split.keySet().stream().filter(service::overlaps).map(split::get))
            .containsExactly(trace);
      }
    }
    assertThat(met).containsExactly(Reach.values());
  }

  private NumberSet range() {
    int first = random.nextInt(3);
    return NumberSet.of(first, random.nextInt(first, 3));
  }

  private static NumberSet digit(int number) {
    return NumberSet.of(number % 3, number % 3);
  }

  @Test
  void packetSetsBehaveLikeSetsOfSinglePackets() {
    List<Packets> singles =
        IntStream.range(0, 81)
            .mapToObj(i -> new Packets(digit(i), digit(i / 3), digit(i / 9), digit(i / 27)))
            .toList();
    PacketSet set = PacketSet.NONE;
    var expected = new HashSet<Packets>();
    for (int round = 0; round < 500; round++) {
      var some = new Packets(range(), range(), range(), range());
      switch (random.nextInt(10)) {
        case 0 -> {
          set = set.and(PacketSet.of(some));
          expected.removeIf(one -> !some.covers(one));
        }
        case 1, 2, 3 -> {
          set = set.minus(PacketSet.of(some));
          expected.removeIf(some::covers);
        }
        default -> {
          set = set.or(PacketSet.of(some));
          singles.stream().filter(some::covers).forEach(expected::add);
        }
      }
      assertThat(set)
          .as("-Dpivm.seed=%d, round %d", SEED, round)
          .isEqualTo(expected.stream().map(PacketSet::of).reduce(PacketSet.NONE, PacketSet::or));
    }
  }

  @Test
  void rulesAndFilesSurviveTheirTextsAndTheApi() {
    for (int round = 0; round < 100; round++) {
      String line = rule();
      FirewallRule rule =
          FirewallRule.parse(line.toLowerCase(Locale.ROOT).replace(" -", "\t --") + "\r");
      assertThat(rule)
          .hasToString(line)
          .isEqualTo(FirewallRule.of(Map.copyOf(rule.parameters())::get));
      scene()
          .configs
          .values()
          .forEach(config ->
              assertThat(FirewallFile.parseIfRegular(FirewallFile.lines(config)))
                  .isEqualTo(config));
    }
  }

  /** Returns the services that one endpoint's firewall lets pass to or from another. */
  private static Bounds<NumberSet> passing(
      ClusterNetwork network, Endpoint own, boolean inbound, Endpoint peer) {
    var ports = SourcePorts.USUAL;
    var peers = network.peers(own, inbound, ports, NumberSet.ALL);
    NumberSet seen = inbound ? network.source(peer, own) : network.addresses(peer);
    return new Bounds<>(
        peers.where(one -> one.certain().covers(seen)).and(ports.services()),
        peers.where(one -> one.possible().overlaps(seen)).and(ports.services()));
  }
}
