package pivm.benchmarks;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import pivm.engine.model.manifest.ContainerUpdates;
import pivm.engine.model.manifest.DesiredState;
import pivm.engine.model.manifest.read.UpdateReader;
import pivm.engine.model.operation.PatchOperation;
import pivm.engine.model.plan.StepStatus;
import pivm.engine.model.settings.RailPolicy;
import pivm.engine.observe.GuestRoles;
import pivm.engine.observe.Observer;
import pivm.engine.observe.inside.GuestShell;
import pivm.engine.observe.preflight.PreflightReader;
import pivm.engine.plan.pipeline.Pipeline;
import pivm.engine.plan.pipeline.PipelineContext;
import pivm.engine.plan.pipeline.PlanApplier;
import pivm.engine.plan.result.PlanningResult;
import pivm.engine.procedures.guestupdate.ContainerPatching;
import pivm.engine.procedures.guestupdate.PatchScope;
import pivm.engine.rails.Actor;
import pivm.engine.run.RunConnection;
import pivm.engine.run.RunServices;
import pivm.engine.run.RunSettings;
import pivm.engine.run.follow.StopSignal;
import pivm.engine.run.follow.WaitLimits;
import pivm.engine.run.lock.ClusterLock;
import pivm.engine.run.progress.RunEvent;
import pivm.engine.run.progress.RunResult;
import pivm.engine.run.settle.GuestUnlocker;
import pivm.engine.run.work.OperationWorkers;
import pivm.engine.store.FileStore;
import pivm.proxmox.GuestType;
import pivm.proxmox.Proxmox;
import pivm.proxmox.TimeSource;
import pivm.proxmox.command.NodeShell;
import pivm.proxmox.command.SshHost;
import pivm.proxmox.command.SshSettings;
import pivm.proxmox.command.SshShell;
import pivm.simulator.LocalSshd;
import pivm.simulator.SimulatedCluster;
import pivm.simulator.Simulation;
import pivm.simulator.config.Kind;
import pivm.simulator.state.ContainerSystem;
import pivm.simulator.state.Guest;
import pivm.simulator.state.SimulatedTime;
import pivm.simulator.state.Task;

/**
 * Updates containers on a simulated cluster, and compares the simulated duration with the
 * theoretical minimum for the configured limits. Each upgrade takes between 15 seconds and two
 * minutes.
 */
final class Patching {
  private static final int NODES = 4;
  private static final int SPEED = 3;
  private static final int FIRST = 1000;

  /**
   * @param seconds simulated time from the start of the first step to the end of the last
   * @param bound the theoretical minimum. It is the largest of three durations: the time for the
   *     slowest container, the sum of any one node's tasks and upgrades divided by the node's
   *     limit, and a lower bound for running any one node's upgrades in the best order
   */
  private record Result(double seconds, double bound) {
    double ratio() {
      return seconds / bound;
    }
  }

  private final SimulatedCluster cluster;
  private final ContainerUpdates manifest;
  private final ContainerPatching patching;
  private final PipelineContext context;

  private Patching(Path state, SimulatedCluster cluster, NodeShell nodes) {
    this.cluster = cluster;
    manifest = UpdateReader.containers("sample.json", "{\"reboot\": \"if-required\"}").value();
    var proxmox = new InProcess(cluster, SPEED);

    patching =
        new ContainerPatching(
            nodes, new FileStore(state), state.resolve("update-logs"), () -> ZoneOffset.UTC);
    context =
        context(proxmox, proxmox, nodes, state, manifest.parallel())
            .withWorkers(
                new OperationWorkers(Map.of(PatchOperation.KIND, patching.worker(proxmox.now()))))
            .withShell(nodes);
  }

