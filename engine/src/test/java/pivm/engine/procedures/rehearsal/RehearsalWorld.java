package pivm.engine.procedures.rehearsal;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import pivm.engine.kinds.guest.PlanningWorld;
import pivm.engine.model.backup.RehearsalResult;
import pivm.engine.model.manifest.DesiredState;
import pivm.engine.model.manifest.read.UpdateReader;
import pivm.engine.model.operation.PatchOperation;
import pivm.engine.model.operation.RehearsalOperation;
import pivm.engine.model.settings.RailPolicy;
import pivm.engine.observe.GuestRoles;
import pivm.engine.observe.Observer;
import pivm.engine.observe.inside.GuestShell;
import pivm.engine.observe.preflight.PreflightReader;
import pivm.engine.orders.apply.TrialReport;
import pivm.engine.plan.RehearsalPlanning;
import pivm.engine.plan.pipeline.Pipeline;
import pivm.engine.plan.pipeline.PipelineContext;
import pivm.engine.plan.pipeline.PlanApplier;
import pivm.engine.plan.result.ApplyOutcome;
import pivm.engine.plan.result.PlanningResult;
import pivm.engine.plan.result.PreparedPlan;
import pivm.engine.procedures.guestupdate.ContainerPatching;
import pivm.engine.procedures.guestupdate.PatchScope;
import pivm.engine.rails.Actor;
import pivm.engine.request.Request;
import pivm.engine.run.RunConnection;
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
import pivm.proxmox.ApiCall;
import pivm.proxmox.GuestType;
import pivm.proxmox.Proxmox;
import pivm.proxmox.command.NodeShell;
import pivm.simulator.SimulatedCluster;
import pivm.simulator.config.Kind;
import pivm.simulator.state.Guest;
import pivm.simulator.state.SimulatedTime;
import pivm.simulator.state.Volume;

/** A simulated cluster with backed-up containers: web (202) needs db (201); mail (203) is alone. */
final class RehearsalWorld {

  static final String MANIFEST =
      """
      [{"type": "lxc", "vmid": 201, "hostname": "db", "template": "local:vztmpl/EXISTING",
        "health": {"tcp": 22}},
       {"type": "lxc", "vmid": 202, "hostname": "web", "template": "local:vztmpl/EXISTING",
        "health": {"tcp": 22}, "needs": ["db"]},
       {"type": "lxc", "vmid": 203, "hostname": "mail", "template": "local:vztmpl/EXISTING",
        "health": {"command": "true"}}]
      """;

  final SimulatedCluster cluster;
  final SimulatedProxmox proxmox;
  final SimulatedNodes nodes;
  final RehearsalRecords records;
  RehearsalSettings settings =
      new RehearsalSettings(9000, null, new RehearsalCapacity(RailPolicy.defaults(), 90));
  String manifest = MANIFEST;

  /** Sees each call of PIVM, and may change it or its answer. */
  Function<ApiCall, Proxmox.Response> way;

  RehearsalWorld(Path folder) {
    var builder =
        SimulatedCluster.builder()
            .seed(1)
            .time(SimulatedTime.manual(Instant.parse("2026-11-24T01:00:00Z")))
            .nodes("pve-01", "pve-02")
            .hardware(16, 16L << 30);
    Map.of(201, "db", 202, "web", 203, "mail")
        .forEach((vmid, name) ->
            builder.guest(
                Kind.LXC,
                vmid,
                "pve-01",
                """
                hostname: %2$s
                memory: 512
                net0: name=eth0,bridge=vmbr0,hwaddr=BC:24:11:00:0%3$d:01,ip=10.0.0.%1$d/24,type=veth
                onboot: 1
                ostype: debian
                rootfs: local-lvm:vm-%1$d-disk-0,size=8G
                unprivileged: 1
                """
                    .formatted(vmid, name, vmid % 10),
                true));
    cluster = builder.build();
    proxmox = new SimulatedProxmox(cluster, null);
    way = proxmox::answer;
    nodes = new SimulatedNodes(cluster);
    records = new RehearsalRecords(new FileStore(folder));
    backUp(201, 202, 203);
  }

  void backUp(int... vmids) {
    for (int vmid : vmids) {
      proxmox.call(
          ApiCall.post("/nodes/pve-01/vzdump").with("vmid", vmid).with("storage", "local"));
      cluster.advance(Duration.ofSeconds(15));
    }
  }

  void guest(int vmid, Consumer<Guest> change) {
    cluster.change(state -> change.accept(Objects.requireNonNull(state.findGuest(vmid))));
  }

  void backups(int vmid, Consumer<Volume> change) {
    cluster.change(state ->
        state.storages().get("local").space("pve-01").volumes().stream()
            .filter(one -> one.owner() == vmid)
            .forEach(change));
  }

