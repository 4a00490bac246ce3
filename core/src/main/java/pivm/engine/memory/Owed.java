package pivm.engine.memory;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.kinds.firewall.FirewallRequest;
import pivm.engine.kinds.guest.GuestActionPlanner;
import pivm.engine.kinds.guest.compare.GuestValues;
import pivm.engine.model.inventory.Address;
import pivm.engine.model.inventory.VolumeName;
import pivm.engine.model.operation.FirewallOperation;
import pivm.engine.model.operation.GuestFileOperation;
import pivm.engine.model.operation.HealthOperation;
import pivm.engine.model.operation.MaintenanceOperation;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.operation.PatchOperation;
import pivm.engine.model.operation.ReplicationRun;
import pivm.engine.model.operation.VolumeDeletion;
import pivm.engine.model.plan.FieldSelection;
import pivm.engine.model.plan.GuestRunChanges;
import pivm.engine.model.plan.ObjectKind;
import pivm.engine.model.plan.RequestedFields;
import pivm.engine.model.plan.StepId;
import pivm.engine.request.EndedUpdates;
import pivm.engine.request.Request;
import pivm.engine.request.RequestParts;

/**
 * What a request still owes: its duties, less what its latest run has done. Settle that run first.
 *
 * @param run without records if it never began, or ended on another node
 */
public record Owed(OpenRequest open, Run run) {
  /** Returns the guests that ran before, and that the request has yet to start again. */
  public SortedSet<Integer> starts() {
    Set<Integer> down = takenDown();
    Set<Integer> started = guests(OwedStart::hasStarted);
    return open.duties(Duty.Start.class).stream()
        .filter(
            one -> down.contains(one.vmid()) || (one.inherited() && !started.contains(one.vmid())))
        .map(Duty.Start::vmid)
        .collect(Collectors.toCollection(TreeSet::new));
  }

  private Set<Integer> takenDown() {
    return OwedStart.of(run).values().stream()
        .filter(one -> one.due() != OwedStart.Due.IF_SPARED)
        .map(OwedStart::vmid)
        .collect(Collectors.toSet());
  }

  /**
   * True if {@code pivm resume} takes the request up. One that has failed is only tried again until
   * the next run.
   *
   * @param latest the id of the latest run
   */
  public boolean isResumable(String latest) {
    return run.started() != null
        && !open.has(Duty.Restore.class)
        && (!starts().isEmpty()
            || open.has(Duty.CleanUp.class)
            || (open.has(Duty.Changes.class) && (run.wasCutOff() || run.id().equals(latest))));
  }

  /** Returns the request for the work that is left; null if there is none. */
  public @Nullable Request rest() {
    if (!open.has(Duty.Changes.class)) {
      return open.duties(Duty.CleanUp.class).stream()
          .map(Duty.CleanUp::request)
          .findFirst()
          .orElse(null);
    }
    SortedSet<Integer> guests = unfinishedGuests();
    return switch (open.request()) {
      case Request.UpdateAll _, Request.UpdateHosts _ -> open.request().continuing();
      case Request.UpdateContainers _ ->
          guests.isEmpty() ? null : new Request.UpdateContainers(guests, endedUpdates(guests));
      case Request.UpdateVms _ ->
          guests.isEmpty() ? null : new Request.UpdateVms(guests, endedUpdates(guests));
      case Request.RebootNode reboot ->
          new Request.RebootNode(
              reboot.node(),
              reboot.staying(),
              run.notDone().stream()
                  .noneMatch(
                      step -> step.is(MaintenanceOperation.Reboot.class) && !hasFailed(step)));
      case Request.DeleteVolumes delete -> {
        List<String> volumes =
            delete.volumes().stream()
                .filter(one -> !hasDeleted(run, VolumeName.parse(one)))
                .toList();
        yield volumes.isEmpty() ? null : new Request.DeleteVolumes(volumes, true);
      }
      case Request.Undo undo ->
          hasLostGuests() ? new Request.Undo(undo.run(), open.guests()) : undo;
      case Request.Reconcile apply when apply.fields() != null -> rest(apply, guests);
      case Request.Act act
          when act.action() instanceof GuestActionPlanner.Start(RequestedFields edits)
              && edits != null ->
          rest(act, edits, guests);
      case Request.ChangeOnce change -> guests.isEmpty() ? null : change;
      case Request other -> {
        Request part =
            open.guests().isEmpty() && !(other instanceof Request.Act)
                ? null
                : RequestParts.only(other, guests);
        yield part == null ? other : guests.isEmpty() ? null : part;
      }
    };
  }

