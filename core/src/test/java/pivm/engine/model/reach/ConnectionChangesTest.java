package pivm.engine.model.reach;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.IntPredicate;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import pivm.engine.model.firewall.Addresses;
import pivm.engine.model.firewall.FirewallConfig;
import pivm.engine.model.firewall.FirewallFile;
import pivm.engine.model.firewall.FirewallParts;
import pivm.engine.model.firewall.FirewallRule;
import pivm.engine.model.firewall.FirewallScope;
import pivm.engine.model.firewall.FirewallState;
import pivm.engine.model.firewall.NumberSet;
import pivm.engine.model.firewall.Services;
import pivm.engine.model.inventory.AccessRights;
import pivm.engine.model.inventory.Clusters;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.PowerState;
import pivm.engine.model.inventory.Subject;
import pivm.proxmox.GuestType;
import pivm.proxmox.config.GuestConfig;

/** Compares the evaluation of all senders at once with following each packet on its own. */
class ConnectionChangesTest {
  private static final int GUESTS = 6;
  private static final List<NumberSet> SERVICES =
      Stream.of("22", "80", "81", "53/udp", "ping").map(Services::parse).toList();
  private static final Endpoint OFFICE = Endpoint.outside("office", Addresses.parse("192.168.1.9"));

  private static String pick(Random random, String... choices) {
    return choices[random.nextInt(choices.length)];
  }

  private static String rule(Random random) {
    String addresses =
        pick(
            random,
            "10.0.0.0/24",
            "10.0.0.1",
            "10.0.0.2-10.0.0.4",
            "10.0.1.0/24",
            "192.168.0.0/16",
            "+some");
    return pick(random, "IN ", "IN ", "OUT ")
        + pick(random, "ACCEPT", "ACCEPT", "DROP")
        + pick(random, "", " -p tcp -dport 22", " -p tcp -dport 22:80", " -p udp", " -p icmp")
        + pick(random, "", " -source " + addresses, " -dest " + addresses);
  }

  /** Two networks of the same seed differ in the parts that {@code changed} selects. */
  private static ClusterNetwork network(long seed, IntPredicate changed) {
    var guests = new TreeMap<Integer, ObservedGuest>();
    var configs = new HashMap<FirewallScope, FirewallConfig>();
    for (int i = 0; i <= GUESTS; i++) {
      var random =
          new Random(
              new SplittableRandom(seed * 100 + i * 2L + (changed.test(i) ? 1 : 0)).nextLong());
      List<String> lines =
          new ArrayList<>(
              List.of(
                  "[OPTIONS]",
                  "enable: " + pick(random, "1", "1", "1", "1", "0"),
                  "policy_out: " + pick(random, "ACCEPT", "ACCEPT", "DROP"),
                  "[IPSET some]",
                  "10.0.0." + random.nextInt(GUESTS),
                  i == 0 ? "[group all]" : "[RULES]",
                  rule(random),
                  i == 0 ? "" : "GROUP all",
                  rule(random),
                  rule(random)));
      configs.put(
          i == 0 ? FirewallScope.CLUSTER : FirewallScope.guest(100 + i), FirewallFile.parse(lines));
      var cards =
          new TreeMap<>(
              Map.of(
                  "net0",
                  "name=eth0,bridge=vmbr0,firewall=1,ip="
                      + pick(
                          random,
                          "10.0.0." + i + "/24",
                          "10.0.0." + i + "/24",
                          "10.0.2." + i + "/24",
                          "dhcp")));
      if (i > 4) {
        cards.put(
            "net1",
            "name=eth1,bridge=vmbr1,firewall=" + random.nextInt(2) + ",ip=10.0.1." + i + "/24");
      }
      if (i > 0) {
        guests.put(
            100 + i,
            new ObservedGuest(
                GuestType.LXC,
                100 + i,
                "g" + i,
                "pve-1",
                PowerState.RUNNING,
                false,
                null,
                0,
                0,
                0,
                null,
                new TreeSet<>(),
                null,
                GuestConfig.of(GuestType.LXC, cards),
                null,
                null));
      }
    }
    var inventory =
        new Inventory(
            Clusters.plain(
                "c", "9.2", true, new TreeMap<>(), new TreeMap<>(), new TreeSet<>(), false),
            new TreeMap<>(),
            guests,
            new TreeMap<>(),
            AccessRights.all(),
            List.of());
    return new ClusterNetwork(
        inventory, new FirewallState(configs, Map.of(), Map.of(), FirewallState.Sdn.NONE));
  }

  private static Reach reach(
      ClusterNetwork network, int from, int to, int card, NumberSet service) {
    Endpoint receiver = network.hosts().get(to).endpoints().get(card);
    Endpoint sender =
        from < 0 ? OFFICE : Objects.requireNonNull(network.hosts().get(from).towards(receiver));
    return network.trace(sender, receiver, service, Services.USUAL_SOURCE_PORTS).reach();
  }

