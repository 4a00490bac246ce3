package pivm.engine.manager.order;

import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.kinds.firewall.FirewallRequest;
import pivm.engine.kinds.guest.GuestActionPlanner;
import pivm.engine.kinds.guest.compare.GuestValues;
import pivm.engine.manager.OpenUndo;
import pivm.engine.manager.PreparedPlan;
import pivm.engine.manager.pipeline.PlanningResult;
import pivm.engine.manager.request.RequestForm;
import pivm.engine.memory.JournalRecord;
import pivm.engine.memory.Run;
import pivm.engine.model.inventory.Address;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.VolumeName;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.operation.FirewallOperation;
import pivm.engine.model.operation.HealthOperation;
import pivm.engine.model.operation.MaintenanceOperation;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.operation.ReplicationRun;
import pivm.engine.model.operation.VolumeDeletion;
import pivm.engine.model.plan.Change;
import pivm.engine.model.plan.FieldChange;
import pivm.engine.model.plan.FieldSelection;
import pivm.engine.model.plan.ObjectKind;
import pivm.engine.model.plan.RequestedFields;
import pivm.engine.model.plan.RestartSteps;
import pivm.engine.model.plan.StepId;
import pivm.engine.model.plan.StepStatus;
import pivm.engine.rails.Answer;
import pivm.engine.request.Request;
import pivm.engine.run.history.History;
import pivm.engine.store.RecordCodec;
import pivm.engine.store.Store;
import pivm.engine.workspace.Workspace;
import pivm.proxmox.json.Json;

/**
 * Remembers what each run set out to do until it has succeeded, so that {@code pivm resume} can
 * finish that and nothing else. Restores have their own record.
 */
public record UnfinishedRuns(Store store) {

  private static final String DOCUMENT = "unfinished-runs";
  private static final int MOST = 5;
  private static final RecordCodec CODEC =
      RecordCodec.COMMON.with(
          new RecordCodec.Adapter<>(
              Request.class, RequestForm::write, form -> RequestForm.read(form.asObject())));

  /**
   * A run that has begun.
   *
   * @param request the request, limited to what the run's plan changes
   * @param objects what the run acts on; empty for an {@link EarlierRun}
   * @param options the options that name manifests
   * @param found null if an earlier release recorded the run
   * @param stopped the guests that an earlier run has left stopped
   */
  public record Begun(
      String plan,
      Instant at,
      Request request,
      List<Address> objects,
      Path directory,
      Map<String, String> options,
      @Nullable FoundValues found,
      @Nullable SortedSet<Integer> stopped) {

    /** Only work on guests can be finished in part. */
    private Begun without(Set<Address> others) {
      boolean whole =
          !(request instanceof Request.Act)
              && objects.stream().anyMatch(one -> !one.isGuest() && others.contains(one));
      List<Address> left = objects.stream().filter(one -> !whole && !others.contains(one)).toList();
      return new Begun(plan, at, request, left, directory, options, found, stopped);
    }

    /** Takes fields out of the run. Only an apply can do without some of an object's fields. */
    private Begun without(Change change, List<FieldChange> fields, FoundValues rest) {
      Address address = change.about().address();
      if (!(request instanceof Request.Reconcile all)) {
        return without(Set.of(address));
      }
      var keys = new HashSet<String>();
      fields.forEach(field -> keys.add(GuestValues.field(FieldSelection.key(field.path()))));
      Request less = all.only(all.requested().without(change.kind(), address.id(), keys));
      return new Begun(plan, at, less, objects, directory, options, rest, stopped);
    }

    /** Returns the guests that the request is about, without those whose sets merely follow. */
    public SortedSet<Integer> targets() {
      SortedSet<Integer> targets = guests();
      targets.removeIf(vmid -> !request.targets(vmid));
      return targets;
    }

    public SortedSet<Integer> guests() {
      return objects.stream()
          .filter(Address::isGuest)
          .map(Address::vmid)
          .collect(Collectors.toCollection(TreeSet::new));
    }
  }