  private EndedUpdates endedUpdates(SortedSet<Integer> unfinished) {
    var done = new TreeSet<>(run.planned().isEmpty() ? Set.<Integer>of() : unfinished);
    run.notDone().stream()
        .filter(step ->
            step.is(PatchOperation.Upgrade.class) || step.is(PatchOperation.UpgradeVm.class))
        .forEach(step -> done.remove(step.vmid()));
    EndedUpdates before =
        switch (open.request()) {
          case Request.UpdateContainers update -> update.ended();
          case Request.UpdateVms update -> update.ended();
          default -> null;
        };
    var failed = new TreeSet<>(guests(Owed::isEndedUpdate));
    if (before != null) {
      failed.addAll(before.failed());
    }
    return new EndedUpdates(done, failed);
  }

  /** A second attempt would run the entry's command again, after a snapshot of a broken guest. */
  private static boolean isEndedUpdate(Run.StepRecord step) {
    return step.operation() instanceof PatchOperation && step.mayHaveEffect() && !step.done();
  }

  /** Returns a sentence for each guest whose update went wrong, and so isn't repeated. */
  public List<String> failedUpdates() {
    return run.steps().stream()
        .filter(step -> isEndedUpdate(step) && open.guests().contains(step.vmid()))
        .map(step ->
            (step.hasFailed()
                    ? "The update of guest %d failed, and isn't repeated. To try again: pivm update %s %1$d"
                    : "The update of guest %d may still be running, and isn't repeated. To get its result later: pivm resume")
                .formatted(step.vmid(), ((PatchOperation) step.sent().operation()).kind().word()))
        .toList();
  }

  private @Nullable Request rest(Request.Reconcile apply, SortedSet<Integer> guests) {
    RequestedFields fields =
        apply.requested().withoutGuests().and(apply.requested().ofGuests(guests));
    // A run whose plan was blocked in part hasn't succeeded, even if it did all that it could.
    if (fields.isEmpty() || (!run.planned().isEmpty() && ownSteps().findAny().isEmpty())) {
      return null;
    }
    var stopped = new TreeMap<String, FieldSelection>();
    starts().stream()
        .filter(vmid -> guests.contains(vmid))
        .forEach(
            vmid -> stopped.put(vmid.toString(), FieldSelection.of(List.of(GuestValues.OWN_STOP))));
    return RequestParts.only(apply, fields.and(RequestedFields.of(ObjectKind.GUESTS, stopped)));
  }

  /** Lines aren't written twice: their owner may have deleted one that prevented the start. */
  private @Nullable Request rest(
      Request.Act start, RequestedFields edits, SortedSet<Integer> guests) {
    var off = new TreeSet<>(guests);
    off.removeAll(guests(OwedStart::hasStarted));
    var waiting = new TreeSet<>(off);
    waiting.removeAll(
        guests(step -> step.done() && step.operation() instanceof GuestFileOperation.SetRawLines));
    return off.isEmpty()
        ? null
        : new Request.Act(
            off,
            new GuestActionPlanner.Start(waiting.isEmpty() ? null : edits.ofGuests(waiting)),
            start.manner());
  }

  /** Returns the steps that are neither done, nor another request's by now. */
  Stream<StepId> ownSteps() {
    Set<Address> objects = open.objects();
    return run.notDone().stream().filter(step -> objects.contains(step.address()));
  }

  /** A guest that is done must not restart again, or lose what somebody has changed since. */
  private SortedSet<Integer> unfinishedGuests() {
    if (run.planned().isEmpty()) {
      return open.targets();
    }
    boolean action = open.request() instanceof Request.Act;
    Set<Integer> stopped =
        guests(step -> step.done() && step.wasSent() && OwedStart.mayStop(step.sent().operation()));
    open.duties(Duty.Start.class).stream()
        .filter(Duty.Start::inherited)
        .forEach(one -> stopped.add(one.vmid()));
    Set<Integer> off = starts();
    Set<Integer> ofOthers = guests(OwedStart::isLeftToOthers);
    Set<Integer> ended = guests(Owed::isEndedUpdate);
    return ownSteps()
        .filter(step -> step.vmid() != 0 && open.request().targets(step.vmid()))
        .filter(step -> !ended.contains(step.vmid()))
        // What only follows the work must not cause the work to be repeated.
        .filter(step ->
            !(step.is(Operation.Start.class) && stopped.contains(step.vmid()))
                && !isSkippedCheck(step))
        .filter(step -> !(step.is(Operation.Reboot.class) && off.contains(step.vmid())))
        .filter(step ->
            !(action
                && (ofOthers.contains(step.vmid())
                    || step.is(ReplicationRun.class)
                    || step.is(FirewallOperation.class))))
        .map(StepId::vmid)
        .collect(Collectors.toCollection(TreeSet::new));
  }

