package pivm.engine.procedures.hostupdate;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.io.TempDir;
import pivm.engine.model.manifest.DesiredState;
import pivm.engine.model.manifest.HostUpdates;
import pivm.engine.model.manifest.read.ReadManifest;
import pivm.engine.model.manifest.read.UpdateReader;
import pivm.engine.model.operation.HostOperation;
import pivm.engine.model.settings.RailPolicy;
import pivm.engine.observe.GuestRoles;
import pivm.engine.observe.Observer;
import pivm.engine.observe.preflight.PreflightReader;
import pivm.engine.plan.pipeline.Pipeline;
import pivm.engine.plan.pipeline.PipelineContext;
import pivm.engine.plan.pipeline.PlanApplier;
import pivm.engine.plan.result.PlanningResult;
import pivm.engine.rails.Actor;
import pivm.engine.rails.WindowState;
import pivm.engine.rails.move.GuestRelations;
import pivm.engine.rails.move.StayingGuests;
import pivm.engine.run.RunConnection;
import pivm.engine.run.RunServices;
import pivm.engine.run.RunSettings;
import pivm.engine.run.follow.StopSignal;
import pivm.engine.run.follow.WaitLimits;
import pivm.engine.run.lock.ClusterLock;
import pivm.engine.run.progress.RunEventListener;
import pivm.engine.run.progress.RunResult;
import pivm.engine.run.progress.StepResult;
import pivm.engine.run.settle.GuestUnlocker;
import pivm.engine.run.work.OperationWorkers;
import pivm.engine.store.FileStore;
import pivm.engine.testing.SimulatedNodes;
import pivm.engine.testing.SimulatedProxmox;
import pivm.simulator.SimulatedCluster;
import pivm.simulator.api.call.SimResponse;
import pivm.simulator.config.Kind;
import pivm.simulator.json.Doc;
import pivm.simulator.state.Node;
import pivm.simulator.state.SimulatedTime;

/** A simulated cluster whose nodes a test updates. */
abstract class HostUpdateScene {
  static final String AGREED = "{\"reboot\": \"if-required\"}";

  @TempDir Path folder;

  SimulatedCluster cluster = cluster("pve-01", "pve-02", "pve-03");

  SimulatedNodes nodes = new SimulatedNodes(cluster);

  SimulatedProxmox proxmox = new SimulatedProxmox(cluster, null);

  WindowState window = WindowState.NONE;

  StayingGuests chosen = StayingGuests.NONE;
  GuestRelations declared = GuestRelations.NONE;

  static SimulatedCluster cluster(String... names) {
    var builder =
        SimulatedCluster.builder()
            .seed(1)
            .time(SimulatedTime.manual(Instant.parse("2026-11-24T04:00:00Z")))
            .nodes(names)
            .hardware(16, 64L << 30);
    guest(builder, 201, names[0]);
    guest(builder, 202, names[names.length - 1]);
    SimulatedCluster made = builder.build();
    made.advance(Duration.ofSeconds(15));
    return made;
  }

  static void guest(SimulatedCluster.Builder builder, int vmid, String node) {
    builder.guest(
        Kind.QEMU,
        vmid,
        node,
        """
        boot: order=scsi0
        memory: 2048
        name: vm%1$d
        ostype: l26
        scsi0: local-lvm:vm-%1$d-disk-0,size=8G
        scsihw: virtio-scsi-single
        """
            .formatted(vmid),
        true);
  }

  void use(SimulatedCluster other) {
    cluster = other;
    nodes = new SimulatedNodes(cluster);
    proxmox = new SimulatedProxmox(cluster, null);
  }

  void node(String name, Consumer<Node> change) {
    cluster.change(state -> change.accept(state.node(name)));
  }

  HostUpdate update(@Nullable String local) {
    return new HostUpdate(nodes, new FileStore(folder.resolve("state")), local)
        .with(() -> declared, chosen);
  }

  PipelineContext context(HostUpdate update) {
    return new PipelineContext(
        new RunConnection(proxmox, Observer.overAsRoot(proxmox), "root@pam", null),
        new RunSettings(
            new Actor.Timer("pivm-hosts"),
            "test",
            RailPolicy.defaults(),
            WaitLimits.defaults().withParallelism(1, 1)),
        new RunServices(
            reference -> "",
            GuestUnlocker.none(),
            new OperationWorkers(
                Map.of(HostOperation.KIND, update.worker("/usr/bin/pivm", RailPolicy.defaults())))),
        proxmox,
        new FileStore(folder.resolve("state")),
        new PreflightReader(
                proxmox, nodes, proxmox, new GuestRoles(null, GuestRoles.LocalNetwork.NONE))
            ::read,
        (_, _) -> ClusterLock.NONE,
        nodes);
  }

  static HostUpdates manifest(String text) {
    ReadManifest<HostUpdates> read = UpdateReader.hosts("manifest", text);
    assertThat(read.findings()).isEmpty();
    return read.value();
  }

  PlanningResult plan(String manifest, @Nullable String local, String... named)
      throws InterruptedException {
    return plan(manifest, local, false, List.of(named));
  }

  PlanningResult plan(String manifest, @Nullable String local, boolean goesOn, List<String> named)
      throws InterruptedException {
    HostUpdate update = update(local);
    PipelineContext context = context(update);
    HostUpdate.Prepared prepared =
        update.prepare(
            context.observer(),
            proxmox,
            manifest(manifest),
            named,
            goesOn,
            window,
            RailPolicy.defaults(),
            proxmox.now());
    return new Pipeline(context)
        .planDirectly(
            new DesiredState(List.of()),
            new TreeSet<>(),
            (_, _) -> prepared.plan(),
            Pipeline.ReviewInput.forGuests(new TreeSet<>()));
  }

  RunResult run(String manifest, @Nullable String local, String... named)
      throws InterruptedException {
    return run(plan(manifest, local, named), local);
  }

  RunResult run(PlanningResult planned, @Nullable String local) throws InterruptedException {
    assertThat(planned.reviewed().blocked()).as(planned.reviewed().verdicts().toString()).isFalse();
    try (PlanApplier applier = PlanApplier.begin(context(update(local)), "test")) {
      return applier.run(planned, new StopSignal(), RunEventListener.none());
    }
  }

  static StepResult step(RunResult result, String id) {
    return result.steps().stream().filter(one -> one.step().equals(id)).findFirst().orElseThrow();
  }

  static String blocks(PlanningResult planned) {
    assertThat(planned.reviewed().blocked()).isTrue();
    return planned.reviewed().verdicts().toString();
  }

  void device(String algorithm, String state) {
    cluster.intercept((request, answer) ->
        request.path().endsWith("/config/qdevice")
            ? SimResponse.ok(Doc.of("Algorithm", algorithm).put("State", state))
            : answer.apply(request));
  }

  void config(int vmid, String key, String value) {
    cluster.change(state -> {
      var guest = Objects.requireNonNull(state.findGuest(vmid));
      guest.config().put(key, value);
      state.node(guest.node()).hardware().provide(guest.config().values());
    });
  }
}