  private List<Begun> all() {
    return read(store.read(DOCUMENT));
  }

  /** Skips the requests of later versions, which this one can't finish. */
  private static List<Begun> read(Json document) {
    List<Begun> runs = new ArrayList<>();
    for (Json.Obj form : document.objects()) {
      try {
        runs.add(CODEC.read(Begun.class, form));
      } catch (IllegalArgumentException unknown) {
        // The other runs can still be finished.

      }
    }
    return runs;
  }

  private void change(UnaryOperator<List<Begun>> change) {
    store.change(DOCUMENT, all -> CODEC.json(change.apply(read(all))));
  }

  /** Records a run. Earlier runs no longer have to finish their work on its objects. */
  public void begin(PreparedPlan approved, Workspace workspace, Instant now) {
    List<Address> objects =
        approved.planned().reviewed().runnable().stream()
            .map(step -> step.stepId().address())
            .distinct()
            .toList();
    Request rest = continuation(approved, objects);
    var options = new TreeMap<>(workspace.options());
    options.keySet().retainAll(Workspace.MANIFESTS);
    SortedSet<Integer> stopped = stillStopped(approved, now);
    Set<String> spared =
        all().stream()
            .filter(one -> leavesWork(approved.request(), one))
            .map(Begun::plan)
            .collect(Collectors.toSet());
    Set<Address> taken = new HashSet<>(objects);
    taken.removeIf(one -> one.isGuest() && !approved.request().targets(one.vmid()));
    change(before -> {
      var all = new ArrayList<>(before);
      all.replaceAll(one -> spared.contains(one.plan()) ? one : one.without(taken));
      all.removeIf(one -> one.objects().isEmpty());
      if (rest != null && !objects.isEmpty()) {
        all.add(
            new Begun(
                approved.planned().plan().id(),
                now,
                rest,
                objects,
                workspace.directory(),
                options,
                FoundValues.of(approved.planned()),
                stopped.isEmpty() ? null : stopped));
      }
      return all.subList(Math.max(0, all.size() - MOST), all.size());
    });
  }

  /** Returns the guests of a plan that an earlier run has stopped, and that still have to start. */
  private SortedSet<Integer> stillStopped(PreparedPlan approved, Instant now) {
    Request request = approved.request();
    PlanningResult planned = approved.planned();
    var stopped = new TreeSet<Integer>();
    all().stream()
        .filter(one -> one.at().plus(Answer.VALID).isAfter(now) && !leavesWork(request, one))
        .forEach(one -> stopped.addAll(leftStopped(one)));
    stopped.removeIf(vmid -> {
      ObservedGuest guest = planned.inventory().guest(vmid);
      DesiredGuest entry =
          request instanceof Request.Reconcile ? planned.desired().guest(vmid) : null;
      return guest == null
          || guest.running()
          || !request.targets(vmid)
          || (entry != null
              && entry.power() != DesiredGuest.Power.RUNNING
              && entry.power() != DesiredGuest.Power.UNMANAGED);
    });
    planned.reviewed().runnable().stream()
        .filter(step -> step.operation().destroysGuest())
        .forEach(step -> stopped.remove(step.vmid()));
    return stopped;
  }

  /** True if a request doesn't replace an earlier run's work on the same guests. */
  private boolean leavesWork(Request request, Begun earlier) {
    return request instanceof Request.Act(_, GuestActionPlanner.Start _, _)
        // A guest that runs gets new data, which a late rollback would discard.
        ? !leftStopped(earlier).isEmpty()
            && !(earlier.request() instanceof Request.Act(_, GuestActionPlanner.Rollback _, _))
        : onlySaves(request) && !onlySaves(earlier.request());
  }

