package pivm.engine.procedures.maintenance;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.manifest.DesiredState;
import pivm.engine.model.manifest.GuestSelector;
import pivm.engine.model.manifest.read.ManifestReader;
import pivm.engine.model.manifest.read.ReadManifest;
import pivm.engine.model.manifest.read.UpdateReader;
import pivm.engine.model.operation.MaintenanceOperation;
import pivm.engine.model.plan.Plan;
import pivm.engine.model.plan.StepStatus;
import pivm.engine.model.settings.RailPolicy;
import pivm.engine.observe.GuestRoles;
import pivm.engine.observe.ObservationRequest;
import pivm.engine.observe.Observer;
import pivm.engine.observe.preflight.PreflightReader;
import pivm.engine.plan.pipeline.Pipeline;
import pivm.engine.plan.pipeline.PipelineContext;
import pivm.engine.plan.pipeline.PlanApplier;
import pivm.engine.plan.result.PlanningResult;
import pivm.engine.rails.Actor;
import pivm.engine.rails.Answer;
import pivm.engine.rails.NodeMemory;
import pivm.engine.rails.WindowState;
import pivm.engine.rails.move.Evacuation;
import pivm.engine.rails.move.GuestRelations;
import pivm.engine.rails.move.StayingGuests;
import pivm.engine.run.RunConnection;
import pivm.engine.run.RunServices;
import pivm.engine.run.RunSettings;
import pivm.engine.run.follow.StopSignal;
import pivm.engine.run.follow.WaitLimits;
import pivm.engine.run.lock.ClusterLock;
import pivm.engine.run.progress.RunEvent;
import pivm.engine.run.progress.StepResult;
import pivm.engine.run.settle.GuestUnlocker;
import pivm.engine.run.work.OperationWorkers;
import pivm.engine.store.FileStore;
import pivm.engine.testing.SimulatedNodes;
import pivm.engine.testing.SimulatedProxmox;
import pivm.proxmox.Proxmox;
import pivm.proxmox.command.NodeShell;
import pivm.simulator.SimulatedCluster;
import pivm.simulator.state.Guest;
import pivm.simulator.state.HaResource;
import pivm.simulator.state.SimulatedTime;

/** A simulated cluster with a manager that empties its nodes and brings them back. */
public final class MaintainedCluster {
  static final Instant START = Instant.parse("2026-11-24T04:00:00Z");

  final SimulatedCluster cluster;
  public final SimulatedProxmox proxmox;
  final List<String> waits = new ArrayList<>();
  final List<RunEvent> events = new ArrayList<>();
  final StopSignal stop = new StopSignal();
  NodeShell shell;
  Proxmox connection;
  DesiredState declared = new DesiredState(List.of());
  List<GuestSelector> groups = List.of();
  WindowState window = WindowState.NONE;
  int own;
  private final Path state;

  MaintainedCluster(SimulatedCluster.Builder builder, Path state) {
    this.cluster = builder.build();
    this.state = state;
    cluster.advance(Duration.ofSeconds(15));
    proxmox = new SimulatedProxmox(cluster, null);
    connection = proxmox;
    shell = new SimulatedNodes(cluster);
  }

  public static SimulatedCluster.Builder nodes(int gib, String... names) {
    return SimulatedCluster.builder()
        .seed(1)
        .time(SimulatedTime.manual(START))
        .nodes(names)
        .hardware(16, (long) gib << 30);
  }

  static String vm(int vmid, String name, int mib) {
    return "memory: %d\nname: %s\nostype: l26\nscsi0: local-lvm:vm-%d-disk-0,size=8G\n"
        .formatted(mib, name, vmid);
  }

  static String container(int vmid, String name, int mib) {
    return "arch: amd64\nhostname: %s\nmemory: %d\nostype: debian\nrootfs: local-lvm:vm-%d-disk-0,size=2G\n"
        .formatted(name, mib, vmid);
  }

  void manage(String service) {
    cluster.change(all -> {
      var resource = new HaResource(service);
      resource.options().put("state", "started");
      resource.crmState("started");
      all.haResources().put(service, resource);
    });
  }

  void declare(String manifest) {
    ReadManifest<DesiredState> read = ManifestReader.read("manifest", manifest);
    assertThat(read.findings()).isEmpty();
    declared = read.value();
  }

  public void change(int vmid, Consumer<Guest> change) {
    cluster.change(all -> change.accept(Objects.requireNonNull(all.findGuest(vmid))));
  }

  /** The state of each guest, such as {@code pve-1 running onboot}. */
  SortedMap<Integer, String> guests() {
    var guests = new TreeMap<Integer, String>();
    cluster.change(all -> {
      for (Guest guest : all.guests()) {
        guests.put(
            guest.vmid(),
            guest.node()
                + (guest.isRunning() ? " running" : " stopped")
                + (guest.config().flag("onboot") ? " onboot" : ""));
      }
    });
    return guests;
  }

  /** The guests that are being migrated. */
  List<Integer> moving() {
    return cluster.with(all ->
        all.guests().stream()
            .filter(guest -> "migrate".equals(guest.config().get("lock")))
            .map(Guest::vmid)
            .toList());
  }

