package pivm.benchmarks;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Random;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.manifest.DesiredState;
import pivm.engine.model.manifest.read.UpdateReader;
import pivm.engine.model.operation.HostOperation;
import pivm.engine.model.operation.PatchOperation;
import pivm.engine.model.plan.Plan;
import pivm.engine.model.settings.RailPolicy;
import pivm.engine.observe.inside.GuestShell;
import pivm.engine.plan.UpdateAllRun;
import pivm.engine.plan.pipeline.Pipeline;
import pivm.engine.plan.pipeline.PipelineContext;
import pivm.engine.plan.pipeline.PlanApplier;
import pivm.engine.plan.result.PlanningResult;
import pivm.engine.procedures.guestupdate.ContainerPatching;
import pivm.engine.procedures.hostupdate.HostUpdate;
import pivm.engine.request.Request;
import pivm.engine.run.follow.StopSignal;
import pivm.engine.run.progress.RunEventListener;
import pivm.engine.run.progress.RunResult;
import pivm.engine.run.work.OperationWorker;
import pivm.engine.run.work.OperationWorkers;
import pivm.engine.store.FileStore;
import pivm.proxmox.TimeSource;
import pivm.proxmox.command.NodeShell;
import pivm.simulator.SimulatedCluster;
import pivm.simulator.config.Kind;
import pivm.simulator.state.Guest;
import pivm.simulator.state.SimulatedTime;
import pivm.simulator.state.Task;

/**
 * Updates 200 guests and their 8 nodes on a simulated cluster with shared storage, and compares the
 * simulated time and the guests' downtime with the theoretical minimum. Three out of five guests
 * are containers. A third of the guests, and all nodes, need a restart.
 */
final class UpdatingAll {
  private static final int NODES = 8;
  private static final int GUESTS = 200;
  private static final int AT_ONCE = 4;

  /** The time that the simulator takes to upgrade and restart a node. */
  private static final int NODE_SECONDS = 30 + 70;

  private final SimulatedCluster cluster = cluster();

  private UpdatingAll() {}

  public static void main(String[] arguments) throws IOException, InterruptedException {
    System.out.println(run());
  }

  /** Returns the text for the table. */
  static String run() throws IOException, InterruptedException {
    var update = new UpdatingAll();
    Instant began = update.cluster.now();
    try (IdleClock clock = IdleClock.start(update.cluster)) {
      update.update(clock, Files.createTempDirectory("pivm-updating"));
    }
    double took = Duration.between(began, update.cluster.now()).toSeconds();
    double least = update.leastTime();
    double down = update.seconds("vzmigrate|vzreboot|qmreboot").getSum();
    double leastDown = update.leastDowntime();
    return String.format(
        Locale.ROOT,
        "time %.2f × (%.0f s vs. %.0f s), downtime %.2f × (%.0f s vs. %.0f s for all guests together)",
        took / least,
        took,
        least,
        down / leastDown,
        down,
        leastDown);
  }

  private static SimulatedCluster cluster() {
    String[] nodes = Samples.nodes(NODES);
    SimulatedCluster.Builder builder =
        SimulatedCluster.builder()
            .seed(1)
            .time(SimulatedTime.manual(Instant.parse("2026-11-28T01:00:00Z")))
            .nodes(nodes)
            .hardware(64, 1L << 40);
    for (int i = 0; i < GUESTS; i++) {
      int vmid = 1000 + i;
      boolean container = i % 5 < 3;
      String config =
          container
              ? Samples.container(vmid, new Random(vmid))
              : Samples.vm(vmid, new Random(vmid));
      builder.guest(
          container ? Kind.LXC : Kind.QEMU,
          vmid,
          nodes[i % NODES],
          config.replace("local-lvm", "ceph").replace("cpu: host\n", ""),
          true);
    }
    SimulatedCluster cluster = builder.build();
    var random = new Random(1);
    cluster.change(state -> {
      state.guests().forEach(guest -> Patching.toDo(guest.system(), random));
      state.nodes().forEach(node -> node.system().publish("libc6", "2.41-14"));
    });
    cluster.advance(Duration.ofMinutes(1));
    return cluster;
  }

