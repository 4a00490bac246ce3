package pivm.engine.plan.pipeline;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import pivm.engine.kinds.guest.GuestActionPlanner;
import pivm.engine.memory.OwedStart;
import pivm.engine.model.settings.RailPolicy;
import pivm.engine.plan.result.PlanningResult;
import pivm.engine.rails.Answer;
import pivm.engine.rails.Hold;
import pivm.engine.run.RunResumer;
import pivm.engine.run.follow.StopSignal;
import pivm.engine.run.history.History;
import pivm.engine.run.history.UnfinishedJournal;
import pivm.engine.run.progress.RunEventListener;
import pivm.engine.run.progress.RunResult;
import pivm.engine.store.FileStore;
import pivm.engine.testing.SimulatedProxmox;
import pivm.proxmox.ApiCall;
import pivm.proxmox.Proxmox;
import pivm.proxmox.ProxmoxException;
import pivm.simulator.SimulatedCluster;
import pivm.simulator.config.Kind;

/** A container's restart consists of a shutdown and a start, and a run may be killed in between. */
class RestartCutOffTest {
  private static final String CONTAINER =
      """
      arch: amd64
      hostname: web
      memory: 512
      rootfs: local-lvm:vm-209-disk-0,size=8G
      """;

  @TempDir private Path folder;
  private SimulatedCluster cluster = cluster();
  private Consumer<ApiCall> before = RestartCutOffTest::nothing;
  private Consumer<ApiCall> after = RestartCutOffTest::nothing;

  /** A connection to the cluster that can run an action before or after a call. */
  private final class Watched implements Proxmox {
    private final Proxmox proxmox;

    Watched(Proxmox proxmox) {
      this.proxmox = proxmox;
    }

    @Override
    public Proxmox.Response answer(ApiCall call) {
      before.accept(call);
      Proxmox.Response answer = proxmox.answer(call);
      after.accept(call);
      return answer;
    }

    @Override
    public void close() {}
  }

  private static SimulatedCluster cluster() {
    return Manager.cluster()
        .token("root@pam!mara", "other")
        .guest(Kind.LXC, 209, "pve-01", CONTAINER, true)
        .build();
  }

  private static Consumer<ApiCall> at(String power, Runnable then) {
    return call -> {
      if (call.path().endsWith("/status/" + power)) {
        then.run();
      }
    };
  }

  private static void nothing(ApiCall call) {}

  private static void die() {
    throw new IllegalStateException("killed");
  }

  private void unwatched() {
    before = RestartCutOffTest::nothing;
    after = RestartCutOffTest::nothing;
  }

  private Manager on(String node) throws Exception {
    Path pve = folder.resolve("pve");
    Files.createDirectories(pve.resolve("priv"));
    return new Manager(
        cluster,
        UnfinishedJournal.onNode(new FileStore(folder.resolve(node)), pve),
        "root@pam on " + node,
        Watched::new,
        Manager.TOKEN,
        RailPolicy.defaults());
  }

  private RunResult restarts(Manager manager) throws InterruptedException {
    return restarts(manager, new StopSignal());
  }

  private RunResult restarts(Manager manager, StopSignal stop) throws InterruptedException {
    return restarts(manager, stop, 209);
  }

  private RunResult restarts(Manager manager, StopSignal stop, int vmid)
      throws InterruptedException {
    var named = new TreeSet<>(List.of(vmid));
    var action = new GuestActionPlanner.Reboot(60);
    PlanningResult planned =
        manager.pipeline.planDirectly(
            Manager.read("[]"),
            named,
            (inventory, _) -> action.plan(Objects.requireNonNull(inventory.guest(vmid)), inventory),
            Pipeline.ReviewInput.forGuests(named));
    List<Answer> given =
        planned.reviewed().openConfirmations().stream()
            .map(question -> Answer.typed(question, Answer.When.NOW, question.word()))
            .toList();
    try (PlanApplier applier = PlanApplier.begin(manager.context, "test")) {
      return applier.run(manager.pipeline.again(planned, given), stop, RunEventListener.none());
    }
  }

  private void killed(Manager manager, boolean arrives) {
    if (arrives) {
      after = at("start", RestartCutOffTest::die);
    } else {
      before = at("start", RestartCutOffTest::die);
    }
    assertThatThrownBy(() -> restarts(manager)).hasMessage("killed");
    unwatched();
    manager.proxmox.sleep(Duration.ofMinutes(2));
    assertThat(isRunning(manager)).isEqualTo(arrives);
  }

  private static List<RunResumer.Report> settle(Manager manager) throws InterruptedException {
    try (PlanApplier applier = PlanApplier.begin(manager.context, "test")) {
      return applier.settle(new StopSignal());
    }
  }

  private static boolean isRunning(Manager manager) {
    return "running"
        .equals(
            manager
                .proxmox
                .call(ApiCall.get("/nodes/pve-01/lxc/209/status/current"))
                .asObject()
                .text("status"));
  }

  private static long starts(Manager manager) {
    return manager
        .proxmox
        .call(ApiCall.get("/nodes/pve-01/tasks").with("vmid", 209))
        .objects()
        .stream()
        .filter(task -> task.text("type", "").equals("vzstart"))
        .count();
  }