  /** Takes guests out of all runs, so that no resume starts them. */
  public void keepStopped(Set<Integer> vmids) {
    Set<Address> taken =
        all().stream()
            .flatMap(one -> leftStopped(one).stream())
            .filter(vmids::contains)
            .map(Address::guest)
            .collect(Collectors.toSet());
    if (!taken.isEmpty()) {
      change(all ->
          all.stream()
              .map(one -> one.without(taken))
              .filter(one -> !one.objects().isEmpty())
              .toList());
    }
  }

  /**
   * Returns null for work that must not be repeated unasked, or that has its own way to continue.
   */
  private static @Nullable Request continuation(PreparedPlan approved, List<Address> objects) {
    return switch (approved.request()) {
      case Request.Reconcile all ->
          OrderRequests.limited(all, approved.planned().plan(), new HashSet<>(objects));
      case Request.UpdateAll update ->
          new Request.UpdateAll(true, update.staying(), update.allVms());
      case Request.UpdateHosts update ->
          new Request.UpdateHosts(update.nodes(), true, update.staying());
      case Request.RebootNode reboot ->
          new Request.RebootNode(reboot.node(), reboot.staying(), true);
      case Request.Restore _,
          Request.Rebuild _,
          Request.Recreate _,
          Request.Resume _,
          Request.UpdateSets _,
          Request.Rehearse _,
          Request.TryOut _,
          Request.RevertNetwork _,
          Request.ShutDownCluster _ ->
          null;
      default -> approved.request();
    };
  }

  /** True if a later run has taken over some or all of a run's work. */
  public boolean isOvertaken(Begun begun) {
    return !begun.objects().isEmpty() && !all().contains(begun);
  }

  /**
   * Takes the fields that somebody has changed since a run began out of that run, which then counts
   * as {@linkplain #isOvertaken overtaken}.
   *
   * @param planned the plan for the run's {@link #rest}
   * @return a sentence for each object that has such fields
   */
  public List<String> spareManualChanges(Begun begun, PlanningResult planned) {
    List<String> spared = new ArrayList<>();
    Begun less = begun;
    for (Change change : planned.plan().changes()) {
      FoundValues found = less.found();
      List<FieldChange> fields = found == null ? List.of() : found.changedSince(planned, change);
      if (found != null && !fields.isEmpty()) {
        less = less.without(change, fields, found.without(change, fields));
        spared.add(
            "%s was changed after the run began, so resume leaves out: %s."
                .formatted(
                    change.subject(),
                    fields.stream().map(FieldChange::text).collect(Collectors.joining(", "))));
      }
    }
    if (!spared.isEmpty()) {
      Begun rest = less;
      change(all ->
          all.stream()
              .map(one -> one.equals(begun) ? rest : one)
              .filter(one -> !one.objects().isEmpty())
              .toList());
    }
    return spared;
  }

  /** Forgets a run that has nothing left to do. */
  public void end(Begun begun) {
    if (begun.objects().isEmpty()) {
      EarlierRun.end(store, begun.at());
    } else {
      end(begun.plan());
    }
  }

  /**
   * Forgets a run that has succeeded, unless an earlier run has left some of its guests off.
   *
   * @return those guests
   */
  public List<Integer> succeeded(String plan) {
    List<Integer> stopped =
        all().stream()
            .filter(one -> one.plan().equals(plan) && one.stopped() != null)
            .flatMap(one -> leftStopped(one).stream())
            .toList();
    if (stopped.isEmpty()) {
      end(plan);
    }
    return stopped;
  }

  public void end(String plan) {
    if (all().stream().anyMatch(one -> one.plan().equals(plan))) {
      change(all -> all.stream().filter(one -> !one.plan().equals(plan)).toList());
    }
  }