  /** Takes all memory from the planned targets that the plan doesn't need. */
  void leaveNoSpareRoom(MaintenanceForecast forecast) {
    var arriving = new TreeMap<String, Long>();
    forecast.guests().fates().stream()
        .filter(Evacuation.GuestMove::moves)
        .forEach(fate -> arriving.merge(fate.target(), fate.guest().maxMemory(), Long::sum));
    arriving.forEach((node, more) -> {
      NodeMemory.Known memory =
          Objects.requireNonNull(NodeMemory.of(forecast.inventory(), node).known());
      long needed = memory.promised(RailPolicy.RamBasis.COMMITTED) + more;
      cluster.change(all -> all.node(node).memory(needed / 4 * 5 + (1 << 20)));
    });
    cluster.advance(Duration.ofSeconds(15));
  }

  static void done(StepResult result) {
    assertThat(result.status()).as(result.message()).isEqualTo(StepStatus.DONE);
  }

  boolean inHaMaintenance(String node) {
    return cluster.with(all -> all.node(node).inMaintenance());
  }

  boolean noout() {
    return cluster.with(all -> all.ceph().has("noout"));
  }

  Inventory inventory() {
    return Observer.overAsRoot(proxmox).observe(ObservationRequest.of(new TreeSet<>()));
  }

  NodeMaintenance maintenance() {
    return new NodeMaintenance(
        connection,
        Observer.overAsRoot(connection),
        shell,
        RailPolicy.defaults(),
        guest -> guest.vmid() == own,
        null,
        4);
  }

  private GuestRelations relations() {
    return new GuestRelations(declared, groups);
  }

  private NodeMaintenance.Parameters terms(String node, StayingGuests chosen) {
    return new NodeMaintenance.Parameters(
        node, relations(), chosen, Set.of(), false, window, proxmox.now());
  }

  MaintenanceForecast emptying(String node, StayingGuests chosen) throws InterruptedException {
    return maintenance().emptying(terms(node, chosen), "new memory", false);
  }

  MaintenanceForecast emptyingWithStopped(String node) throws InterruptedException {
    return maintenance().emptying(terms(node, StayingGuests.NONE), "new memory", true);
  }

  MaintenanceForecast returning(String node, StayingGuests chosen) {
    return maintenance().returning(terms(node, chosen));
  }

  Plan rebooting(String node, StayingGuests chosen, boolean goesOn) throws InterruptedException {
    return maintenance()
        .rebooting(terms(node, chosen), UpdateReader.hosts("manifest", "{}").value(), goesOn);
  }

  long tasks(int vmid, String types) {
    return cluster.with(all ->
        all.tasks().all().stream()
            .filter(task -> task.type().matches(types) && task.id().equals(Integer.toString(vmid)))
            .count());
  }

  StepResult empty(String node, StayingGuests chosen) throws InterruptedException {
    return run(emptying(node, chosen).plan());
  }

  StepResult bringBack(String node) throws InterruptedException {
    return run(returning(node, StayingGuests.NONE).plan());
  }

  PipelineContext context() {
    return new PipelineContext(
        new RunConnection(connection, Observer.overAsRoot(connection), "root@pam", null),
        new RunSettings(
            new Actor.Human("mara"),
            "test",
            RailPolicy.defaults(),
            WaitLimits.defaults().withParallelism(1, 1)),
        new RunServices(
            _ -> "",
            GuestUnlocker.none(),
            new OperationWorkers(
                Map.of(MaintenanceOperation.KIND, maintenance().worker(this::relations, "mara")))),
        proxmox,
        new FileStore(state),
        new PreflightReader(
                connection, shell, proxmox, new GuestRoles(null, GuestRoles.LocalNetwork.NONE))
            ::read,
        (_, _) -> ClusterLock.NONE,
        shell);
  }

  PlanningResult review(Plan plan) throws InterruptedException {
    return new Pipeline(context())
        .planDirectly(declared, new TreeSet<>(), (_, _) -> plan, Pipeline.ReviewInput.none());
  }

  /** Approves and runs a plan. Returns the last step that has failed, or else the last step. */
  StepResult run(Plan plan) throws InterruptedException {
    return run(review(plan));
  }

  StepResult run(PlanningResult asked) throws InterruptedException {
    PipelineContext context = context();
    assertThat(asked.reviewed().blocked()).as(asked.reviewed().verdicts().toString()).isFalse();
    List<Answer> answers =
        asked.reviewed().openConfirmations().stream()
            .map(question -> Answer.approval(question, context.actor(), proxmox.now()))
            .toList();
    PlanningResult approved = new Pipeline(context).again(asked, List.of(), answers);
    try (PlanApplier applier = PlanApplier.begin(context, "test")) {
      applier
          .settle(new StopSignal())
          .forEach(report -> assertThat(report.settled()).as(report.toString()).isTrue());
      List<StepResult> results = applier.run(approved, stop, this::note).steps();
      return results.reversed().stream()
          .filter(one -> !one.done() && one.status() != StepStatus.SKIPPED)
          .findFirst()
          .orElse(results.getLast());
    }
  }

  private void note(RunEvent event) {
    events.add(event);
    if (event instanceof RunEvent.Waiting waiting) {
      waits.add(waiting.reason());
    }
  }
}
