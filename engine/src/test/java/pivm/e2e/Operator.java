package pivm.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import pivm.engine.kinds.guest.GuestActionPlanner;
import pivm.engine.model.firewall.FirewallConfig;
import pivm.engine.model.firewall.FirewallScope;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.Snapshot;
import pivm.engine.model.manifest.DesiredState;
import pivm.engine.model.manifest.read.ManifestReader;
import pivm.engine.model.manifest.read.ReadManifest;
import pivm.engine.model.operation.FirewallOperation;
import pivm.engine.model.plan.ManualChoice;
import pivm.engine.model.plan.PlanningNeeds;
import pivm.engine.model.plan.RequestedFields;
import pivm.engine.model.plan.RunOptions;
import pivm.engine.model.plan.Sides;
import pivm.engine.model.settings.RailPolicy;
import pivm.engine.observe.GuestRoles;
import pivm.engine.observe.ObservationRequest;
import pivm.engine.observe.preflight.PreflightReader;
import pivm.engine.plan.pipeline.Pipeline;
import pivm.engine.plan.pipeline.PipelineContext;
import pivm.engine.plan.pipeline.PlanApplier;
import pivm.engine.plan.result.PlanningResult;
import pivm.engine.rails.Actor;
import pivm.engine.rails.Answer;
import pivm.engine.run.RunConnection;
import pivm.engine.run.RunServices;
import pivm.engine.run.RunSettings;
import pivm.engine.run.follow.StopSignal;
import pivm.engine.run.follow.WaitLimits;
import pivm.engine.run.lock.PoolLock;
import pivm.engine.run.progress.RunEvent;
import pivm.engine.run.progress.RunResult;
import pivm.engine.run.settle.GuestUnlocker;
import pivm.engine.run.work.OperationWorkers;
import pivm.engine.run.workers.firewall.FirewallWorker;
import pivm.engine.store.FileStore;
import pivm.engine.testing.FirewallPlans;
import pivm.engine.testing.PredictionCheck;
import pivm.proxmox.TimeSource;
import pivm.proxmox.command.NodeShell;

/** A user who works on a {@link Site} with PIVM and confirms every question. */
final class Operator {
  private final PipelineContext context;
  private final Pipeline pipeline;
  private final List<String> events = new ArrayList<>();

  Operator(Site site, Path state) {
    this.context =
        new PipelineContext(
            new RunConnection(site.proxmox(), site.observer(), site.user(), null),
            new RunSettings(
                new Actor.Human("e2e"), "e2e", RailPolicy.defaults(), WaitLimits.defaults()),
            new RunServices(
                reference -> "e2e-" + reference.locator(),
                GuestUnlocker.none(),
                new OperationWorkers(
                    Map.of(
                        FirewallOperation.KIND,
                        new FirewallWorker(NodeShell.none(), (_, _) -> List.of())))),
            TimeSource.system(),
            new FileStore(state),
            new PreflightReader(
                    site.proxmox(),
                    NodeShell.none(),
                    TimeSource.system(),
                    new GuestRoles(null, GuestRoles.LocalNetwork.NONE))
                ::read,
            PoolLock.over(site.proxmox(), TimeSource.system(), "e2e", new FileStore(state)),
            NodeShell.none());
    this.pipeline = new Pipeline(context);
  }

  private static DesiredState read(String manifest) {
    ReadManifest<DesiredState> read = ManifestReader.read("e2e.json", manifest);
    assertThat(read.hasErrors()).as("%s", read.findings()).isFalse();
    return read.value();
  }

  PlanningResult plan(String manifest) throws InterruptedException {
    var sides = new Sides(context.base().read(), ManualChoice.USUAL);
    return pipeline.plan(
        read(manifest),
        new Pipeline.Scope(
            true, new TreeSet<>(), List.of(), RunOptions.USUAL, RequestedFields.ALL, false, sides),
        Pipeline.ReviewInput.none());
  }

  /** Applies a manifest and checks that the next plan is empty. */
  PlanningResult apply(String manifest) throws InterruptedException {
    return apply(manifest, false);
  }

  /** Applies a manifest with a backup of everything that is destroyed. */
  PlanningResult applyBackedUp(String manifest) throws InterruptedException {
    return apply(manifest, true);
  }

  private PlanningResult apply(String manifest, boolean backup) throws InterruptedException {
    PlanningResult planned = plan(manifest);
    succeed(planned, backup);
    PlanningResult again = plan(manifest);
    assertThat(again.plan().steps()).as("left to do: %s", again.plan().changes()).isEmpty();
    assertThat(again.plan().obstacles()).isEmpty();
    context
        .base()
        .change(next ->
            next.compared(again.plan(), Set.of(), true)
                .identified(again.plan(), again.inventory(), again.request().now(), true)
                .share(again.desired(), planned.plan().changes(), again.inventory()));
    return planned;
  }

  void act(int vmid, GuestActionPlanner action) throws InterruptedException {
    succeed(planned(vmid, action), false);
  }

  PlanningResult planned(int vmid, GuestActionPlanner action) throws InterruptedException {
    var named = new TreeSet<>(List.of(vmid));
    return pipeline.planDirectly(
        new DesiredState(List.of()),
        named,
        (inventory, _) -> {
          ObservedGuest guest = inventory.guest(vmid);
          assertThat(guest).as("guest %s", vmid).isNotNull();
          return action.plan(Objects.requireNonNull(guest), inventory);
        },
        Pipeline.ReviewInput.forGuests(named));
  }

  /** Changes firewalls. A step only succeeds if it reads its target back. */
  void change(int vmid, Map<FirewallScope, FirewallConfig> targets) throws InterruptedException {
    succeed(
        pipeline.planDirectly(
            new DesiredState(List.of()),
            new TreeSet<>(List.of(vmid)),
            (inventory, _) ->
                FirewallPlans.plan(
                    FirewallPlans.steps(
                        FirewallPlans.read(context.proxmox(), inventory, targets.keySet()),
                        targets,
                        false)),
            Pipeline.ReviewInput.forGuests(new TreeSet<>(List.of(vmid)))),
        false);
  }

  List<Snapshot> snapshots(int vmid) throws InterruptedException {
    var vmids = new TreeSet<>(List.of(vmid));
    var seen = context.observer().observe(ObservationRequest.of(vmids));
    ObservedGuest guest =
        context.observer().details(seen, PlanningNeeds.snapshotsOf(vmids)).guest(vmid);
    return Objects.requireNonNull(Objects.requireNonNull(guest).snapshots());
  }

  private void succeed(PlanningResult planned, boolean backup) throws InterruptedException {
    assertThat(planned.reviewed().blocked()).as("%s", planned.reviewed().verdicts()).isFalse();
    List<Answer> given = new ArrayList<>();
    planned
        .reviewed()
        .openConfirmations()
        .forEach(question ->
            given.add(Answer.typed(question, Answer.When.NOW, question.word()).withBackup(backup)));
    PlanningResult confirmed = given.isEmpty() ? planned : pipeline.again(planned, given);
    events.clear();
    try (PlanApplier applier = PlanApplier.begin(context, "e2e")) {
      RunResult result = applier.run(confirmed, new StopSignal(), this::note);
      assertThat(result.succeeded()).as("%s\n%s", result.steps(), events).isTrue();
    }
    PredictionCheck.verify(confirmed, context.observer());
  }

  private synchronized void note(RunEvent event) {
    events.add(event.toString());
  }
}