  private static void isSettled(Manager manager) {
    assertThat(new History(manager.context.store()).unfinished()).isEmpty();
  }

  @Test
  void theNextRunStartsWhatAKilledOneHadOnlyShutDown() throws Exception {
    Manager manager = on("pve-01");
    killed(manager, false);
    assertThat(new History(manager.context.store()).openRestarts())
        .singleElement()
        .asString()
        .contains("container 209", "pivm resume starts it");

    assertThat(settle(manager).getFirst().findings().toString())
        .contains("container 209", "was started again");

    assertThat(isRunning(manager)).isTrue();
    assertThat(starts(manager)).isEqualTo(1);
    isSettled(manager);
    assertThat(settle(manager)).isEmpty();
  }

  @Test
  void whereverARunIsKilledAfterTheShutdownTheContainerRunsAgain() throws Exception {
    int[] calls = {0};
    boolean whole = false;
    for (int last = 1; !whole; last += 3) {
      cluster = cluster();
      Manager manager = on("killed-at-" + last);
      int end = last;
      calls[0] = 0;
      before =
          call -> {
            boolean down = calls[0] > 0 || call.path().endsWith("/status/shutdown");
            calls[0] += down ? 1 : 0;
            if (calls[0] > end) {
              die();
            }
          };
      try {
        whole = restarts(manager).succeeded();
      } catch (IllegalStateException killed) {
        assertThat(killed).hasMessage("killed");
      }
      unwatched();
      manager.proxmox.sleep(Duration.ofMinutes(2));
      settle(manager);
      assertThat(isRunning(manager)).as("killed after %s calls", last).isTrue();
      isSettled(manager);
    }
    assertThat(calls[0]).isGreaterThan(5);
  }

  @Test
  void aStartThatHadArrivedIsNotRepeated() throws Exception {
    Manager manager = on("pve-01");
    killed(manager, true);

    assertThat(settle(manager)).allMatch(RunResumer.Report::settled);

    assertThat(starts(manager)).isEqualTo(1);
    isSettled(manager);
  }

  @Test
  void anotherNodesManagerStartsItToo() throws Exception {
    killed(on("pve-01"), false);

    Manager second = on("pve-02");
    settle(second);

    assertThat(isRunning(second)).isTrue();
    assertThat(settle(on("pve-01"))).isEmpty();
  }

  @Test
  void whatSomebodyHasStoppedSinceStaysStopped() throws Exception {
    Manager manager = on("pve-01");
    killed(manager, false);
    var mara = new SimulatedProxmox(cluster, "root@pam!mara=other");
    for (String power : List.of("start", "shutdown")) {
      mara.call(ApiCall.post("/nodes/pve-01/lxc/209/status/" + power));
      manager.proxmox.sleep(Duration.ofMinutes(1));
    }

    assertThat(settle(manager).getFirst().findings().toString())
        .contains("stays stopped, because root@pam", "pivm guest start 209");

    assertThat(isRunning(manager)).isFalse();
    isSettled(manager);
  }

  @Test
  void whatIsOnHoldSinceStaysStopped() throws Exception {
    Manager manager = on("pve-01");
    killed(manager, false);
    Instant now = manager.context.time().now();
    manager.context.books().hold(new Hold(209, now, Hold.Cause.HELD, "repair", ""));

    settle(manager);

    assertThat(isRunning(manager)).isFalse();
    isSettled(manager);
  }

  @Test
  void aRunThatIsStoppedBetweenTheTwoStillStartsIt() throws Exception {
    Manager manager = on("pve-01");
    var stop = new StopSignal();
    before = at("shutdown", stop::ask);
    assertThat(restarts(manager, stop).succeeded()).isTrue();
    assertThat(isRunning(manager)).isTrue();
    isSettled(manager);
  }

  @Test
  void whereTheConnectionDiesBetweenTheTwoTheNextRunStartsIt() throws Exception {
    Manager manager = on("pve-01");
    boolean[] down = {false};
    before =
        call -> {
          down[0] |= call.path().endsWith("/status/start");
          if (down[0]) {
            throw new ProxmoxException.Unreachable(call, "no route", false, null);
          }
        };
    RunResult result = restarts(manager);
    assertThat(result.succeeded()).isFalse();
    assertThat(result.steps().toString()).contains("the container is stopped", "pivm resume");
    unwatched();

    settle(manager);

    assertThat(isRunning(manager)).isTrue();
    isSettled(manager);
  }

  @Test
  void aVmThatIsOffAfterItsKilledRestartIsOwedAStart() throws Exception {
    cluster.addGuest(Kind.QEMU, 210, "pve-01", "memory: 512\n", true);
    cluster.change(all -> Objects.requireNonNull(all.findGuest(210)).failsToStartIf(_ -> true));
    Manager manager = on("pve-01");
    after = at("reboot", RestartCutOffTest::die);
    assertThatThrownBy(() -> restarts(manager, new StopSignal(), 210)).hasMessage("killed");
    unwatched();

    settle(manager);

    assertThat(OwedStart.of(new History(manager.context.store()).runs().getFirst()))
        .containsOnlyKeys(210);
  }
}