  private void update(IdleClock clock, Path state) throws InterruptedException {
    var proxmox = new InProcess(cluster, 1);
    var nodes = new WaitingNodes(new InProcessNodes(cluster), clock);
    var store = new FileStore(state);
    var patching = new ContainerPatching(nodes, store, null, () -> ZoneOffset.UTC);
    var whole = new UpdateAllRun(store, patching, new HostUpdate(nodes, store, null));
    OperationWorker guests = patching.worker(clock.now());
    PipelineContext context =
        Patching.context(proxmox, clock, nodes, state, AT_ONCE)
            .withWorkers(
                new OperationWorkers(
                    Map.of(
                        PatchOperation.KIND,
                        guests,
                        PatchOperation.VM_KIND,
                        guests,
                        HostOperation.KIND,
                        whole.hosts().worker("", RailPolicy.defaults()))))
            .withShell(nodes);
    ContainerPatching.Prepared prepared =
        patching.prepare(
            context.observer(),
            new GuestShell(proxmox, nodes, clock),
            UpdateReader.containers(
                    "",
                    "{\"reboot\": \"if-required\", \"vms\": \"*\", \"parallel_per_storage\": 32}")
                .value(),
            whole.scope(new Request.UpdateAll(false, null, null), false, clock.now()));
    Plan hosts =
        whole
            .hosts()
            .prepare(
                context.observer(),
                proxmox,
                UpdateReader.hosts("", "{\"reboot\": \"if-required\"}").value(),
                List.of(),
                false,
                context.window(),
                context.policy(),
                clock.now())
            .plan();
    PlanningResult planned =
        new Pipeline(context)
            .planDirectly(
                new DesiredState(List.of()),
                prepared.guests(),
                (inventory, entries) ->
                    UpdateAllRun.together(prepared.plan(inventory, entries), hosts),
                Pipeline.ReviewInput.forGuests(prepared.guests()));
    try (PlanApplier applier = PlanApplier.begin(context, "benchmark")) {
      RunResult result = applier.run(planned, new StopSignal(), RunEventListener.none());
      if (!result.succeeded() || prepared.guests().size() != GUESTS || !prepared.left().isEmpty()) {
        throw new IllegalStateException(
            "not all was done: "
                + prepared.left()
                + result.steps().stream().filter(step -> !step.done()).limit(3).toList());
      }
    }
  }

  /**
   * Makes a container's script wait for the upgrade on the given clock instead of the simulator's
   * clock.
   */
  private record WaitingNodes(NodeShell nodes, TimeSource clock) implements NodeShell {
    @Override
    public boolean reaches(String node) {
      return true;
    }

    @Override
    public int stream(
        String node,
        NodeShell.Task task,
        @Nullable InputStream in,
        OutputStream out,
        OutputStream err)
        throws IOException, InterruptedException {
      var words = new ArrayList<>(task.command());
      if (!words.contains("pivm-attach") || !words.contains("poll")) {
        return nodes.stream(node, task, in, out, err);
      }
      int left = Integer.parseInt(words.set(words.size() - 1, "0"));
      while (true) {
        Result result = nodes.run(node, NodeShell.Task.of(words.toArray(String[]::new)));
        if (left-- == 0 || !result.output().startsWith("state running")) {
          out.write(result.output().getBytes(StandardCharsets.UTF_8));
          err.write(result.errors().getBytes(StandardCharsets.UTF_8));
          return result.exitCode();
        }
        clock.sleep(Duration.ofSeconds(1));
      }
    }
  }

  /** The durations of the tasks whose types match a pattern. */
  private LongSummaryStatistics seconds(String types) {
    return cluster.with(state ->
        state.tasks().all().stream()
            .filter(task -> task.type().matches(types))
            .mapToLong(UpdatingAll::seconds)
            .summaryStatistics());
  }

  private static long seconds(Task task) {
    return task.endSeconds() - task.startSeconds();
  }

  /**
   * Each container is migrated off its node and back, and each VM that needs a restart is restarted
   * once.
   */
  private double leastDowntime() {
    return 2 * count(Kind.LXC) * seconds("vzmigrate").getAverage() + seconds("qmreboot").getSum();
  }

  private long count(Kind kind) {
    return cluster.with(
        state -> state.guests().stream().filter(guest -> guest.kind() == kind).count());
  }

  /**
   * Returns the sum of two durations. The first is the time to snapshot and upgrade the guests of
   * the busiest node. The second is the time to upgrade and restart every node, and to migrate its
   * guests away and back. Four guests per node are processed at a time.
   */
  private double leastTime() {
    double snapshot = seconds("(vz|qm)snapshot").getAverage();
    Map<String, Double> upgrades =
        cluster.with(state ->
            state.guests().stream()
                .collect(
                    Collectors.groupingBy(
                        Guest::node,
                        Collectors.summingDouble(guest -> guest.system().seconds() + snapshot))));
    double moves =
        2
            * (count(Kind.LXC) * seconds("vzmigrate").getAverage()
                + count(Kind.QEMU) * seconds("qmigrate").getAverage());
    return (Collections.max(upgrades.values()) + moves) / AT_ONCE + NODES * NODE_SECONDS;
  }
}