  /**
   * Returns the run to finish: the newest one that was cut off or has taken over a stopped guest,
   * or the last run if it has failed.
   *
   * @param tried the plans of the runs to pass over
   * @return null if there is none
   */
  public @Nullable Begun latest(Instant now, Set<String> tried) {
    var history = new History(store);
    List<String> names = history.names(1);
    for (Begun begun : all().reversed()) {
      Run run = run(begun);

      if (begun.at().plus(Answer.VALID).isAfter(now)
          && run != null
          && !tried.contains(begun.plan())
          && (run.wasCutOff()
              || run.id().equals(names.getFirst())
              || (begun.stopped() != null && !leftStopped(begun).isEmpty()))) {
        return begun;
      }
    }
    return null;
  }

  private @Nullable Run run(Begun begun) {
    return new History(store).ofPlan(begun.plan(), begun.at());
  }

  /**
   * Returns what a run has left to do. Call this once the run is settled.
   *
   * @return null if nothing is left
   */
  public @Nullable Request rest(Begun begun) {
    Request request = begun.request();
    if (request instanceof Request.RebootNode reboot && isBeforeReboot(run(begun))) {
      return new Request.RebootNode(reboot.node(), reboot.staying(), false);
    }
    if (request instanceof Request.DeleteVolumes delete) {
      Run run = run(begun);
      List<String> volumes =
          delete.volumes().stream()
              .filter(one -> run == null || !hasDeleted(run, VolumeName.parse(one)))
              .toList();
      return volumes.isEmpty() ? null : new Request.DeleteVolumes(volumes, true);
    }
    if (begun.stopped() != null && hasDoneAll(begun) && !new OpenUndo(store).is(begun.plan())) {
      return null;
    }
    if (request instanceof Request.Undo undo && hasLostGuests(begun)) {
      return new Request.Undo(undo.run(), begun.guests());
    }
    SortedSet<Integer> left = unfinishedGuests(begun);
    if (request instanceof Request.Reconcile all
        && all.fields() != null
        && !begun.objects().isEmpty()) {
      if (hasDoneAll(begun)) {
        return null;
      }
      RequestedFields fields = all.fields().withoutGuests().and(all.fields().ofGuests(left));
      var stopped = new TreeMap<String, FieldSelection>();
      leftStopped(begun).stream()
          .filter(vmid -> left.contains(vmid))
          .forEach(vmid ->
              stopped.put(vmid.toString(), FieldSelection.of(List.of(GuestValues.OWN_STOP))));
      return fields.isEmpty()
          ? null
          : OrderRequests.only(all, fields.and(RequestedFields.of(ObjectKind.GUESTS, stopped)));
    }
    if (begun.objects().isEmpty()
        || (begun.guests().isEmpty() && !(request instanceof Request.Act))
        || (OrderRequests.only(request, begun.guests()) == null
            && !(request instanceof Request.ChangeOnce))) {
      return request;
    }
    return left.isEmpty()
        ? null
        : Objects.requireNonNullElse(OrderRequests.only(request, left), request);
  }

  /** True if a run only concerns guests, and some of them are no longer its work. */
  private boolean hasLostGuests(Begun begun) {
    Run run = run(begun);
    JournalRecord.RunStarted start = run == null ? null : run.started();
    return start != null
        && !begun.objects().isEmpty()
        && begun.objects().stream().allMatch(Address::isGuest)
        && start.steps().stream()
            .anyMatch(step -> step.vmid() != 0 && !begun.objects().contains(step.address()));
  }

  /** A run whose plan was blocked in part hasn't succeeded, even if it did all that it could. */
  private boolean hasDoneAll(Begun begun) {
    Run run = run(begun);
    JournalRecord.RunStarted start = run == null ? null : run.started();
    return run != null
        && start != null
        && !start.steps().isEmpty()
        && undone(run).noneMatch(step -> begun.objects().contains(step.address()));
  }

