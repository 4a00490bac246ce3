package pivm.engine.run.workers.firstboot;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.DesiredState;
import pivm.engine.model.manifest.GuestSetup;
import pivm.engine.model.manifest.read.ManifestReader;
import pivm.engine.model.manifest.read.ScriptDigests;
import pivm.engine.model.operation.HealthOperation;
import pivm.engine.model.operation.SetupOperation;
import pivm.engine.model.plan.Step;
import pivm.engine.model.settings.RailPolicy;
import pivm.engine.observe.GuestRoles;
import pivm.engine.observe.Observer;
import pivm.engine.observe.preflight.PreflightReader;
import pivm.engine.plan.pipeline.Pipeline;
import pivm.engine.plan.pipeline.PipelineContext;
import pivm.engine.plan.pipeline.PlanApplier;
import pivm.engine.plan.result.PlanningResult;
import pivm.engine.rails.Actor;
import pivm.engine.run.RunConnection;
import pivm.engine.run.RunResumer;
import pivm.engine.run.RunServices;
import pivm.engine.run.RunSettings;
import pivm.engine.run.follow.StopSignal;
import pivm.engine.run.follow.WaitLimits;
import pivm.engine.run.lock.ClusterLock;
import pivm.engine.run.progress.RunEventListener;
import pivm.engine.run.progress.RunResult;
import pivm.engine.run.settle.GuestUnlocker;
import pivm.engine.run.work.OperationWorkers;
import pivm.engine.run.workers.health.HealthWorker;
import pivm.engine.store.FileStore;
import pivm.engine.testing.SimulatedNodes;
import pivm.engine.testing.SimulatedProxmox;
import pivm.proxmox.ApiCall;
import pivm.proxmox.Proxmox;
import pivm.simulator.SimulatedCluster;
import pivm.simulator.state.Guest;
import pivm.simulator.state.SimulatedTime;

/** A node, a manifest with one guest and its setup, and runs that can be killed. */
final class SetupWorld {
  static final String SCRIPT = "echo hello\n";

  private final Path folder;
  private final int vmid;
  private String manifest;
  private final SimulatedCluster cluster;
  private final SimulatedProxmox proxmox;
  private final SimulatedNodes nodes;

  /** Sees the words of each command on a node or in a guest. */
  private Consumer<List<String>> watcher = _ -> {};

  SetupWorld(Path folder, int vmid, String manifest) {
    this.folder = folder;
    this.vmid = vmid;
    this.manifest = manifest;
    cluster =
        SimulatedCluster.builder()
            .seed(1)
            .time(SimulatedTime.manual(Instant.parse("2026-11-24T01:00:00Z")))
            .nodes("pve-01")
            .build();
    proxmox = new SimulatedProxmox(cluster, null);
    nodes = new SimulatedNodes(cluster);
    nodes.fault((_, task) -> {
      watcher.accept(task.command());
      return null;
    });
    cluster.advance(Duration.ofSeconds(15));
  }

  SimulatedCluster cluster() {
    return cluster;
  }

  void manifest(String text) {
    manifest = text;
  }

  private PipelineContext context(SetupWorker.Scripts scripts) {
    var store = new FileStore(folder.resolve("state"));
    var worker = new SetupWorker(nodes, new DueSetups(store), scripts);
    var watched =
        new Proxmox() {
          @Override
          public Response answer(ApiCall call) {
            String input = call.parameters().getOrDefault("input-data", "");
            watcher.accept(
                List.of(input.substring(Math.max(0, input.lastIndexOf("\nset -- "))).split(" ")));
            return proxmox.answer(call);
          }

          @Override
          public void close() {}
        };
    return new PipelineContext(
        new RunConnection(watched, Observer.overAsRoot(proxmox), "root@pam", null),
        new RunSettings(
            new Actor.Timer("pivm-guests"), "test", RailPolicy.defaults(), WaitLimits.defaults()),
        new RunServices(
            _ -> "",
            GuestUnlocker.none(),
            new OperationWorkers(
                Map.of(
                    SetupOperation.KIND, worker, HealthOperation.KIND, new HealthWorker(nodes)))),
        proxmox,
        store,
        new PreflightReader(
                proxmox, nodes, proxmox, new GuestRoles(null, GuestRoles.LocalNetwork.NONE))
            ::read,
        (_, _) -> ClusterLock.NONE,
        nodes);
  }

  private PipelineContext context() {
    return context(_ -> SCRIPT);
  }

  private DesiredState entries() {
    List<DesiredGuest> guests = new ArrayList<>();
    for (DesiredGuest guest : ManifestReader.read("g", manifest).value().guests()) {
      GuestSetup setup = guest.setup();
      guests.add(
          setup == null ? guest : guest.withSetup(setup.withDigest(ScriptDigests.of(SCRIPT))));
    }
    return new DesiredState(guests);
  }

  PlanningResult plan() throws InterruptedException {
    return new Pipeline(context()).plan(entries(), Pipeline.ReviewInput.none());
  }

  List<String> steps() throws InterruptedException {
    return plan().plan().steps().stream().map(Step::id).toList();
  }

  RunResult apply() throws InterruptedException {
    return apply(plan(), SCRIPT);
  }

  /**
   * @param script current content of the script
   */
  RunResult apply(PlanningResult planned, String script) throws InterruptedException {
    try (PlanApplier applier = PlanApplier.begin(context(_ -> script), "test")) {
      return applier.run(planned, new StopSignal(), RunEventListener.none());
    }
  }

  List<RunResumer.Finding> settle() throws InterruptedException {
    watcher = _ -> {};
    try (PlanApplier applier = PlanApplier.begin(context(), "test")) {
      return applier.settle(new StopSignal()).getFirst().findings();
    }
  }

  /** Kills the run when a subcommand is run for the n-th time. */
  void killedAt(String verb, int time) {
    var seen = new AtomicInteger();
    watcher =
        words -> {
          if (words.contains(verb) && seen.incrementAndGet() == time) {
            throw new IllegalStateException("killed");
          }
        };
    assertThatThrownBy(this::apply).hasMessageContaining("killed");
  }

  void guest(Consumer<Guest> look) {
    cluster.change(state -> look.accept(Objects.requireNonNull(state.findGuest(vmid))));
  }

  int begun() {
    var begun = new AtomicInteger();
    guest(guest -> begun.set(guest.system().setups().size()));
    return begun.get();
  }

  void power(String... verbs) {
    for (String verb : verbs) {
      String type = manifest.contains("\"lxc\"") ? "lxc" : "qemu";
      proxmox.call(ApiCall.post("/nodes/pve-01/" + type + "/" + vmid + "/status/" + verb));
      proxmox.sleep(Duration.ofSeconds(5));
    }
  }
}
