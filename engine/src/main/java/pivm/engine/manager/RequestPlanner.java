package pivm.engine.manager;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.kinds.guest.GuestActionPlanner;
import pivm.engine.kinds.guest.MannerSteps;
import pivm.engine.kinds.guest.restore.BackupPlanner;
import pivm.engine.kinds.guest.restore.CopyPlanner;
import pivm.engine.kinds.guest.restore.RecreationPlanner;
import pivm.engine.kinds.guest.restore.RestoreOptions;
import pivm.engine.kinds.guest.restore.RestorePlanner;
import pivm.engine.kinds.guest.restore.UndoPlanner;
import pivm.engine.kinds.network.live.NodeRollback;
import pivm.engine.kinds.nodeupdate.MaintenanceForecast;
import pivm.engine.manager.connection.NewerKeys;
import pivm.engine.manager.pipeline.BackgroundObservation;
import pivm.engine.manager.pipeline.KindObserver;
import pivm.engine.manager.pipeline.Pipeline;
import pivm.engine.manager.pipeline.PlanRenewal;
import pivm.engine.manager.pipeline.PlanningResult;
import pivm.engine.model.inventory.DiskKeeper;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.DesiredNetwork;
import pivm.engine.model.manifest.DesiredState;
import pivm.engine.model.manifest.Origin;
import pivm.engine.model.manifest.edit.EntryEdit;
import pivm.engine.model.plan.Plan;
import pivm.engine.model.plan.Planner;
import pivm.engine.model.plan.RunManner;
import pivm.engine.model.plan.UndoRemainder;
import pivm.engine.model.settings.SettingKeys;
import pivm.engine.observe.ObservationRequest;
import pivm.engine.observe.SavedConfig;
import pivm.engine.rails.Actor;
import pivm.engine.rails.Answer;
import pivm.engine.run.history.RunChanges;
import pivm.engine.workspace.GuestManifests;
import pivm.engine.workspace.Workspace;
import pivm.proxmox.GuestType;

/** Plans all kinds of requests. */
final class RequestPlanner {
  private static final DesiredState NO_GUESTS = new DesiredState(List.of());

  private final ClusterParts parts;
  private final DeclaredResources declared;
  private final Workspace site;
  private final Pipeline pipeline;
  private @Nullable ChangedOnce change;

  RequestPlanner(ClusterParts parts, DeclaredResources declared, Workspace site) {
    this.parts = parts;
    this.declared = declared;
    this.site = site;
    this.pipeline = new Pipeline(parts.around());
  }

  /** Reviews a plan again with additional answers. */
  Proposal answered(Proposal proposal, List<Answer> more, List<Answer> approvals) {
    var given = new ArrayList<>(proposal.planned().request().given());
    given.addAll(more);
    return proposal.with(pipeline.again(proposal.planned(), given, approvals));
  }

  Proposal plan(Request request, EarlierAnswers answers) throws InterruptedException {
    return switch (request) {
      case Request.Reconcile reconcile -> {
        try (BackgroundObservation look =
            BackgroundObservation.begin(parts.around().observer(), reconcile.guests())) {
          yield reconcile(reconcile, answers, look);
        }
      }
      case Request.Act act -> act(act, answers);
      case Request.ChangeOnce change -> Proposal.of(change, changeOnce(change, answers));
      case Request.Recreate recreate -> Proposal.of(recreate, recreate(recreate.vmid(), answers));
      case Request.Restore restore -> Proposal.of(restore, restore(restore, answers));
      case Request.BackUp backUp -> Proposal.of(backUp, backUp(backUp, answers));
      case Request.Rehearse rehearse ->
          RehearsalPlanning.of(parts, declared, site, rehearse.storage()).plan(rehearse);
      case Request.TryOut trial ->
          RehearsalPlanning.of(parts, declared, site, null)
              .plan(trial, plan(trial.changes(), answers).planned());
      case Request.Undo undo -> undo(undo, answers);
      case Request.UpdateContainers update ->
          updates(answers).guests(update, GuestType.LXC, update.vmids());
      case Request.UpdateVms update ->
          updates(answers).guests(update, GuestType.QEMU, update.vmids());
      case Request.UpdateHosts update -> updates(answers).hosts(update);
      case Request.UpdateAll update -> updates(answers).all(update);
      case Request.ShutDownCluster down ->
          power(down, answers, entries -> parts.power().shutdown(entries, down.options()));
      case Request.StartCluster up ->
          power(up, answers, entries -> parts.power().start(entries, up.forget()));
      case Request.Maintenance maintenance -> maintenance(maintenance, answers);
      case Request.RevertNetwork revert -> Proposal.of(revert, revert(revert, answers));
    };
  }

