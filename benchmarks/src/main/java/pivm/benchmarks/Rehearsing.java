package pivm.benchmarks;

import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.time.Instant;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import pivm.engine.kinds.rehearsal.CopyRoom;
import pivm.engine.kinds.rehearsal.RehearsalRecords;
import pivm.engine.kinds.rehearsal.RehearsalSettings;
import pivm.engine.kinds.rehearsal.RehearsalWorker;
import pivm.engine.manager.Proposal;
import pivm.engine.manager.RehearsalPlanning;
import pivm.engine.manager.Request;
import pivm.engine.manager.pipeline.PipelineContext;
import pivm.engine.manager.pipeline.PlanApplier;
import pivm.engine.model.backup.RehearsalResult;
import pivm.engine.model.manifest.DesiredState;
import pivm.engine.model.manifest.read.ManifestReader;
import pivm.engine.model.plan.RehearsalOperation;
import pivm.engine.model.settings.RailPolicy;
import pivm.engine.observe.Observer;
import pivm.engine.observe.preflight.ContainerShell;
import pivm.engine.observe.preflight.PreflightReader;
import pivm.engine.rails.Actor;
import pivm.engine.run.follow.StopSignal;
import pivm.engine.run.follow.WaitLimits;
import pivm.engine.run.lock.ClusterLock;
import pivm.engine.run.progress.RunResult;
import pivm.engine.run.settle.GuestUnlocker;
import pivm.engine.run.work.OperationWorkers;
import pivm.engine.store.FileStore;
import pivm.proxmox.ApiCall;
import pivm.simulator.SimulatedCluster;
import pivm.simulator.config.Kind;
import pivm.simulator.state.SimulatedTime;
import pivm.simulator.state.Volume;

/**
 * Rehearses the backups of containers on a simulated cluster, both in parallel and sequentially.
 */
final class Rehearsing {

  private static final int NODES = 4;
  private static final int SPEED = 10;
  private static final int FIRST = 1000;
  private static final int FIRST_COPY = 9000;

  private final SimulatedCluster cluster;
  private final InProcess proxmox;
  private final DesiredState desired;
  private final int containers;

  private Rehearsing(int containers) throws InterruptedException {
    this.containers = containers;
    String[] nodes = Samples.nodes(NODES);
    SimulatedCluster.Builder builder =
        SimulatedCluster.builder()
            .seed(1)
            .time(SimulatedTime.following(Instant.parse("2026-11-24T01:00:00Z"), SPEED))
            .nodes(nodes)
            .hardware(64, 1L << 40);
    for (int i = 0; i < containers; i++) {
      builder.guest(
          Kind.LXC, FIRST + i, nodes[i % NODES], Samples.container(FIRST + i, new Random(i)), true);
    }
    cluster = builder.build();
    proxmox = new InProcess(cluster, SPEED);
    for (int i = 0; i < containers; i++) {
      proxmox.call(ApiCall.post("/nodes/" + nodes[i % NODES] + "/vzdump").with("vmid", FIRST + i));
    }
    proxmox.sleep(Duration.ofSeconds(30));
    desired =
        ManifestReader.read(
                "sample.json",
                "[{\"type\": \"lxc\", \"vmid\": \"%d-%d\", \"template\": \"local:vztmpl/EXISTING\", \"health\": {\"tcp\": 22}}]"
                    .formatted(FIRST, FIRST + containers - 1))
            .value();
  }

  /** Returns the text for the table. */
  static String run(int containers) throws IOException, InterruptedException {
    var rehearsing = new Rehearsing(containers);
    return rehearsing.rehearse(WaitLimits.defaults().withParallelism(4, 32))
        + "; one after the other "
        + rehearsing.rehearse(WaitLimits.defaults().withParallelism(1, 1));
  }

  private String rehearse(WaitLimits limits) throws IOException, InterruptedException {
    var store = new FileStore(Files.createTempDirectory("pivm-rehearsing"));
    var nodes = new InProcessNodes(cluster);
    var records = new RehearsalRecords(store);
    var settings = new RehearsalSettings(FIRST_COPY, null, new CopyRoom(RailPolicy.defaults(), 90));
    PipelineContext around =
        new PipelineContext(
                proxmox,
                Observer.overAsRoot(proxmox),
                new Actor.Timer("benchmark"),
                "root@pam",
                RailPolicy.defaults(),
                store,
                "benchmark",
                limits,
                _ -> "",
                new PreflightReader(proxmox, ContainerShell.none(), proxmox)::read,
                ClusterLock.none(),
                GuestUnlocker.none(),
                proxmox)
            .with(
                new OperationWorkers(
                    Map.of(
                        RehearsalOperation.KIND,
                        new RehearsalWorker(
                            nodes, GuestUnlocker.none(), settings.room(), records))),
                nodes);
    Instant began = proxmox.now();
    var peak = new AtomicLong();
    Proposal plan =
        new RehearsalPlanning(around, desired, settings)
            .plan(new Request.Rehearse(new TreeSet<>(), 100, null));
    try (PlanApplier applier = PlanApplier.begin(around, "benchmark")) {
      RunResult result =
          applier.run(
              plan.planned(), new StopSignal(), _ -> peak.accumulateAndGet(copies(), Math::max));
      if (records.last().values().stream().filter(RehearsalResult::cameBack).count() != containers
          || copies() != 0) {
        throw new IllegalStateException("not all was done: " + result.steps());
      }
    }
    return String.format(
        Locale.ROOT,
        "%.1f min and %d GiB",
        Duration.between(began, proxmox.now()).toSeconds() / 60.0,
        peak.get() >> 30);
  }

  /** Returns the size of all copies' volumes, in bytes. */
  private long copies() {
    return cluster.with(state ->
        Stream.of(Samples.nodes(NODES))
            .flatMap(node -> state.storages().get("local-lvm").space(node).volumes().stream())
            .filter(one -> one.owner() >= FIRST_COPY)
            .mapToLong(Volume::size)
            .sum());
  }
}