  /** Returns the context of a timer that runs as root on a node. */
  static PipelineContext context(
      Proxmox proxmox, TimeSource time, NodeShell nodes, Path state, int perNode) {
    return new PipelineContext(
        new RunConnection(proxmox, Observer.overAsRoot(proxmox), "root@pam", null),
        new RunSettings(
            new Actor.Timer("benchmark"),
            "benchmark",
            RailPolicy.defaults(),
            WaitLimits.defaults().withParallelism(perNode, 32)),
        new RunServices(reference -> "", GuestUnlocker.none(), OperationWorkers.none()),
        time,
        new FileStore(state),
        new PreflightReader(
                proxmox, nodes, time, new GuestRoles(null, GuestRoles.LocalNetwork.NONE))
            ::read,
        (_, _) -> ClusterLock.NONE,
        NodeShell.none());
  }

  private static Simulation simulation(int containers) throws IOException {
    String[] nodes =
        IntStream.rangeClosed(1, NODES).mapToObj(i -> "pve-" + i).toArray(String[]::new);
    var random = new Random(1);
    SimulatedCluster.Builder builder =
        SimulatedCluster.builder().nodes(nodes).hardware(64, 1L << 40);
    for (int i = 0; i < containers; i++) {
      int vmid = FIRST + i;
      builder.guest(
          Kind.LXC, vmid, nodes[i % NODES], Samples.container(vmid, new Random(vmid)), true);
    }
    Simulation simulation =
        Simulation.start(
            new Simulation.Options("127.0.0.1", 0, NODES, 0, 1, SPEED, Duration.ZERO),
            builder,
            SimulatedTime.following(Instant.parse("2026-11-24T01:00:00Z"), SPEED));
    simulation
        .cluster()
        .change(state -> {
          for (int i = 0; i < containers; i++) {
            toDo(guest(state.findGuest(FIRST + i)).system(), random);
          }
        });
    return simulation;
  }

  /**
   * Updates the containers by a node's commands, and those of an equal cluster through a real sshd.
   */
  static String overSsh(int containers) throws IOException, InterruptedException {
    Path folder = Files.createTempDirectory("pivm-patching");
    double onNode;
    try (Simulation simulation = simulation(containers)) {
      onNode =
          seconds(
              folder.resolve("node"),
              simulation,
              NodeShell.ofCluster(
                  "pve-1",
                  simulation.clusterFilesystem(folder.resolve("pve")),
                  simulation.nodeCommands(folder.resolve("bin"))),
              containers);
    }
    try (Simulation simulation = simulation(containers);
        LocalSshd sshd = LocalSshd.of(simulation, folder.resolve("sshd"));
        var shell =
            new SshShell(
                new SshSettings(
                    sshd.program(),
                    "root",
                    null,
                    Map.of(),
                    List.of(SshHost.parse(sshd.host(1))),
                    folder,
                    false),
                simulation.cluster().with(state -> state.authority().fingerprint()))) {
      double remote = seconds(folder.resolve("laptop"), simulation, shell, containers);
      return String.format(
          Locale.ROOT,
          "%.2f × (%.0f s vs. %.0f s), with %d logins",
          remote / onNode,
          remote,
          onNode,
          sshd.logins().size());
    }
  }

  private static double seconds(Path state, Simulation simulation, NodeShell shell, int containers)
      throws InterruptedException {
    long began = System.nanoTime();
    var _ = new Patching(state, simulation.cluster(), shell).patch(containers);
    return (System.nanoTime() - began) / 1e9;
  }

  /**
   * Sets the duration of an upgrade, which depends on the number of packages and a random factor.
   */
  static void toDo(ContainerSystem system, Random random) {
    int packages = 5 + random.nextInt(46);
    for (int i = 0; i < packages; i++) {
      system.publish("package-" + i, "2");
    }
    double each = 1 + 1.2 * random.nextDouble();
    system.seconds(Math.min(120, Math.round(10 + packages * each)));
  }

  /**
   * Updates the containers twice, because the second run can use the durations recorded by the
   * first run. Returns the text for the table.
   */
  static String run(int containers) throws IOException, InterruptedException {
    try (Simulation simulation = simulation(containers)) {
      SimulatedCluster cluster = simulation.cluster();
      var patching =
          new Patching(
              Files.createTempDirectory("pivm-patching"), cluster, new InProcessNodes(cluster));
      Result first = patching.patch(containers);
      Result then = patching.patch(containers);
      return String.format(
          Locale.ROOT,
          "%.2f × the first time (%.0f s vs. %.0f s), %.2f × once the durations are known",
          first.ratio(),
          first.seconds(),
          first.bound(),
          then.ratio());
    }
  }