  static LongStream seeds() {
    return LongStream.range(0, 60);
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void exactlyTheConnectionsThatOpenOrCloseAreListedAsCertain(long seed) {
    ClusterNetwork before = network(seed, _ -> false);
    ClusterNetwork after = network(seed, part -> part == seed % (GUESTS + 1) || part == seed / 5);
    assertListed(before, after);
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void soAreThoseOfOneMoreRule(long seed) {
    ClusterNetwork before = network(seed, _ -> false);
    var random = new Random(new SplittableRandom(seed).nextLong());
    var configs = new HashMap<>(before.state().configs());
    configs.computeIfPresent(
        seed % 2 == 0 ? FirewallScope.CLUSTER : FirewallScope.guest(101 + random.nextInt(GUESTS)),
        (_, config) ->
            FirewallParts.withLists(
                config,
                (_, rules) -> {
                  List<FirewallRule> more = new ArrayList<>(rules);
                  more.add(random.nextInt(rules.size() + 1), FirewallRule.parse(rule(random)));
                  return more;
                }));
    var after =
        new ClusterNetwork(
            before.inventory(),
            new FirewallState(configs, Map.of(), Map.of(), FirewallState.Sdn.NONE));
    assertListed(before, after);
    assertListed(after, before);
  }

  private static void assertListed(ClusterNetwork before, ClusterNetwork after) {
    List<ConnectionChange> changes =
        ConnectionChanges.between(before, before.changed(after.inventory(), after.state()));

    for (int to = 0; to < GUESTS; to++) {
      for (int card = 0; card < after.hosts().get(to).endpoints().size(); card++) {
        for (int from = -1; from < GUESTS; from++) {
          for (NumberSet service : from == to ? List.<NumberSet>of() : SERVICES) {
            Reach was = reach(before, from, to, card, service);
            Reach will = reach(after, from, to, card, service);
            assertThat(
                    listed(
                        changes,
                        from < 0 ? null : after.hosts().get(from),
                        after.hosts().get(to).endpoints().get(card),
                        service))
                .as("%d to net%d of %d, %s", from, card, to, Services.text(service))
                .isEqualTo(
                    was == will || was == Reach.UNKNOWN || will == Reach.UNKNOWN
                        ? List.of()
                        : List.of(will));
          }
        }
      }
    }
  }

  private static List<Reach> listed(
      List<ConnectionChange> changes, @Nullable Host from, Endpoint to, NumberSet service) {
    return changes.stream()
        .filter(one ->
            one.kind().certain()
                && one.services().covers(service)
                && one.to().hosts().contains(to.host())
                && List.of("", to.card()).contains(one.to().card()))
        .filter(one ->
            from == null
                ? one.from().outside().covers(Objects.requireNonNull(OFFICE.address()))
                : one.from().hosts().contains(from.subject()))
        .map(one -> one.kind().opens() ? Reach.OPEN : Reach.CLOSED)
        .toList();
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void aPromiseIsBrokenExactlyIfAPacketContradictsIt(long seed) {
    ClusterNetwork network = network(seed, _ -> false);

    for (int from : List.of(-1, 1, 5)) {
      Reach reach = reach(network, from, 0, 0, SERVICES.getFirst());
      for (String word : List.of("always", "never")) {
        var promise =
            ConnectionPromise.parse(
                word + (from < 0 ? " 192.168.1.9" : " g" + (from + 1)) + " -> g1 22");

        assertThat(
                BrokenConnections.of(promise, null, network).stream()
                    .map(BrokenConnections.Breach::certain))
            .as(promise.text())
            .isEqualTo(
                reach == Reach.UNKNOWN
                    ? List.of(false)
                    : (reach == Reach.OPEN) == promise.always() ? List.of() : List.of(true));
        assertThat(BrokenConnections.of(promise, network, network)).isEmpty();
      }
    }
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void theMapShowsEachConnectionByItsBestCard(long seed) {
    ClusterNetwork network = network(seed, _ -> false);
    List<ConnectionMap.Group> groups = ConnectionMap.of(network);
    for (int to = 0; to < GUESTS; to++) {
      Host receiver = network.hosts().get(to);
      List<ConnectionMap.Entrance> entrances =
          groups.stream()
              .filter(one -> one.members().hosts().contains(receiver.subject()))
              .flatMap(one -> one.entrances().stream())
              .toList();
      for (int step = 1; step < GUESTS; step++) {
        int from = (to + step) % GUESTS;
        for (NumberSet service : SERVICES) {
          Reach traced =
              either(
                  reach(network, from, to, 0, service),
                  reach(network, from, to, receiver.endpoints().size() - 1, service));
          assertThat(shown(entrances, network.hosts().get(from).subject(), service))
              .as("%d to %d, %s", from, to, Services.text(service))
              .isEqualTo(traced);
        }
      }
    }
  }

  private static Reach shown(
      List<ConnectionMap.Entrance> entrances, Subject sender, NumberSet service) {
    return entrances.stream()
        .filter(one -> one.services().covers(service))
        .map(one ->
            one.from().hosts().contains(sender)
                ? Reach.OPEN
                : one.maybe().hosts().contains(sender) ? Reach.UNKNOWN : Reach.CLOSED)
        .reduce(Reach.CLOSED, ConnectionChangesTest::either);
  }

  private static Reach either(Reach one, Reach other) {
    return one.compareTo(other) > 0 ? one : other;
  }
}
