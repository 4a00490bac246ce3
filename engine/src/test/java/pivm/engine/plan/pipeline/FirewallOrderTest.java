package pivm.engine.plan.pipeline;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import pivm.engine.kinds.firewall.order.FirewallEdits;
import pivm.engine.kinds.firewall.order.FirewallSteps;
import pivm.engine.model.firewall.FirewallConfig;
import pivm.engine.model.firewall.FirewallDraft;
import pivm.engine.model.firewall.FirewallEdit;
import pivm.engine.model.firewall.FirewallScope;
import pivm.engine.model.operation.FirewallOperation;
import pivm.engine.model.plan.Step;
import pivm.engine.testing.FirewallPlans;

/** Replays planned edits, with the steps in any order that their dependencies allow. */
class FirewallOrderTest extends FirewallScene {
  private static final String NAMES = ON + "[ALIASES];one 10.9.0.5;[IPSET some];10.9.0.0/16;";
  private static final String HTTP = "IN ACCEPT -p tcp -dport 80;";

  private final Random random = new Random(1);

  private static FirewallOperation work(Step step) {
    return (FirewallOperation) step.operation();
  }

  private FirewallSteps replay(
      Map<FirewallScope, FirewallConfig> from, Map<FirewallScope, FirewallConfig> to) {
    FirewallSteps steps = steps(from, to);
    Consumer<Map<FirewallScope, FirewallConfig>> check =
        isSafe(steps) ? between(from, to) : _ -> {};
    var now = new HashMap<>(from);
    List<Step> left = new ArrayList<>(steps.steps());
    Collections.shuffle(left, random);
    for (Set<String> done = new HashSet<>(); !left.isEmpty(); ) {
      Step step =
          left.stream().filter(one -> done.containsAll(one.after())).findFirst().orElseThrow();
      FirewallOperation work = work(step);
      assertThat(now).containsEntry(work.scope(), work.before());
      List<FirewallEdit> back =
          Objects.requireNonNull(FirewallEdits.back(work.before(), work.edits(), work.after()));
      Stream.concat(work.edits().stream(), back.stream())
          .forEach(edit -> {
            now.computeIfPresent(
                work.scope(), (_, config) -> FirewallDraft.after(config, List.of(edit)));
            check.accept(now);
          });
      assertThat(now.put(work.scope(), work.after())).isEqualTo(work.before());
      left.remove(step);
      done.add(step.id());
    }
    assertThat(now).isEqualTo(to);
    return steps;
  }

  private List<Step> safely(Map<FirewallScope, String> from, Map<FirewallScope, String> to) {
    FirewallSteps steps = replay(configs(from), configs(to));
    assertThat(isSafe(steps)).as("%s to %s: %s", from, to, steps.notes()).isTrue();
    return steps.steps();
  }

  private void safelyForAny(Function<RandomFirewalls, Map<FirewallScope, String>> files) {
    for (int seed = 0; seed < 30; seed++) {
      safely(
          files.apply(new RandomFirewalls(seed, 0)), files.apply(new RandomFirewalls(seed, 0.4)));
    }
  }

  @Test
  void aListWithItsPolicyAndSwitchAlwaysHasASafeOrder() {
    safelyForAny(
        any -> Map.of(CLUSTER, NAMES, WEB, any.options() + "[RULES];" + any.rules(7, "", "IN")));
  }

  @Test
  void soHaveTheListsOfANodeAndTheCluster() {
    safelyForAny(any ->
        Map.of(
            CLUSTER,
            NAMES + any.options() + "[RULES];" + any.rules(4, "", "IN"),
            NODE,
            "[RULES];" + any.rules(4, "", "IN")));
  }

  @Test
  void soHasASetWithExceptions() {
    safelyForAny(any ->
        Map.of(
            CLUSTER,
            ON + "[IPSET some];" + any.entries(),
            WEB,
            ON + "[RULES];IN ACCEPT -source +some"));
  }

  @Test
  void changesOfEverythingAtOnceAreSafeUnlessThePlanSaysOtherwise() {
    long safe =
        IntStream.range(0, 60)
            .filter(seed ->
                isSafe(
                    replay(
                        new RandomFirewalls(seed, 0).all(), new RandomFirewalls(seed, 0.2).all())))
            .count();

    assertThat(safe).isGreaterThan(54);
  }