  private Set<Integer> guests(Predicate<Run.StepRecord> having) {
    return run.steps().stream()
        .filter(having)
        .map(Run.StepRecord::vmid)
        .collect(Collectors.toCollection(HashSet::new));
  }

  /** True if the run only concerns guests, and some of them are no longer its work. */
  private boolean hasLostGuests() {
    Set<Address> objects = open.objects();
    return objects.stream().allMatch(Address::isGuest)
        && run.planned().stream()
            .anyMatch(step -> step.vmid() != 0 && !objects.contains(step.address()));
  }

  /** Another volume may have got the name since. */
  private static boolean hasDeleted(Run run, VolumeName name) {
    return run.done().stream()
        .map(Run.StepRecord::sent)
        .anyMatch(sent ->
            sent.operation() instanceof VolumeDeletion deletion
                && deletion.volume().equals(name.id())
                && (name.node().isEmpty() || deletion.shared() || name.node().equals(sent.node())));
  }

  /** Returns the update of maintained sets that an action didn't get to; null if there is none. */
  public @Nullable Request sets() {
    Request request = open.request();
    SortedSet<Integer> targets = open.targets();
    // The rest of an undo has no steps for a guest that is back, so no sets would follow that.
    boolean follow =
        request instanceof Request.Act
            || request instanceof Request.ChangeOnce
            || (request instanceof Request.Undo
                && run.done().stream()
                    .anyMatch(step ->
                        step.vmid() != 0 && FirewallRequest.follows(step.sent().operation())));
    boolean left =
        run.planned().isEmpty()
            ? open.objects().size() > targets.size()
            : run.notDone().stream().anyMatch(step -> step.is(FirewallOperation.class));
    return follow && left && !targets.isEmpty() ? new Request.UpdateSets(targets) : null;
  }

  /** Returns a sentence for each last step of a guest that no resume repeats. */
  public List<String> omissions() {
    SortedSet<Integer> unfinished = unfinishedGuests();
    return ownSteps()
        .filter(step -> !unfinished.contains(step.vmid()))
        .filter(step -> isSkippedCheck(step) || step.is(ReplicationRun.class))
        .map(step ->
            "guest "
                + step.vmid()
                + (step.is(ReplicationRun.class)
                    ? " is rolled back, but its replica keeps the discarded data until the next replication."
                    : " is done, but the run ended before it checked that the guest works: pivm guest show "
                        + step.vmid()))
        .toList();
  }

  /**
   * A check that has failed still counts as work, so that no further guest is changed before it
   * passes.
   */
  private boolean isSkippedCheck(StepId step) {
    return step.is(HealthOperation.class) && !hasFailed(step);
  }

  private boolean hasFailed(StepId step) {
    return run.steps().stream().anyMatch(one -> one.step().equals(step.text()) && one.hasFailed());
  }

  /**
   * Returns the objects whose work an undo ends. A destroyed guest's entry has yet to follow it.
   */
  public Set<Address> undoneBy(Request.Undo undo) {
    Set<Integer> destroyed =
        guests(step -> step.done() && step.operation() instanceof Operation.Destroy);
    return open.objects().stream()
        .filter(one -> open.endsWithUndo() && !destroyed.contains(one.vmid()))
        .filter(one -> undo.guests().isEmpty() || undo.guests().contains(one.vmid()))
        .collect(Collectors.toSet());
  }

  /** True if the run has stopped a guest, but has neither changed it nor tried to start it. */
  public boolean hasOnlyStopped(int vmid) {
    RunChanges changes = RunChanges.of(run);
    GuestRunChanges guest = changes.guests().get(vmid);
    return guest != null
        && List.copyOf(guest.fields().values()).equals(List.of(RunChanges.LEFT_OFF))
        && guest.untold().isEmpty()
        && changes.works().stream().noneMatch(work -> work.vmid() == vmid)
        && !guests(step -> step.mayHaveEffect() && OwedStart.bringsUp(step.operation()))
            .contains(vmid);
  }

  /**
   * Returns the health checks that are left. Only the run's own machine has the old values for a
   * revert.
   */
  public List<Duty.Check> checks() {
    JournalRecord.RunStarted start = run.started();
    return start == null || start.summaries().isEmpty() ? List.of() : open.duties(Duty.Check.class);
  }
}