  /** Returns everything that a rehearsal must leave as it was. */
  String state() {
    return cluster.with(state ->
        state.guests().stream()
                .map(one ->
                    one.vmid()
                        + " "
                        + one.isRunning()
                        + " "
                        + one.startedMillis()
                        + " "
                        + one.config().text()
                        + one.system().packages())
                .toList()
            + "\n"
            + state.storages().get("local-lvm").space("pve-01").volumes().stream()
                .map(Volume::id)
                .toList()
            + state.node("pve-01").temporaryBridges());
  }

  List<Integer> vmids() {
    return cluster.with(state -> state.guests().stream().map(Guest::vmid).toList());
  }

  /** Proxmox checks the bridge when a container's card is changed, though not in a restore. */
  private void requireBridges(ApiCall call) {
    Matcher bridge = Pattern.compile("bridge=(pivmr\\w+)").matcher(call.parameters().toString());
    if (call.method() == ApiCall.Method.PUT && bridge.find()) {
      String open = cluster.with(state -> state.node("pve-01").temporaryBridges().toString());
      assertThat(open).contains(bridge.group(1));
    }
  }

  PipelineContext context() {
    Proxmox seen =
        new Proxmox() {
          @Override
          public Response answer(ApiCall call) {
            requireBridges(call);
            return way.apply(call);
          }

          @Override
          public void close() {}
        };
    var worker = new RehearsalWorker(nodes, GuestUnlocker.none(), settings.room(), records);
    return new PipelineContext(
        new RunConnection(seen, Observer.overAsRoot(seen), "root@pam", null),
        new RunSettings(
            new Actor.Timer("pivm-rehearse"),
            "test",
            RailPolicy.defaults(),
            WaitLimits.defaults().withParallelism(1, 1)),
        new RunServices(
            _ -> "",
            GuestUnlocker.none(),
            new OperationWorkers(
                Map.of(
                    RehearsalOperation.KIND,
                    worker,
                    PatchOperation.KIND,
                    patching().worker(proxmox.now())))),
        proxmox,
        records.store(),
        new PreflightReader(
                seen, NodeShell.none(), proxmox, new GuestRoles(null, GuestRoles.LocalNetwork.NONE))
            ::read,
        (_, _) -> ClusterLock.NONE,
        nodes);
  }

  PreparedPlan plan(int share, Integer... vmids) throws InterruptedException {
    return new RehearsalPlanning(context(), PlanningWorld.read(manifest), settings)
        .plan(new Request.Rehearse(new TreeSet<>(List.of(vmids)), share, null));
  }

  /** Tries what the manifest asks for. */
  TrialReport tryOut(boolean upgrades) throws InterruptedException {
    DesiredState desired = PlanningWorld.read(manifest);
    PlanningResult changes = new Pipeline(context()).plan(desired, Pipeline.ReviewInput.none());
    PreparedPlan plan =
        new RehearsalPlanning(context(), desired, settings)
            .plan(new Request.TryOut(new TreeSet<>(), upgrades), changes);
    Instant began = proxmox.now().plusMillis(1);
    return TrialReport.of(new ApplyOutcome(plan, run(plan), null), began, context());
  }

  /** Updates all containers, each only if its copy has survived that. */
  RunResult patch() throws InterruptedException {
    DesiredState desired = PlanningWorld.read(manifest);
    ContainerPatching.Prepared prepared =
        patching()
            .prepare(
                context().observer(),
                new GuestShell(proxmox, nodes, proxmox),
                UpdateReader.containers("updates", "{}").value(),
                PatchScope.of(GuestType.LXC, new TreeSet<>(), false));
    PlanningResult planned =
        new Pipeline(context())
            .planDirectly(
                desired,
                prepared.guests(),
                (seen, all) ->
                    new RehearsalPlanning(context(), all, settings)
                        .triedFirst(prepared.plan(seen, all), seen),
                Pipeline.ReviewInput.forGuests(prepared.guests()));
    try (PlanApplier applier = PlanApplier.begin(context(), "test")) {
      return applier.run(planned, new StopSignal(), RunEventListener.none());
    }
  }

  private ContainerPatching patching() {
    return new ContainerPatching(nodes, records.store(), null, () -> ZoneId.of("UTC"));
  }

  String version(int vmid) {
    return cluster.with(state ->
        Objects.requireNonNull(state.findGuest(vmid))
            .system()
            .packages()
            .getOrDefault("openssl", ""));
  }

  RunResult run(PreparedPlan preparedPlan) throws InterruptedException {
    try (PlanApplier applier = PlanApplier.begin(context(), "test")) {
      return applier.run(preparedPlan.planned(), new StopSignal(), RunEventListener.none());
    }
  }

  RunResult rehearse(Integer... vmids) throws InterruptedException {
    return run(plan(100, vmids));
  }

  void settle() throws InterruptedException {
    try (PlanApplier applier = PlanApplier.begin(context(), "test")) {
      applier.settle(new StopSignal());
    }
  }

  RehearsalResult result(int vmid) {
    return Objects.requireNonNull(records.last().get(vmid), "no result");
  }
}
