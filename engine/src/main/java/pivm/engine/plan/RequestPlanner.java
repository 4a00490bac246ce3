package pivm.engine.plan;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.engine.connect.DeclaredResources;
import pivm.engine.connect.NewerKeys;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.kinds.guest.EditsAtStart;
import pivm.engine.kinds.guest.GuestActionPlanner;
import pivm.engine.kinds.guest.GuestPlanner;
import pivm.engine.kinds.guest.RunOptionSteps;
import pivm.engine.kinds.guest.change.GuestRemoval;
import pivm.engine.kinds.guest.restore.HaRestart;
import pivm.engine.kinds.guest.restore.RestoreOptions;
import pivm.engine.kinds.guest.restore.UnfinishedRestore;
import pivm.engine.manifests.PromiseFiles;
import pivm.engine.manifests.Workspace;
import pivm.engine.model.inventory.GuestDisk;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.Snapshot;
import pivm.engine.model.manifest.DesiredNetwork;
import pivm.engine.model.manifest.DesiredState;
import pivm.engine.model.plan.Plan;
import pivm.engine.model.plan.Planner;
import pivm.engine.model.plan.RequestedFields;
import pivm.engine.model.plan.RunOptions;
import pivm.engine.model.plan.Sides;
import pivm.engine.model.settings.FolderKeys;
import pivm.engine.model.settings.SettingKeys;
import pivm.engine.observe.KindObserver;
import pivm.engine.observe.UnlistedSnapshots;
import pivm.engine.plan.edit.NamedGuest;
import pivm.engine.plan.edit.TemporaryEntry;
import pivm.engine.plan.pipeline.BackgroundObservation;
import pivm.engine.plan.pipeline.OwnGuestsOnly;
import pivm.engine.plan.pipeline.Pipeline;
import pivm.engine.plan.result.PlanRenewal;
import pivm.engine.plan.result.PlanningResult;
import pivm.engine.plan.result.PreparedPlan;
import pivm.engine.procedures.maintenance.MaintenanceForecast;
import pivm.engine.rails.Answer;
import pivm.engine.rails.SnapshotTree;
import pivm.engine.rails.backup.EndedSchedules;
import pivm.engine.rails.backup.WayBack;
import pivm.engine.request.Request;
import pivm.engine.run.workers.network.NodeRollback;
import pivm.proxmox.GuestType;
import pivm.proxmox.config.GuestConfig;

/** Plans all kinds of requests. */
public final class RequestPlanner {
  private static final DesiredState NO_GUESTS = new DesiredState(List.of());

  private final ClusterParts parts;
  private final DeclaredResources declared;
  private final Workspace workspace;
  private final Pipeline pipeline;
  private final FirewallPlanning firewall;
  private @Nullable TemporaryEntry change;

  RequestPlanner(ClusterParts parts, DeclaredResources declared, Workspace workspace) {
    this.parts = parts;
    this.declared = declared;
    this.workspace = workspace;
    this.firewall = new FirewallPlanning(parts.context(), declared, workspace);
    this.pipeline =
        new Pipeline(parts.context(), () -> PromiseFiles.read(workspace))
            .with(parts.images().templates(declared))
            .with(firewall.following());
  }

  /** Reviews a plan again with additional answers. */
  public PreparedPlan answered(PreparedPlan prepared, List<Answer> more, List<Answer> approvals) {
    var given = new ArrayList<>(prepared.planned().request().given());
    given.addAll(more);
    return prepared.with(pipeline.again(prepared.planned(), given, approvals));
  }