  @Test
  void aRuleMovesBetweenAnyTwoLists() {
    IntFunction<Map<FirewallScope, String>> in =
        list ->
            Map.of(
                CLUSTER,
                    ON
                        + "[RULES];GROUP all;"
                        + (list == 0 ? HTTP : "")
                        + "[group all];"
                        + (list == 1 ? HTTP : ""),
                NODE, "[RULES];" + (list == 2 ? HTTP : ""),
                WEB, ON + "[RULES];GROUP all;" + (list == 3 ? HTTP : ""));
    for (int pair = 0; pair < 16; pair++) {
      safely(in.apply(pair / 4), in.apply(pair % 4));
    }
  }

  @Test
  void aBanIsEnforcedAtTheReceiverBeforeItLeavesTheSender() {
    List<Step> steps =
        safely(
            Map.of(
                CLUSTER,
                ON,
                WEB,
                ON + "[RULES];OUT DROP -p tcp -dport 80",
                DB,
                ON + "[RULES];" + HTTP),
            Map.of(CLUSTER, ON, WEB, ON, DB, ON));

    assertThat(steps.getLast().after()).containsExactly("102/firewall-rules");
    assertThat(work(steps.getFirst()).awaited()).isTrue();
  }

  @Test
  void withoutASafeOrderThePlanNamesTheTraffic() {
    String file =
        ON
            + "[ALIASES];one %s;two %s;[RULES];IN HTTP(ACCEPT) -source one;IN HTTP(ACCEPT) -source two";

    FirewallSteps steps =
        replay(
            configs(Map.of(CLUSTER, file.formatted("10.9.0.5", "10.9.7.1"))),
            configs(Map.of(CLUSTER, file.formatted("10.9.7.1", "10.9.0.5"))));

    assertThat(steps.notes().get(CLUSTER))
        .contains(
            "no safe order was found: during the change, 2 nodes may wrongly drop incoming packets (tcp 80) from 10.9.0.5");
  }

  @Test
  void namesComeFirstTheSwitchAfterAllRulesAndDeletionsLast() {
    String guest = ON + "[RULES];GROUP new";
    FirewallSteps steps =
        replay(
            configs(Map.of(CLUSTER, "[IPSET old]")),
            configs(Map.of(CLUSTER, ON + "[group new];" + HTTP, WEB, guest, DB, guest)));

    assertThat(steps.steps())
        .extracting(Step::id)
        .containsExactly(
            "firewall/cluster",
            "101/firewall-rules",
            "102/firewall-rules",
            "firewall/cluster-2",
            "firewall/cluster-3");
    assertThat(FirewallPlans.plan(steps).without(List.of(), Set.of(101)).steps())
        .extracting(Step::id)
        .containsExactly("firewall/cluster", "102/firewall-rules");
  }

  @Test
  void nftablesHasNoTrialMinute() {
    List<Step> steps = safely(Map.of(), Map.of(CLUSTER, ON, NODE, "[OPTIONS];nftables: 1"));

    assertThat(work(steps.getLast()).wayBack()).isEqualTo(FirewallOperation.WayBack.NONE);
    assertThat(steps).extracting(Step::unit).containsOnly("transaction/firewall");
  }

  @Test
  void aLongListTakesOneCallForEachRuleThatIsLoadedReplacedOrDeleted() {
    String rules =
        IntStream.rangeClosed(1, 5000)
            .mapToObj(port -> "IN ACCEPT -p tcp -dport " + port + ";")
            .collect(Collectors.joining());
    BiFunction<String, String, List<FirewallEdit>> edits =
        (from, to) ->
            work(steps(
                        configs(Map.of(CLUSTER, ON + "[RULES];" + from)),
                        configs(Map.of(CLUSTER, ON + "[RULES];" + to)))
                    .steps()
                    .getFirst())
                .edits();

    assertThat(edits.apply(rules, rules.replace(" 80;", " 8080;"))).hasSize(1);
    assertThat(edits.apply(rules, rules.replace(HTTP, "").replace(" 4000;", " 8080;"))).hasSize(2);
    assertThat(edits.apply("", rules)).hasSize(5000);
  }
}