  /** Another volume may have got the name since. */
  private static boolean hasDeleted(Run run, VolumeName name) {
    return run.steps().stream()
        .filter(step -> step.ended(StepStatus.DONE.word()))
        .flatMap(step -> step.intents().stream())
        .anyMatch(sent ->
            sent.operation() instanceof VolumeDeletion deletion
                && deletion.volume().equals(name.id())
                && (name.node().isEmpty() || deletion.shared() || name.node().equals(sent.node())));
  }

  /** Returns the update of maintained sets that an action didn't get to; null if there is none. */
  public @Nullable Request setsLeft(Begun begun) {
    Run run = run(begun);
    JournalRecord.RunStarted start = run == null ? null : run.started();
    if (run == null
        || start == null
        || begun.targets().isEmpty()
        || !(begun.request() instanceof Request.Act
            || begun.request() instanceof Request.ChangeOnce
            || hasUndoneGuest(begun, run))) {
      return null;
    }
    // Another node's journal doesn't list the steps.
    boolean open =
        start.steps().isEmpty()
            ? begun.objects().size() > begun.targets().size()
            : undone(run).anyMatch(step -> step.is(FirewallOperation.class));
    return open ? new Request.UpdateSets(begun.targets()) : null;
  }

  /** The rest of an undo has no steps for a guest that is back, so no sets would follow that. */
  private static boolean hasUndoneGuest(Begun begun, Run run) {
    return begun.request() instanceof Request.Undo
        && run.steps().stream()
            .filter(step -> step.vmid() != 0 && step.ended(StepStatus.DONE.word()))
            .flatMap(step -> step.intents().stream())
            .anyMatch(sent -> FirewallRequest.follows(sent.operation()));
  }

  /** True if the journal shows that a run was to reboot its node, and hasn't done so. */
  private static boolean isBeforeReboot(@Nullable Run run) {
    return run != null
        && undone(run)
            .anyMatch(step -> step.is(MaintenanceOperation.Reboot.class) && !hasFailed(step, run));
  }

  /** Returns the guests that a run has stopped for its work, and has yet to start again. */
  public SortedSet<Integer> leftStopped(Begun begun) {
    SortedSet<Integer> stopped = stoppedBy(begun);
    Run own = stopped.isEmpty() ? null : run(begun);
    if (own != null) {
      for (Run run : new History(store).latestFirst()) {
        if (run.id().equals(own.id())) {
          break;
        }
        stopped.removeIf(vmid -> hasStarted(vmid, run));
      }
    }
    return stopped;
  }

  /** Variant that doesn't look at later runs. */
  private SortedSet<Integer> stoppedBy(Begun begun) {
    Run run = run(begun);
    boolean applies =
        begun.request() instanceof Request.Reconcile
            || begun.request() instanceof Request.Undo
            || begun.request() instanceof Request.ChangeOnce;
    if (run == null
        || !(applies
            || (begun.request() instanceof Request.Act act && act.action().power() == null))) {
      return new TreeSet<>();
    }
    var stopped =
        undone(run)
            .filter(
                step -> step.is(Operation.Start.class) && begun.objects().contains(step.address()))
            .map(StepId::vmid)
            .filter(run.leftStopped()::contains)
            .filter(vmid -> applies ? !isRestarted(vmid, run) : !staysStopped(vmid, run))
            .collect(Collectors.toCollection(TreeSet::new));
    if (begun.stopped() != null) {
      begun.stopped().stream()
          .filter(vmid -> begun.guests().contains(vmid) && !hasStarted(vmid, run))
          .forEach(stopped::add);
    }
    return stopped;
  }

  private static boolean hasStarted(int vmid, Run run) {
    return run.steps().stream()
        .filter(step -> step.vmid() == vmid && step.ended(StepStatus.DONE.word()))
        .flatMap(step -> step.intents().stream())
        .anyMatch(sent -> sent.operation().startsGuest());
  }

  /** Whether a plain restart is finished is decided when its run is checked. */
  private static boolean isRestarted(int vmid, Run run) {
    return run.steps().stream()
        .filter(step -> step.vmid() == vmid && !step.intents().isEmpty())
        .anyMatch(step -> RestartSteps.begins(step.step(), step.intents().getLast().operation()));
  }

