package pivm.engine.procedures.guestupdate;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import pivm.engine.model.manifest.ContainerUpdates;
import pivm.engine.model.manifest.DesiredState;
import pivm.engine.model.manifest.read.ManifestReader;
import pivm.engine.model.manifest.read.ReadManifest;
import pivm.engine.model.manifest.read.UpdateReader;
import pivm.engine.model.operation.PatchOperation;
import pivm.engine.model.settings.RailPolicy;
import pivm.engine.observe.GuestRoles;
import pivm.engine.observe.Observer;
import pivm.engine.observe.inside.GuestShell;
import pivm.engine.observe.preflight.PreflightReader;
import pivm.engine.plan.PatchRenewal;
import pivm.engine.plan.pipeline.Pipeline;
import pivm.engine.plan.pipeline.PipelineContext;
import pivm.engine.plan.pipeline.PlanApplier;
import pivm.engine.plan.result.PlanningResult;
import pivm.engine.rails.Actor;
import pivm.engine.run.RunCause;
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
import pivm.engine.store.FileStore;
import pivm.engine.testing.SimulatedNodes;
import pivm.engine.testing.SimulatedProxmox;
import pivm.proxmox.GuestType;
import pivm.proxmox.Proxmox;
import pivm.proxmox.command.NodeShell;
import pivm.proxmox.json.Json;
import pivm.simulator.SimulatedCluster;
import pivm.simulator.config.Kind;
import pivm.simulator.state.ContainerSystem;
import pivm.simulator.state.SimulatedTime;

/** A simulated cluster with containers to patch, and PIVM started by a timer. */
final class PatchingWorld {
  /**
   * Guests from this VMID on are VMs. Those that end in 7 have no agent, those in 8 run Windows.
   */
  static final int FIRST_VM = 9000;

  final SimulatedCluster cluster;
  final SimulatedProxmox proxmox;
  final SimulatedNodes nodes;
  private final Path folder;
  private boolean byTimer;
  private GuestType type = GuestType.LXC;
  private DesiredState entries = new DesiredState(List.of());
  private ClusterLock lock = (_, _) -> ClusterLock.NONE;
  private UnaryOperator<Proxmox> way = proxmox -> proxmox;
  private final List<Integer> containers = new ArrayList<>();

  PatchingWorld(Path folder, int... running) {
    this(folder, List.of(), running);
  }

  /**
   * @param stopped VMIDs of stopped containers
   */
  PatchingWorld(Path folder, List<Integer> stopped, int... running) {
    this.folder = folder;
    var builder =
        SimulatedCluster.builder()
            .seed(1)
            .time(SimulatedTime.manual(Instant.parse("2026-11-24T01:00:00Z")))
            .nodes("pve-01", "pve-02")
            .hardware(16, 64L << 30);
    for (int vmid : running) {
      containers.add(vmid);
      guest(builder, vmid, true);
    }
    for (int vmid : stopped) {
      containers.add(vmid);
      guest(builder, vmid, false);
    }
    cluster = builder.build();
    proxmox = new SimulatedProxmox(cluster, null);
    nodes = new SimulatedNodes(cluster);
    cluster.advance(Duration.ofSeconds(15));
  }

  /** PIVM on another machine, connected to the same cluster. */
  PatchingWorld(Path folder, PatchingWorld other) {
    this.folder = folder;
    this.cluster = other.cluster;
    this.proxmox = other.proxmox;
    this.nodes = other.nodes;
    this.containers.addAll(other.containers);
  }

  private static void guest(SimulatedCluster.Builder builder, int vmid, boolean running) {
    if (vmid >= FIRST_VM) {
      builder.guest(
          Kind.QEMU,
          vmid,
          "pve-01",
          "agent: %d\nmemory: 512\nname: vm%d\nostype: %s\nscsi0: local-lvm:vm-%2$d-disk-0,size=8G\n"
              .formatted(vmid % 10 == 7 ? 0 : 1, vmid, vmid % 10 == 8 ? "win11" : "l26"),
          running);
      return;
    }
    builder.guest(
        Kind.LXC,
        vmid,
        vmid % 2 == 0 ? "pve-02" : "pve-01",
        """
        arch: amd64
        hostname: ct%1$d
        memory: 512
        ostype: %2$s
        rootfs: local-lvm:vm-%1$d-disk-0,size=8G
        tags: web
        unprivileged: 1
        """
            .formatted(vmid, vmid % 10 == 9 ? "alpine" : "debian"),
        running);
  }

  /** Runs as a timer, which skips recently patched containers. */
  void byTimer() {
    byTimer = true;
  }

  /** Patches VMs instead of containers, with a manifest of guests. */
  void vms(String guests) {
    type = GuestType.QEMU;
    entries = ManifestReader.read("guests", guests).value();
  }

  void lock(ClusterLock other) {
    lock = other;
  }

  void way(UnaryOperator<Proxmox> other) {
    way = other;
  }

  void system(int vmid, java.util.function.Consumer<ContainerSystem> change) {
    cluster.change(state -> {
      var guest = state.findGuest(vmid);
      if (guest == null) {
        throw new AssertionError("no guest " + vmid);
      }
      change.accept(guest.system());
    });
  }