  private Result patch(int containers) throws InterruptedException {
    ContainerPatching.Prepared prepared =
        patching.prepare(
            context.observer(),
            new GuestShell(context.proxmox(), context.shell(), context.time()),
            manifest,
            PatchScope.of(GuestType.LXC, new TreeSet<>(), false));
    PlanningResult planned =
        new Pipeline(context)
            .planDirectly(
                new DesiredState(List.of()),
                prepared.guests(),
                prepared::plan,
                Pipeline.ReviewInput.forGuests(prepared.guests()));
    long began = context.time().now().getEpochSecond();
    var took = new AtomicReference<Double>();
    try (PlanApplier applier = PlanApplier.begin(context, "benchmark")) {
      RunResult result =
          applier.run(
              planned,
              new StopSignal(),
              event -> {
                if (event instanceof RunEvent.RunEnded ended) {
                  took.set(ended.took().toMillis() / 1000.0);
                }
              });
      if (result.count(StepStatus.DONE) != planned.plan().steps().size()
          || patching.last(GuestType.LXC, null, context.time().now()).elements().size()
              != containers) {
        throw new IllegalStateException("not all was done: " + result.steps());
      }
    }
    return new Result(took.get(), bound(began));
  }

  private double bound(long began) {
    int atOnce = Math.min(manifest.parallel(), manifest.parallelPerStorage());
    Map<Integer, Double> tasks = taskTimes(began);
    Map<String, List<Double>> upgrades = new HashMap<>();
    Map<String, Double> sums = new HashMap<>();
    var bound = new AtomicReference<>(0.0);
    cluster.change(state -> {
      for (Guest guest : state.guests()) {
        double upgrade = guest.system().seconds();
        double all = upgrade + tasks.getOrDefault(guest.vmid(), 0.0);
        upgrades.computeIfAbsent(guest.node(), _ -> new ArrayList<>()).add(upgrade);
        sums.merge(guest.node(), all / atOnce, Double::sum);
        bound.accumulateAndGet(all, Math::max);
      }
    });
    sums.values().forEach(sum -> bound.accumulateAndGet(sum, Math::max));
    upgrades.values().forEach(node -> bound.accumulateAndGet(inRounds(node, atOnce), Math::max));
    return bound.get();
  }

  /**
   * Returns a lower bound on the duration that holds for any order of the upgrades. Of the {@code n
   * * atOnce + 1} longest upgrades, at least {@code n + 1} must run in the same slot, which takes
   * no less time than the {@code n + 1} shortest of them combined.
   */
  private static double inRounds(List<Double> times, int atOnce) {
    List<Double> longest = times.stream().sorted(Comparator.reverseOrder()).toList();
    double bound = 0;
    for (int rounds = 0; rounds * atOnce < longest.size(); rounds++) {
      int last = rounds * atOnce;
      double shortest =
          longest.subList(last - rounds, last + 1).stream().mapToDouble(Double::doubleValue).sum();
      bound = Math.max(bound, shortest);
    }
    return bound;
  }

  /** Returns the duration of each container's tasks: its snapshot and its restart. */
  private Map<Integer, Double> taskTimes(long began) {
    Map<Integer, Double> times = new TreeMap<>();
    for (Task task : cluster.with(state -> List.copyOf(state.tasks().all()))) {
      if (task.startSeconds() >= began && task.id().matches("\\d+")) {
        times.merge(
            Integer.parseInt(task.id()),
            (double) (task.endSeconds() - task.startSeconds()),
            Double::sum);
      }
    }
    return times;
  }

  private static Guest guest(@org.jspecify.annotations.Nullable Guest found) {
    if (found == null) {
      throw new IllegalStateException("a container of the sample is missing");
    }
    return found;
  }
}
