package pivm.engine.plan.pipeline;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import pivm.engine.kinds.firewall.order.FirewallSteps;
import pivm.engine.model.firewall.FirewallConfig;
import pivm.engine.model.firewall.FirewallEdit;
import pivm.engine.model.firewall.FirewallRule;
import pivm.engine.model.firewall.FirewallScope;
import pivm.engine.model.plan.StepStatus;
import pivm.engine.run.progress.RunResult;
import pivm.engine.run.workers.firewall.Probe;
import pivm.engine.testing.FirewallPlans;
import pivm.proxmox.ApiCall;
import pivm.proxmox.GuestType;
import pivm.proxmox.Proxmox;
import pivm.proxmox.ProxmoxException;
import pivm.simulator.fault.Fault;
import pivm.simulator.fault.Faults;

class FirewallRunTest extends FirewallScene {
  private static final String LIST = ON + "[RULES];IN ACCEPT -p tcp -dport 80;";
  private static final String DROP = "IN DROP -p tcp -dport 80:83;";

  private final Map<FirewallScope, FirewallConfig> start =
      configs(Map.of(CLUSTER, LIST, WEB, LIST));
  private final Map<FirewallScope, FirewallConfig> inGuest =
      configs(Map.of(CLUSTER, LIST, WEB, LIST + DROP));
  private final Map<FirewallScope, FirewallConfig> inCluster =
      configs(Map.of(CLUSTER, LIST + DROP, WEB, LIST));

  @BeforeEach
  void aFirewall() {
    store(start);
  }

  private static String message(RunResult result) {
    return result.steps().getLast().message();
  }

  private void succeeds(
      Map<FirewallScope, FirewallConfig> to, Function<ApiCall, Proxmox.Response> way)
      throws InterruptedException {
    assertThat(apply(to, way).steps()).allMatch(step -> step.status() == StepStatus.DONE);
    assertThat(stored()).isEqualTo(to);
  }