  Map<Integer, String> versions(String name) {
    Map<Integer, String> versions = new TreeMap<>();
    for (int vmid : containers) {
      system(vmid, system -> versions.put(vmid, system.packages().getOrDefault(name, "")));
    }
    return versions;
  }

  ContainerPatching patching() {
    return new ContainerPatching(
        nodes,
        new FileStore(folder.resolve("state")),
        folder.resolve("update-logs"),
        () -> ZoneOffset.UTC);
  }

  PipelineContext context() {
    return context(nodes);
  }

  PipelineContext context(NodeShell shell) {
    Proxmox seen = way.apply(proxmox);
    return new PipelineContext(
        new RunConnection(seen, Observer.overAsRoot(seen), "root@pam", null),
        new RunSettings(
            new Actor.Timer("pivm-containers"),
            "test",
            RailPolicy.defaults(),
            WaitLimits.defaults().withParallelism(1, 1)),
        new RunServices(
            reference -> "",
            GuestUnlocker.none(),
            new OperationWorkers(
                Map.of(PatchOperation.kind(type), patching().worker(proxmox.now())))),
        proxmox,
        new FileStore(folder.resolve("state")),
        new PreflightReader(
                seen, shell, proxmox, new GuestRoles(null, GuestRoles.LocalNetwork.NONE))
            ::read,
        lock,
        shell);
  }

  static ContainerUpdates manifest(String text) {
    ReadManifest<ContainerUpdates> read = UpdateReader.containers("manifest", text);
    if (read.hasErrors()) {
      throw new AssertionError(read.findings().toString());
    }
    return read.value();
  }

  PlanningResult plan(String manifest, Integer... named) throws InterruptedException {
    return plan(context(), manifest, named);
  }

  ContainerPatching.Prepared prepare(String manifest, Integer... named)
      throws InterruptedException {
    return patching()
        .prepare(
            context().observer(),
            new GuestShell(proxmox, nodes, proxmox),
            manifest(manifest),
            PatchScope.of(type, new TreeSet<>(Arrays.asList(named)), byTimer));
  }

  private PlanningResult plan(PipelineContext context, String manifest, Integer... named)
      throws InterruptedException {
    return planned(context, prepare(manifest, named));
  }

  private PlanningResult planned(PipelineContext context, ContainerPatching.Prepared prepared)
      throws InterruptedException {
    return new Pipeline(context)
        .planDirectly(
            entries,
            prepared.guests(),
            prepared::plan,
            Pipeline.ReviewInput.forGuests(prepared.guests()));
  }

  RunResult patch(String manifest, Integer... named) throws InterruptedException {
    PipelineContext context = context();
    try (PlanApplier applier = PlanApplier.begin(context, "test")) {
      return run(applier, plan(context, manifest, named));
    }
  }

  /**
   * Runs like the command: containers that another run has patched by the time of the lock are
   * planned again.
   */
  Overtaken patchRenewing(String manifest) throws InterruptedException {
    PipelineContext context = context();
    var prepared = new ContainerPatching.Prepared[] {prepare(manifest)};
    var told = new TreeSet<Integer>();
    PlanningResult planned = planned(context, prepared[0]);
    var renewal =
        new PatchRenewal(
            patching(),
            context.observer(),
            prepared[0],
            (anew, _) -> {
              prepared[0] = anew;
              return planned(context, anew);
            },
            told::addAll);
    try (PlanApplier applier = PlanApplier.begin(context, "test")) {
      RunResult result =
          applier.run(
              planned, new StopSignal(), RunEventListener.none(), renewal, RunCause.NONE, null);
      return new Overtaken(result, told, prepared[0].left());
    }
  }

  /**
   * @param told the containers that another run has patched since
   */
  record Overtaken(RunResult result, SortedSet<Integer> told, SortedMap<Integer, String> left) {}

  /** Applies an earlier plan. */
  RunResult patch(PlanningResult planned) throws InterruptedException {
    try (PlanApplier applier = PlanApplier.begin(context(), "test")) {
      return run(applier, planned);
    }
  }

  private static RunResult run(PlanApplier applier, PlanningResult planned)
      throws InterruptedException {
    if (planned.reviewed().blocked()) {
      throw new AssertionError(planned.reviewed().verdicts().toString());
    }
    return applier.run(planned, new StopSignal(), RunEventListener.none());
  }

  boolean running(int vmid) {
    var running = new java.util.concurrent.atomic.AtomicBoolean();
    cluster.change(
        state -> running.set(java.util.Objects.requireNonNull(state.findGuest(vmid)).isRunning()));
    return running.get();
  }

  /** The tasks of a type that the container's node has started for it. */
  List<Json.Obj> tasks(int vmid, String type) {
    String node = vmid % 2 == 0 ? "pve-02" : "pve-01";
    return proxmox
        .call(
            pivm.proxmox.ApiCall.get("/nodes/" + node + "/tasks")
                .with("source", "all")
                .with("vmid", vmid)
                .with("typefilter", type))
        .objects();
  }

  List<RunResumer.Report> settle() throws InterruptedException {
    try (PlanApplier applier = PlanApplier.begin(context(), "test")) {
      return applier.settle(new StopSignal());
    }
  }

  List<Json.Obj> last() {
    return patching().last(type, null, proxmox.now()).objects();
  }
}
