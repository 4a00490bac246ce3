package pivm.engine.plan.pipeline;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import pivm.engine.memory.Run;
import pivm.engine.model.settings.RailPolicy;
import pivm.engine.plan.result.PlanningResult;
import pivm.engine.run.RunResumer;
import pivm.engine.run.follow.StopSignal;
import pivm.engine.run.history.History;
import pivm.engine.run.history.UnfinishedJournal;
import pivm.engine.run.progress.RunResult;
import pivm.engine.store.FileStore;
import pivm.proxmox.ApiCall;
import pivm.proxmox.Proxmox;
import pivm.simulator.SimulatedCluster;

/** Managers on three nodes, one of which is killed during a run. */
class TakeOverTest {
  private static final String MANIFEST =
      IntStream.of(1, 2, 3)
          .mapToObj(node ->
              """
              {"type": "lxc", "vmid": 20%d, "hostname": "web-%d", "memory": 512, "cores": 1,
               "template": "local:vztmpl/debian-13-standard_13.1-2_amd64.tar.zst",
               "storage": "local-lvm:4", "node": "pve-0%d", "state": "running"}\
              """
                  .formatted(node, node, node))
          .toList()
          .toString();

  @TempDir private Path folder;
  private int opened;

  /** Kills the process, so that it produces no further output. */
  private static final class Killed extends Error {
    Killed() {
      super("killed", null, false, false);
    }
  }

  /** Kills the manager at one of its writes, before or after it takes effect. */
  private record Dying(Proxmox proxmox, int last, boolean arrives, AtomicInteger writes)
      implements Proxmox {
    @Override
    public Response answer(ApiCall call) {
      int write = call.isRead() ? writes.get() : writes.incrementAndGet();
      if (write > last || (write == last && !arrives)) {
        throw new Killed();
      }
      Response answer = proxmox.answer(call);
      if (write == last && !call.isRead()) {
        writes.incrementAndGet();
        throw new Killed();
      }
      return answer;
    }

    @Override
    public void close() {}
  }

  private Manager on(SimulatedCluster cluster, Path place, String node, int last, boolean arrives) {
    var store = UnfinishedJournal.onNode(new FileStore(place.resolve(node)), place.resolve("pve"));
    return new Manager(
        cluster,
        store,
        "root@pam on " + node,
        proxmox -> new Dying(proxmox, last, arrives, new AtomicInteger()),
        Manager.TOKEN,
        RailPolicy.defaults());
  }

  @Test
  void anotherNodesManagerSettlesTheRunAndFinishesIt() throws Exception {
    boolean whole = false;
    int killed = 0;
    for (int last = 1; !whole; last++) {
      for (boolean arrives : List.of(false, true)) {
        whole = runs(Files.createDirectory(folder.resolve(last + "-" + arrives)), last, arrives);
        killed += whole ? 0 : 1;
      }
    }
    System.out.println("killed at " + killed + " places, in the middle of a run at " + opened);
    assertThat(opened).isGreaterThan(10);
  }

  /** True if the first manager completed its run. */
  private boolean runs(Path place, int last, boolean arrives) throws Exception {
    Files.createDirectories(place.resolve("pve/priv"));
    SimulatedCluster cluster = Manager.cluster().nodes("pve-01", "pve-02", "pve-03").build();
    Manager first = on(cluster, place, "pve-01", last, arrives);
    boolean whole = false;
    try {
      whole = first.apply(MANIFEST).succeeded();
    } catch (Killed killed) {
      opened += new History(first.context.store()).unfinished().size();
    }
    Manager second = on(cluster, place, "pve-02", Integer.MAX_VALUE, true);
    int open = new History(first.context.store()).unfinished().size();
    assertThat(settle(second)).hasSize(open).allMatch(RunResumer.Report::settled);
    PlanningResult rest = second.plan(MANIFEST);
    RunResult result = second.run(rest);
    assertThat(result.succeeded()).as("killed at %s: %s", last, result).isTrue();
    assertThat(second.plan(MANIFEST).plan().steps()).isEmpty();

    Manager back = on(cluster, place, "pve-01", Integer.MAX_VALUE, true);
    assertThat(settle(back)).as("settled already").isEmpty();
    assertThat(new History(back.context.store()).runs())
        .extracting(Run::ended)
        .doesNotContainNull();
    return whole;
  }

  private static List<RunResumer.Report> settle(Manager manager) throws InterruptedException {
    try (PlanApplier applier = PlanApplier.begin(manager.context, "test")) {
      return applier.settle(new StopSignal());
    }
  }
}