  public PreparedPlan plan(Request request, PlanApprovals answers) throws InterruptedException {
    CommitCommands.check(request, workspace);
    return switch (request) {
      case Request.Reconcile reconcile -> {
        try (BackgroundObservation observation =
            BackgroundObservation.begin(parts.context().observer(), reconcile.guests())) {
          yield reconcile(reconcile, answers, observation);
        }
      }
      case Request.Act act -> act(act, answers);
      case Request.ChangeOnce change -> PreparedPlan.of(change, changeOnce(change, answers));
      case Request.Recreate recreate ->
          PreparedPlan.of(recreate, recovery().recreate(recreate.vmid(), answers));
      case Request.Restore restore ->
          restoring(
              restore,
              restore.vmid(),
              restore.options(),
              recovery().restore(withPower(restore), answers));
      case Request.Resume resume -> {
        UnfinishedRestore open = parts.context().requests().restoreLeft(resume.vmid());
        yield restoring(
            resume,
            resume.vmid(),
            open == null ? null : open.options(),
            recovery().resume(resume.vmid(), answers));
      }
      case Request.Rebuild rebuild ->
          PreparedPlan.of(rebuild, recovery().rebuild(rebuild.stage(), answers));
      case Request.BackUp backUp -> PreparedPlan.of(backUp, recovery().backUp(backUp, answers));
      case Request.Rehearse rehearse ->
          RehearsalPlanning.of(parts, declared, workspace, rehearse.storage()).plan(rehearse);
      case Request.TryOut trial ->
          RehearsalPlanning.of(parts, declared, workspace, null)
              .plan(trial, plan(trial.changes(), answers).planned());
      case Request.DeleteVolumes delete ->
          PreparedPlan.of(
              delete, new VolumeRequests(parts.context(), declared).delete(delete, answers));
      case Request.Clean clean ->
          new CleanRequests(parts.context(), declared, workspace)
              .plan(clean, pipeline.with(firewall.following().and(sideEffects(clean))), answers);
      case Request.UpdateSets update ->
          PreparedPlan.of(
              update,
              pipeline
                  .with(firewall.updating(update.vmids()))
                  .planDirectly(
                      declared.guests(),
                      new TreeSet<>(),
                      (_, _) -> Planner.together(List.of()),
                      answers.with(update.vmids())));
      case Request.Undo undo -> recovery().undo(undo, answers);
      case Request.UpdateContainers update ->
          updates(answers).guests(update, GuestType.LXC, update.vmids(), update.ended());
      case Request.UpdateVms update ->
          updates(answers).guests(update, GuestType.QEMU, update.vmids(), update.ended());
      case Request.UpdateHosts update -> updates(answers).hosts(update);
      case Request.UpdateAll update -> updates(answers).all(update);
      case Request.ShutDownCluster down ->
          power(
              down,
              answers,
              entries ->
                  parts
                      .power()
                      .shutdown(
                          entries, down.options(), parts.context().books().holdsOrCopy().keySet()));
      case Request.StartCluster up ->
          power(up, answers, entries -> parts.power().start(entries, up.forget()));
      case Request.Maintenance maintenance -> maintenance(maintenance, answers);
      case Request.RebootNode reboot -> {
        Plan plan = new MaintenanceRequests(parts, declared).reboot(reboot);
        yield PreparedPlan.of(
            reboot, answers.planDirectly(pipeline, declared, new TreeSet<>(), (_, _) -> plan));
      }
      case Request.RevertNetwork revert -> PreparedPlan.of(revert, revert(revert, answers));
    };
  }

  /**
   * Plans the changes needed to match the manifests.
   *
   * @param observation an observation that has started already
   */
  PreparedPlan reconcile(
      Request.Reconcile request, PlanApprovals answers, BackgroundObservation observation)
      throws InterruptedException {
    List<KindObserver> kinds = new ArrayList<>();
    for (PlannedKind kind : parts.kinds(request.resources())) {
      KindObserver observer = kind.planning().observer(request, declared);
      if (observer != null) {
        kinds.add(observer);
      }
    }
    Sides sides = parts.sides(request, declared);
    if (sides.revertsUnattended()) {
      sides =
          sides.guarding(
              parts.context().books().applied()::explains,
              request.choice().keeps() == null && !FolderKeys.hasChosen(workspace.settings()));
    }
    kinds.addAll(parts.collections().observers(request, declared, sides));
    Pipeline.ReviewInput input = answers.with(new TreeSet<>());
    PlanningResult planned =
        pipeline
            .with(
                firewall
                    .of(request, sides)
                    .and(new OwnGuestsOnly(parts.context(), declared::guests))
                    .and(sideEffects(request)))
            .plan(
                request.isSingleKind() ? NO_GUESTS : declared.guests(),
                new Pipeline.Scope(
                    request.resources().contains(ResourceKinds.GUESTS),
                    request.guests(),
                    kinds,
                    runOptions(request.manner()),
                    request.requested(),
                    request.asksRestarts() != null,
                    sides),
                request.reset() ? input.resetting(request.guests()) : input,
                observation);
    return PreparedPlan.of(request, planned);
  }

