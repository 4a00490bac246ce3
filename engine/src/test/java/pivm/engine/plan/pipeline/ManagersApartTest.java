package pivm.engine.plan.pipeline;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import pivm.engine.plan.result.PlanningResult;
import pivm.engine.rails.Rail;
import pivm.engine.rails.Verdict;
import pivm.engine.run.progress.RunResult;
import pivm.engine.run.progress.StepResult;
import pivm.engine.testing.SimulatedProxmox;
import pivm.proxmox.ApiCall;
import pivm.proxmox.Proxmox;
import pivm.simulator.SimulatedCluster;
import pivm.simulator.config.Kind;

/** Two managers of one cluster plan starts that only fit if the other one starts nothing. */
class ManagersApartTest {
  private static final long GIB = 1L << 30;

  @TempDir private Path folder;

  private final SimulatedCluster cluster = cluster();

  private static SimulatedCluster cluster() {
    SimulatedCluster.Builder builder =
        Manager.cluster().user("ops@pve", "x").token("ops@pve!ci", "x");
    for (int vmid = 101; vmid <= 104; vmid++) {
      builder.guest(
          Kind.QEMU,
          vmid,
          "pve-01",
          "name: vm" + vmid + "\nmemory: 20480\nscsi0: local-lvm:vm-" + vmid + "-disk-0,size=1G\n",
          false);
    }
    return builder.build();
  }

  private static String running(int... vmids) {
    List<String> entries = new ArrayList<>();
    for (int vmid : vmids) {
      entries.add(
          "{\"type\": \"vm\", \"vmid\": "
              + vmid
              + ", \"hostname\": \"vm"
              + vmid
              + "\", \"template\": \"local:iso/EXISTING\", \"state\": \"running\"}");
    }
    return "[" + String.join(",", entries) + "]";
  }

  private long started(SimulatedProxmox proxmox) {
    proxmox.sleep(Duration.ofSeconds(20));
    return proxmox.call(ApiCall.get("/cluster/resources").with("type", "vm")).objects().stream()
        .filter(guest -> "running".equals(guest.text("status")))
        .mapToLong(guest -> guest.integer("maxmem", 0))
        .sum();
  }

  /** Runs an action once, before the first call of a certain type. */
  private record Before(Proxmox way, Predicate<ApiCall> call, Runnable once, AtomicBoolean done)
      implements Proxmox {
    @Override
    public Response answer(ApiCall asked) {
      if (!done.get() && call.test(asked)) {
        done.set(true);
        once.run();
      }
      return way.answer(asked);
    }

    @Override
    public void close() {}
  }

  @Test
  void oneThatWasPausedStartsNothingBesideTheNext() throws Exception {
    var next = new Manager(cluster, folder.resolve("next"));
    PlanningResult others = next.plan(running(103, 104));
    List<RunResult> ended = new ArrayList<>();
    var looks = new int[1];
    var paused =
        new Manager(
            cluster,
            folder.resolve("paused"),
            way ->
                new Before(
                    way,
                    // checks for a free lock, then for its own lock, then once more before the
                    // first start
                    call -> call.isRead() && call.path().equals("/pools") && ++looks[0] == 3,
                    () -> ended.add(run(next, others)),
                    new AtomicBoolean()));

    RunResult result = paused.run(paused.plan(running(101, 102)));

    assertThat(ended).singleElement().matches(RunResult::succeeded);
    assertThat(result.steps())
        .extracting(StepResult::message)
        .allMatch(message -> message.contains("the cluster lock was lost"));
    assertThat(started(next.proxmox)).isEqualTo(40 * GIB);
  }

  private static RunResult run(Manager manager, PlanningResult planned) {
    try {
      return manager.run(planned);
    } catch (InterruptedException never) {
      throw new AssertionError(never);
    }
  }

  @Test
  void thePlanSaysWhereTheyAreNotKeptApart() throws Exception {
    var root = new SimulatedProxmox(cluster, Manager.TOKEN);
    root.call(
        ApiCall.put("/access/acl")
            .with("path", "/")
            .with("users", "ops@pve")
            .with("roles", "PVEVMAdmin,PVEAuditor"));
    var without = new Manager(cluster, folder.resolve("ops"), way -> way, "ops@pve!ci=x");
    var with = new Manager(cluster, folder.resolve("root"));

    assertThat(without.plan(running(101)).reviewed().verdicts())
        .filteredOn(verdict -> verdict.rail() == Rail.MANAGERS)
        .singleElement()
        .satisfies(verdict -> {
          assertThat(verdict.result()).isEqualTo(Verdict.Result.ALLOWED);
          assertThat(verdict.message())
              .contains("can't lock out other managers", "Pool.Allocate", "pveum acl modify /pool");
        });
    assertThat(with.plan(running(101)).reviewed().verdicts())
        .noneMatch(verdict -> verdict.rail() == Rail.MANAGERS);
  }
}