  private Function<ApiCall, Proxmox.Response> beforeWrite(int number, Runnable action) {
    var writes = new AtomicInteger();
    return call -> {
      if (!call.isRead() && writes.incrementAndGet() == number) {
        action.run();
      }
      return proxmox.answer(call);
    };
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3, 4})
  void killedAfterAnyCallEachConnectionHasItsOldOrNewVerdict(int seed) throws Exception {
    root = seed % 2 == 0;
    Map<FirewallScope, FirewallConfig> from = new RandomFirewalls(seed, 0).all();
    Map<FirewallScope, FirewallConfig> to = new RandomFirewalls(seed, 0.2).all();
    Consumer<Map<FirewallScope, FirewallConfig>> check = between(from, to);
    store(from);
    for (int writes = 1; killedAfter(writes, to); writes++) {
      List<Map<FirewallScope, FirewallConfig>> states = new ArrayList<>(List.of(stored()));
      resume();
      assertThat(stored().toString()).doesNotContain("|", "unfinished");
      succeeds(
          to,
          call -> {
            states.add(stored());
            return proxmox.answer(call);
          });
      states.stream().distinct().forEach(check);
      store(from);
    }
    assertThat(stored()).isEqualTo(to);
  }

  @Test
  void lostRequestsAndAnswersNeitherRepeatNorSkipAnEdit() throws Exception {
    for (Fault fault : List.of(new Fault.LoseAnswer(), new Fault.LoseRequest())) {
      for (int write = 1; write <= 3; write++) {
        store(start);
        succeeds(inGuest, beforeWrite(write, () -> Faults.in(cluster).atWrite(1, fault)));
      }
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3})
  void somebodyElsesRuleStopsTheStepAndOutlastsTheTimer(int write) throws Exception {
    root = true;
    ApiCall theirs =
        FirewallEdit.of(FirewallEdit.Action.ADD_RULE, "", "IN SSH(ACCEPT)")
            .call("/cluster/firewall");

    RunResult result = apply(inCluster, beforeWrite(write, () -> proxmox.call(theirs)));
    cluster.advance(Duration.ofMinutes(2));

    assertThat(message(result)).contains("somebody else changed it");
    assertThat(stored(CLUSTER).rules()).hasToString("[IN SSH(ACCEPT), IN ACCEPT -p tcp -dport 80]");
  }

  @Test
  void anOutdatedPlanChangesNothing() throws Exception {
    FirewallSteps steps = steps(start, inGuest);
    store(Map.of(WEB, FirewallPlans.config(ON)));

    assertThat(message(run(steps, proxmox::answer))).contains("after the plan was made");
    assertThat(stored(WEB).rules()).isEmpty();
  }

  private Runnable task(ApiCall call) {
    return () -> {
      proxmox.call(call);
      cluster.advance(Duration.ofSeconds(30));
    };
  }

  @Test
  void aGuestMayMigrateButLeavesNoRulesIfItIsDestroyed() throws Exception {
    succeeds(
        inGuest,
        beforeWrite(
            2, task(ApiCall.post("/nodes/pve-01/lxc/101/migrate").with("target", "pve-02"))));

    RunResult result =
        apply(
            Map.of(DB, FirewallPlans.config(LIST)),
            beforeWrite(1, task(ApiCall.delete("/nodes/pve-01/lxc/102"))));

    assertThat(message(result)).contains("was destroyed");
    assertThat(stored(DB)).isEqualTo(FirewallConfig.EMPTY);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aNewGuestsRulesReplaceWhatItHasAndAreAwaitedIfTheFirewallIsOn(boolean on) throws Exception {
    store(Map.of(CLUSTER, FirewallPlans.config(on ? ON : "")));
    observe();
    FirewallConfig wanted = FirewallPlans.config(ON + "[RULES];" + DROP);

    RunResult result =
        run(
            FirewallSteps.plan(
                inventory,
                List.of(
                    new FirewallSteps.Target(
                        WEB, wanted, GuestType.LXC, "pve-01", true, List.of(), null)),
                false),
            proxmox::answer);

    assertThat(stored(WEB)).isEqualTo(wanted);
    assertThat(result.steps().getFirst().took().toSeconds() > 10).isEqualTo(on);
  }

  @Test
  void aLongListIsNotRereadForEachCall() throws Exception {
    IntFunction<Map<FirewallScope, FirewallConfig>> list =
        size ->
            configs(
                Map.of(
                    WEB,
                    IntStream.rangeClosed(1, size)
                        .mapToObj(port -> "IN ACCEPT -p tcp -dport " + port)
                        .collect(Collectors.joining(";", "[RULES];", ""))));
    store(list.apply(300));
    List<ApiCall> calls = Collections.synchronizedList(new ArrayList<>());

    succeeds(
        list.apply(310),
        call -> {
          calls.add(call);
          return proxmox.answer(call);
        });

    assertThat(calls)
        .filteredOn(call -> call.isRead() && call.path().endsWith("/rules"))
        .hasSizeLessThan(10);
  }

  private boolean isLockedOut() {
    return stored(CLUSTER).isOn("enable", false)
        && stored(CLUSTER).rules().contains(FirewallRule.parse(DROP.replace(";", "")));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aLockOutIsRevertedByTheRunOrByTheNextOne(boolean asRoot) throws Exception {
    root = asRoot;
    probes.add(Probe.vital("pve-02", () -> !isLockedOut()));

    assertThat(message(apply(inCluster, proxmox::answer)))
        .contains("was reverted: new connections to pve-02 failed");
    assertThat(stored()).isEqualTo(start);

    killedAfter(3, inCluster);
    cluster.advance(Duration.ofMinutes(1));
    assertThat(isLockedOut()).isEqualTo(!asRoot);
    resume();
    assertThat(stored()).isEqualTo(start);
  }

  @Test
  void aConnectionMayFailIfItDidBeforeOrThePlanSaidSo() throws Exception {
    probes.add(Probe.vital("port 22", () -> false));
    probes.add(new Probe("a health port", () -> !isLockedOut(), () -> true));

    succeeds(inCluster, proxmox::answer);
  }

  @Test
  void aFirstActivationOnlyLastsIfItIsConfirmed() throws Exception {
    store(Map.of(CLUSTER, stored(CLUSTER).withOptions(Map.of())));

    killedAfter(1, start);
    cluster.advance(Duration.ofSeconds(61));

    assertThat(proxmox.call(ApiCall.get("/cluster/firewall/options")).asObject().text("enable"))
        .isEqualTo("0");
    resume();
    assertThat(stored(CLUSTER).options()).isEmpty();
    succeeds(start, proxmox::answer);
  }

  @Test
  void whoIsCutOffLearnsHowToGetBackIn() throws Exception {
    RunResult result =
        apply(
            inCluster,
            call -> {
              if (isLockedOut()) {
                throw new ProxmoxException.Unreachable(call, "timed out", false, null);
              }
              return proxmox.answer(call);
            });

    assertThat(result.steps().getLast().status()).isEqualTo(StepStatus.UNSETTLED);
    assertThat(message(result))
        .contains("set enable: 0 under [OPTIONS] in /etc/pve/firewall/cluster.fw");
  }

  @Test
  void slowCallsDoNotShortenTheTimeForTheProbes() throws Exception {
    root = true;
    probes.add(
        Probe.vital(
            "a slow node",
            () -> {
              cluster.advance(Duration.ofSeconds(20));
              return true;
            }));
    succeeds(inCluster, beforeWrite(3, () -> cluster.advance(Duration.ofSeconds(9))));
  }
}