  /**
   * Plans the differences from the manifests.
   *
   * @param look an observation that has started already
   */
  Proposal reconcile(Request.Reconcile request, EarlierAnswers answers, BackgroundObservation look)
      throws InterruptedException {
    List<KindObserver> kinds = new ArrayList<>();
    for (PlannedKind kind : parts.kinds(request.resources())) {
      KindObserver observer = kind.planning().observer(request, declared);
      if (observer != null) {
        kinds.add(observer);
      }
    }
    KindObserver jobs = parts.collections().jobsOfGuests(request, declared);
    if (jobs != null) {
      kinds.add(jobs);
    }
    Pipeline.Consents words = answers.with(new TreeSet<>());
    PlanningResult planned =
        pipeline.plan(
            request.alone() ? NO_GUESTS : declared.guests(),
            new Pipeline.Scope(
                request.resources().contains(ResourceKinds.GUESTS),
                request.guests(),
                kinds,
                manner(request.manner())),
            request.reset() ? words.resetting(request.guests()) : words,
            look);
    return Proposal.of(request, planned);
  }

  private Proposal act(Request.Act request, EarlierAnswers answers) throws InterruptedException {
    SortedSet<Integer> vmids = request.vmids();
    var settled = new ArrayList<String>();
    PlanningResult planned =
        directly(
            vmids,
            answers,
            (inventory, all) -> {
              settled.clear();
              var plans = new ArrayList<Plan>();
              for (int vmid : vmids) {
                ObservedGuest guest = seen(inventory, vmid);
                String reason = request.action().settled(guest);
                if (reason != null) {
                  settled.add(reason);
                }
                plans.add(request.action().plan(guest, inventory));
              }
              return new MannerSteps(manner(request.manner()), all, inventory)
                  .in(plans.size() == 1 ? plans.getFirst() : Planner.together(plans));
            });
    PlanRenewal renewal =
        request.action() instanceof GuestActionPlanner.Rollback(String snapshot)
            ? parts.holding(declared.guests().only(vmids), snapshot)
            : PlanRenewal.none();
    return new Proposal(request, planned, settled, new TreeMap<>(), null, renewal);
  }

  private static RunManner manner(@Nullable RunManner asked) {
    return asked == null ? RunManner.USUAL : asked;
  }

  private static ObservedGuest seen(Inventory inventory, int vmid) {
    ObservedGuest guest = inventory.guest(vmid);
    if (guest == null) {
      throw new PivmException(
          ExitCode.FAILED,
          List.of(
              "There is no guest " + vmid + " that PIVM can see.", "All guests: pivm guest list"),
          null);
    }
    return guest;
  }

  private PlanningResult directly(
      SortedSet<Integer> named,
      EarlierAnswers answers,
      BiFunction<Inventory, DesiredState, Plan> make)
      throws InterruptedException {
    return pipeline.planDirectly(declared.guests(), named, make, answers.with(named));
  }

  private PlanningResult changeOnce(Request.ChangeOnce request, EarlierAnswers answers)
      throws InterruptedException {
    SortedSet<Integer> named = new TreeSet<>(List.of(request.vmid()));
    return pipeline.planOnce(
        declared.guests(), request.vmid(), changed(request)::entry, answers.with(named));
  }

  private ChangedOnce changed(Request.ChangeOnce request) {
    ChangedOnce known = change;
    if (known == null || !known.request().equals(request)) {
      known = new ChangedOnce(request, NewerKeys.of(site));
      change = known;
    }
    return known;
  }

  private PlanningResult recreate(int vmid, EarlierAnswers answers) throws InterruptedException {
    Inventory seen = parts.around().observer().observe(ObservationRequest.of(new TreeSet<>()));
    int spare = spare(seen);
    var named = new TreeSet<>(List.of(vmid, spare));
    ObservedGuest keeper = DiskKeeper.of(vmid, seen);
    if (keeper != null) {
      named.add(keeper.vmid());
    }
    DesiredGuest entry = declared.guests().guest(vmid);
    if (entry != null && entry.origin() instanceof Origin.Clone(int source, _)) {
      named.add(source);
    }
    return directly(
        named,
        answers,
        (inventory, all) ->
            new RecreationPlanner(vmid, all, inventory, pipeline.options(), spare).plan());
  }

  /**
   * Always returns the same VMID while nothing changes, because plans are confirmed by an id that
   * depends on it.
   */
  int spare(Inventory seen) {
    return spare(seen, 0);
  }

  private int spare(Inventory seen, int except) {
    int id = site.settings().whole(SettingKeys.FIRST_VMID);
    while (id == except
        || seen.guest(id) != null
        || declared.guests().guest(id) != null
        || seen.cluster().claims().containsKey(id)) {
      id++;
    }
    return id;
  }