  private PreparedPlan act(Request.Act request, PlanApprovals answers) throws InterruptedException {
    SortedSet<Integer> vmids = request.vmids();
    var settled = new ArrayList<String>();
    BiFunction<Inventory, DesiredState, Plan> make =
        (inventory, all) -> {
          settled.clear();
          var plans = new ArrayList<Plan>();
          Inventory concerned =
              request.commanding() == null ? inventory : withoutOtherStorages(inventory, vmids);
          for (int vmid : vmids) {
            ObservedGuest guest = NamedGuest.in(inventory, vmid);
            String reason = request.action().settled(guest, inventory);
            if (reason != null) {
              settled.add(reason);
            }
            plans.add(plan(request.action(), guest, concerned));
          }
          return new RunOptionSteps(runOptions(request.manner()), all, inventory)
              .in(plans.size() == 1 ? plans.getFirst() : Planner.together(plans));
        };
    GuestActionPlanner.Commanding command = request.commanding();
    PlanningResult planned =
        command != null && !command.snapshot()
            ? pipeline.planInside(declared.guests(), vmids, make, answers.with(vmids))
            : pipeline
                .with(firewall.following().and(sideEffects(request)))
                .planDirectly(declared.guests(), vmids, make, answers.with(vmids));
    PlanRenewal renewal = holds(vmids, request.rollbackTarget());
    return PreparedPlan.of(request, planned, renewal).remarking(settled);
  }

  /** Leaves out what couldn't be read of the storages on which these guests have no disk. */
  private static Inventory withoutOtherStorages(Inventory seen, SortedSet<Integer> vmids) {
    var others = new TreeSet<>(seen.storages().keySet());
    vmids.stream()
        .flatMap(vmid -> GuestDisk.of(NamedGuest.in(seen, vmid)).stream())
        .flatMap(disk -> Stream.ofNullable(disk.storage()))
        .forEach(others::remove);
    return seen.withUnknown(
        seen.unknown().stream()
            .filter(part ->
                others.stream().noneMatch(id -> part.subject().startsWith("storage " + id + " ")))
            .toList());
  }

  private PreparedPlan restoring(
      Request request, int vmid, @Nullable RestoreOptions options, PlanningResult planned) {
    String target = options == null ? null : new Request.Restore(vmid, options).rollbackTarget();
    return PreparedPlan.of(request, planned, holds(new TreeSet<>(List.of(vmid)), target));
  }

  /**
   * @param target the snapshot or backup of a rollback; null for other requests
   */
  private PlanRenewal holds(SortedSet<Integer> vmids, @Nullable String target) {
    return target == null
        ? PlanRenewal.none()
        : new RollbackHolds(
            parts.context(),
            parts.images().templates(declared).sketched(declared.guests(), Map.of()).only(vmids),
            target);
  }

  private Plan plan(GuestActionPlanner action, ObservedGuest guest, Inventory inventory) {
    if (action instanceof GuestActionPlanner.Start(RequestedFields edits)
        && edits != null
        && edits.guests().contains(guest.vmid())) {
      DesiredState entry = declared.guests().only(new TreeSet<>(List.of(guest.vmid())));
      return EditsAtStart.joined(
          new Planner(List.of(new GuestPlanner()))
              .plan(
                  entry,
                  inventory,
                  pipeline
                      .options(guest.vmid(), entry, inventory)
                      .with(edits)
                      .with(pipeline.files(inventory).of(entry.guests()))),
          action.plan(guest, inventory));
    }
    if (action instanceof GuestActionPlanner.Destroy) {
      Plan plan = action.plan(guest, inventory);
      String replicas =
          GuestRemoval.replicas(guest, declared.guests().guest(guest.vmid()), inventory);
      return plan.withChanges(
          plan.changes().stream().map(one -> one.withMomentary(replicas)).toList());
    }
    if (!(action instanceof GuestActionPlanner.Rollback rollback)) {
      return action.plan(guest, inventory);
    }
    Snapshot target =
        SnapshotTree.named(
            rollback.name(), Objects.requireNonNullElse(guest.snapshots(), List.of()));
    Inventory listed =
        target == null
            ? inventory
            : parts.context().observer().details(inventory, WayBack.listings(target, guest));
    boolean owedStart = parts.context().requests().owedStarts().contains(guest.vmid());
    Inventory hosted =
        target == null || !(guest.running() || owedStart)
            ? listed
            : parts
                .context()
                .observer()
                .withHosting(
                    listed,
                    List.of(guest.withConfig(GuestConfig.of(guest.type(), target.config()))),
                    List.of());
    Plan plan =
        rollback.plan(
            pipeline.files(inventory).rawLines(List.of(guest.vmid())).completed(guest),
            hosted,
            UnlistedSnapshots.against(rollback.name(), guest, inventory, parts.context().shell()),
            owedStart);
    return owedStart && guest.byHa() && !guest.running() ? HaRestart.in(plan, guest, hosted) : plan;
  }