  /** True if the check of an interrupted restart has found that somebody has taken over. */
  private static boolean staysStopped(int vmid, Run run) {
    return isRestarted(vmid, run)
        && run.steps().stream()
            .filter(
                step -> step.step().equals(RestartSteps.start(vmid)) && step.intents().isEmpty())
            .flatMap(step -> step.settled().stream())
            .anyMatch(one -> one.decision().equals("unclear"));
  }

  private static boolean hasFailed(StepId step, Run run) {
    return run.steps().stream()
        .anyMatch(one -> one.step().equals(step.text()) && one.ended(StepStatus.FAILED.word()));
  }

  private static Stream<StepId> undone(Run run) {
    JournalRecord.RunStarted start = run.started();
    Set<String> done =
        run.steps().stream()
            .filter(step -> step.ended(StepStatus.DONE.word()))
            .map(Run.StepRecord::step)
            .collect(Collectors.toSet());

    return start == null
        ? Stream.empty()
        : start.steps().stream().filter(step -> !done.contains(step.text()));
  }

  /** A guest that is done must not restart again, or lose what somebody has changed since. */
  private SortedSet<Integer> unfinishedGuests(Begun begun) {
    Run run = run(begun);
    JournalRecord.RunStarted start = run == null ? null : run.started();
    if (run == null || start == null || start.steps().isEmpty()) {
      // The run was on another node, whose journal says which guests are done.
      return begun.targets();
    }
    SortedSet<Integer> stopped = stoppedBy(begun);
    return undone(run)
        .filter(step -> !(begun.request() instanceof Request.Act && staysStopped(step.vmid(), run)))
        // What only follows an action must not cause the action to be repeated.
        .filter(step -> !(step.is(Operation.Start.class) && stopped.contains(step.vmid())))
        .filter(step -> !(begun.request() instanceof Request.Act && step.is(ReplicationRun.class)))
        .filter(step -> step.vmid() != 0 && begun.objects().contains(step.address()))
        .filter(step -> begun.request().targets(step.vmid()) && !isSkippedCheck(step, run))
        .filter(
            step -> !(begun.request() instanceof Request.Act && step.is(FirewallOperation.class)))
        .map(StepId::vmid)
        .collect(Collectors.toCollection(TreeSet::new));
  }

  /**
   * A check that has failed still counts as work, so that no further guest is changed before it
   * passes.
   */
  private static boolean isSkippedCheck(StepId step, Run run) {
    return step.is(HealthOperation.class) && !hasFailed(step, run);
  }

  /** Returns the guests that a run has rolled back, but didn't get to replicate. */
  public List<Integer> unreplicated(Begun begun) {
    Run run = run(begun);
    SortedSet<Integer> left = unfinishedGuests(begun);
    return run == null
        ? List.of()
        : undone(run)
            .filter(
                step -> step.is(ReplicationRun.class) && begun.objects().contains(step.address()))
            .map(StepId::vmid)
            .filter(vmid -> !left.contains(vmid))
            .toList();
  }

  /** Returns the guests that a run has changed, but didn't get to check. */
  public List<Integer> unchecked(Begun begun) {
    Run run = run(begun);
    SortedSet<Integer> left = unfinishedGuests(begun);
    return run == null
        ? List.of()
        : undone(run)
            .filter(step ->
                isSkippedCheck(step, run)
                    && begun.objects().contains(step.address())
                    && !left.contains(step.vmid()))
            .map(StepId::vmid)
            .toList();
  }

  /** A backup or snapshot doesn't replace any other work on its guest. */
  private static boolean onlySaves(Request request) {
    return request instanceof Request.BackUp
        || request instanceof Request.Act(_, GuestActionPlanner.Snapshot _, _);
  }
}