  private PlanningResult restore(Request.Restore request, EarlierAnswers answers)
      throws InterruptedException {
    RestoreOptions options = request.options();
    RestorePlanner.Saved saved =
        (backup, type, node) -> SavedConfig.in(parts.around().proxmox(), backup, type, node);
    var named = new TreeSet<>(List.of(request.vmid()));
    if (options.as() == null && options.node() == null) {
      return inPlace(request, named, saved, answers);
    }
    // Naming a free VMID has the backups on all nodes listed.
    Integer given = options.newVmid();
    int copy =
        given != null
            ? given
            : spare(
                parts.around().observer().observe(ObservationRequest.of(new TreeSet<>())),
                request.vmid());
    named.add(copy);
    if (options.as() == null) {
      return inPlace(request, named, saved, answers);
    }
    var planner =
        new CopyPlanner(
            request.vmid(), copy, options, parts.around().actor() instanceof Actor.Assistant);
    return directly(named, answers, (inventory, all) -> planner.plan(all, inventory, saved));
  }

  private PlanningResult inPlace(
      Request.Restore request,
      SortedSet<Integer> named,
      RestorePlanner.Saved saved,
      EarlierAnswers answers)
      throws InterruptedException {
    var planner = new RestorePlanner(request.vmid(), request.options());
    return directly(
        named,
        answers,
        (inventory, all) -> planner.plan(all, inventory, pipeline.options(), saved));
  }

  private PlanningResult backUp(Request.BackUp request, EarlierAnswers answers)
      throws InterruptedException {
    var planner = new BackupPlanner(request.storage(), parts.around().policy());
    return directly(
        request.vmids(),
        answers,
        (inventory, _) ->
            Planner.together(
                request.vmids().stream()
                    .map(vmid -> planner.plan(seen(inventory, vmid), inventory))
                    .toList()));
  }

  private Proposal undo(Request.Undo request, EarlierAnswers answers) throws InterruptedException {
    RunChanges changes = new UndoTarget(parts.around().store()).changes(request);
    var undone = new AtomicReference<UndoPlanner.Back>();
    PlanningResult planned =
        directly(
            new TreeSet<>(changes.guests().keySet()),
            answers,
            (inventory, all) -> {
              var back =
                  UndoPlanner.plan(
                      changes.guests().values(),
                      inventory,
                      all,
                      pipeline.options(),
                      NewerKeys.of(site));
              undone.set(back);
              return back.plan();
            });
    UndoPlanner.Back back = undone.get();
    List<UndoRemainder> remains = new ArrayList<>(back.remains());
    remains.addAll(UndoTarget.remains(changes));
    return new Proposal(
        request,
        planned,
        List.of(),
        new TreeMap<>(),
        null,
        remains,
        plainest(back.edits()),
        PlanRenewal.none());
  }

  private List<EntryEdit> plainest(List<EntryEdit> edits) {
    try {
      return GuestManifests.plainest(site, edits, NewerKeys.of(site));
    } catch (IOException unreadable) {
      throw new UncheckedIOException(
          "a manifest can't be read: " + unreadable.getMessage(), unreadable);
    }
  }

  private UpdateRequests updates(EarlierAnswers answers) {
    return new UpdateRequests(parts, declared, site, pipeline, answers);
  }

  /** An error in a manifest must not keep a cluster running in a power cut, or down after it. */
  private Proposal power(Request request, EarlierAnswers answers, Function<DesiredState, Plan> make)
      throws InterruptedException {
    DesiredState entries = NO_GUESTS;
    try {
      entries = declared.guests();
    } catch (PivmException unreadable) {
      site.remark(
          "The needs of guests are ignored, since the manifests can't be read: pivm validate");
    }
    Plan plan = make.apply(entries);
    return Proposal.of(
        request,
        pipeline.planDirectly(
            NO_GUESTS, new TreeSet<>(), (_, _) -> plan, answers.with(new TreeSet<>())));
  }

  private Proposal maintenance(Request.Maintenance request, EarlierAnswers answers)
      throws InterruptedException {
    MaintenanceForecast forecast = new MaintenanceRequests(parts, declared).forecast(request);
    return Proposal.of(request, directly(new TreeSet<>(), answers, (_, _) -> forecast.plan()))
        .remarking(forecast.sentences());
  }

  private PlanningResult revert(Request.RevertNetwork request, EarlierAnswers answers)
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
    } catch (NodeRollback.Refused none) {
      throw new PivmException(
          ExitCode.FAILED,
          List.of(
              "The network of " + request.node() + " can't be reverted: " + none.getMessage() + ".",
              "Nothing was changed."),
          none);
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw new PivmException(
          ExitCode.FAILED, List.of("Interrupted. Nothing was changed."), interrupted);
    }
  }
}