  /** After a rollback, a guest runs if it ran before the change. */
  private Request.Restore withPower(Request.Restore restore) {
    return restore.rollbackTarget() != null
            && parts.context().requests().owedStarts().contains(restore.vmid())
        ? new Request.Restore(restore.vmid(), restore.options().startingEvenIfOff())
        : restore;
  }

  private RunOptions runOptions(@Nullable RunOptions asked) {
    RunOptions runOptions = asked == null ? RunOptions.USUAL : asked;
    return workspace.settings().flag(SettingKeys.GROW_FILESYSTEMS)
        ? new RunOptions(runOptions.oneByOne(), true)
        : runOptions;
  }

  private PlanningResult changeOnce(Request.ChangeOnce request, PlanApprovals answers)
      throws InterruptedException {
    SortedSet<Integer> named = new TreeSet<>(List.of(request.vmid()));
    return pipeline
        .with(firewall.following().and(sideEffects(request)))
        .planOnce(declared.guests(), request.vmid(), changed(request)::entry, answers.with(named));
  }

  private TemporaryEntry changed(Request.ChangeOnce request) {
    TemporaryEntry known = change;
    if (known == null || !known.request().equals(request)) {
      known = new TemporaryEntry(request, NewerKeys.of(workspace));
      change = known;
    }
    return known;
  }

  /** Lets a plan say what it does to the rest of the manifests. */
  private Pipeline.Addition sideEffects(Request request) {
    return new DanglingNames(parts.context(), declared, workspace, request)
        .and(draft ->
            new Pipeline.Draft(
                new EndedSchedules(draft.plan(), draft.inventory(), declared::guests).noted(),
                draft.inventory()));
  }

  public RecoveryRequests recovery() {
    return new RecoveryRequests(parts, declared, workspace, pipeline);
  }

  private UpdateRequests updates(PlanApprovals answers) {
    return new UpdateRequests(parts, declared, workspace, pipeline, answers);
  }

  /**
   * An error in a manifest must not prevent shutting the cluster down during a power cut, or
   * starting it again afterwards.
   */
  private PreparedPlan power(
      Request request, PlanApprovals answers, Function<DesiredState, Plan> make)
      throws InterruptedException {
    DesiredState entries = NO_GUESTS;
    try {
      entries = declared.guests();
    } catch (PivmException unreadable) {
      workspace.remark(
          "Dependencies between guests are ignored, because the manifests can't be read."
              + " Check them with: pivm validate");
    }
    Plan plan = make.apply(entries);
    return PreparedPlan.of(
        request,
        pipeline.planDirectly(
            NO_GUESTS, new TreeSet<>(), (_, _) -> plan, answers.with(new TreeSet<>())));
  }

  private PreparedPlan maintenance(Request.Maintenance request, PlanApprovals answers)
      throws InterruptedException {
    var requests = new MaintenanceRequests(parts, declared);
    MaintenanceForecast forecast = requests.forecast(request);
    PlanningResult planned =
        answers.planDirectly(pipeline, declared, new TreeSet<>(), (_, _) -> forecast.plan());
    return PreparedPlan.of(request, planned, requests.unscheduling(request.node()))
        .remarking(forecast.sentences());
  }

  private PlanningResult revert(Request.RevertNetwork request, PlanApprovals answers)
      throws InterruptedException {
    return pipeline.planDirectly(
        NO_GUESTS,
        new TreeSet<>(),
        (inventory, _) -> returning(request, inventory),
        answers.with(new TreeSet<>()));
  }

  private Plan returning(Request.RevertNetwork request, Inventory inventory) {
    try {
      var kind = parts.networks().kind(DesiredNetwork.NONE, request.network());
      return parts.network().returning().plan(request.node(), kind, inventory, request.network());
    } catch (NodeRollback.CommandFailedException none) {
      throw new PivmException(
          ExitCode.FAILED,
          none,
          "The network of " + request.node() + " can't be reverted: " + none.getMessage() + ".",
          "Nothing was changed.");
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw new PivmException(ExitCode.FAILED, interrupted, "Interrupted. Nothing was changed.");
    }
  }
}
