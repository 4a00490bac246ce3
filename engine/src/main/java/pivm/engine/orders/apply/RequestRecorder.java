package pivm.engine.orders.apply;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.connect.DeclaredResources;
import pivm.engine.kinds.guest.compare.GuestValues;
import pivm.engine.manifests.Workspace;
import pivm.engine.memory.Duty;
import pivm.engine.memory.JournalRecord;
import pivm.engine.memory.NewRun;
import pivm.engine.memory.OpenRequest;
import pivm.engine.memory.Owed;
import pivm.engine.memory.RequestRecord;
import pivm.engine.memory.RestoreProgress;
import pivm.engine.memory.RunChanges;
import pivm.engine.model.inventory.Address;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.plan.edit.PlannedFields;
import pivm.engine.plan.pipeline.PipelineContext;
import pivm.engine.plan.pipeline.RunIdentities;
import pivm.engine.plan.result.PlanningResult;
import pivm.engine.plan.result.PreparedPlan;
import pivm.engine.request.Request;
import pivm.engine.run.progress.RunResult;

/**
 * Keeps the record of a request up to date, from just before its run until it owes nothing.
 *
 * @param resumed the request that the runs continue; null if they are new ones
 */
public record RequestRecorder(
    PipelineContext context, Workspace workspace, @Nullable Owed resumed) {
  /** A run's duties, and the line for its journal. */
  record Begun(OpenRequest open, JournalRecord.Requested line) {}

  /**
   * Ends the owed starts of the guests that a request wants off, even if it has nothing to do for
   * that.
   */
  void keepStopped(PreparedPlan approved) {
    if (approved.request() instanceof Request.Act act
        && act.action().power() == DesiredGuest.Power.STOPPED) {
      context.requests().keepStopped(act.vmids());
    } else if (approved.request() instanceof Request.Reconcile apply && resumed == null) {
      context
          .requests()
          .keepStopped(
              approved.planned().desired().guests().stream()
                  .filter(entry ->
                      entry.power() == DesiredGuest.Power.STOPPED
                          && apply.requested().ofGuest(entry.vmid()).has(GuestValues.POWER))
                  .map(DesiredGuest::vmid)
                  .filter(vmid -> apply.guests().isEmpty() || apply.guests().contains(vmid))
                  .collect(Collectors.toSet()));
    }
  }

  /** Records a plan that is about to run. */
  Begun begin(PreparedPlan approved, DeclaredResources declared, List<Duty.Check> checks) {
    PlanningResult planned = approved.planned();
    Begun begun =
        begin(
            approved,
            open ->
                open.with(checks)
                    .with(
                        RestoreProgress.duties(
                            approved.request(),
                            planned.plan(),
                            planned.inventory(),
                            context.requests()::restoreLeft,
                            open.at())));
    return begun.line().first() != null
        ? begun
        : new Begun(
            begun.open(),
            begun
                .line()
                .withManifests(new PlannedFields(declared).recordRequest(workspace, approved)));
  }

  /**
   * Records the revert after a failed health check. That check finishes it, and it leaves the
   * manifests alone.
   */
  JournalRecord.Requested beginRevert(PreparedPlan approved) {
    return begin(approved, open -> open.without(duty -> !(duty instanceof Duty.Start))).line();
  }

  /** Returns the journal's line for a run that no resume takes up. */
  JournalRecord.Requested withoutDuties(PreparedPlan approved) {
    return newRun(approved, List.of()).requested(null, context.time().now());
  }

  private static NewRun newRun(PreparedPlan approved, List<Owed> earlier) {
    PlanningResult planned = approved.planned();
    return new NewRun(
        approved.request(),
        planned.plan(),
        planned.reviewed().runnable(),
        planned.inventory(),
        planned.desired(),
        earlier);
  }

  private Begun begin(PreparedPlan approved, UnaryOperator<OpenRequest> duties) {
    NewRun run = newRun(approved, context.requests().owed(Duty.class));
    var options = new TreeMap<>(workspace.options());
    options.keySet().retainAll(Workspace.MANIFESTS);
    OpenRequest open =
        duties.apply(
            run.open(
                new OpenRequest.Folder(workspace.directory().toString(), options),
                context.time().now()));
    context.requests().add(open, other -> run.leftOf(other).replacedBy(open));
    String first =
        resumed != null
            ? resumed.run().first()
            : approved.request() instanceof Request.Undo undo
                ? context.records().attemptAt(undo)
                : run.repeated(open.at());
    return new Begun(open, run.requested(first, open.at()));
  }

  /** Ends the work of a request whose run has succeeded, once its entries agree with that. */
  void succeeded(OpenRequest open) {
    context
        .requests()
        .end(
            open,
            duty ->
                duty instanceof Duty.Changes
                    || (duty instanceof Duty.Start(_, boolean inherited) && !inherited));
  }

  /** Ends a restore, unless its run has left something to do. */
  void ended(OpenRequest open, PlanningResult planned, RunResult result) {
    open.restored()
        .forEach(vmid ->
            context
                .requests()
                .endRestore(
                    vmid,
                    restore ->
                        result.succeeded()
                            || !restore.isLeftToResume(planned.inventory(), planned.desired())));
  }

  /** Returns those of a request's guests that ran before, and are off. */
  SortedSet<Integer> leftOff(Begun begun) {
    SortedSet<Integer> off =
        context.requests().check(context.observer(), new RunIdentities(context)::isAnother);
    off.retainAll(
        Stream.concat(
                begun.open.duties(Duty.Start.class).stream().map(Duty.Start::vmid),
                begun.line.offSince().keySet().stream().map(Integer::valueOf))
            .toList());
    return off;
  }

  /**
   * Closes an undo whose manifests are written, and gives up the rest of the request that it has
   * undone.
   *
   * @return the guests that the undone request no longer has to hold
   */
  Set<Integer> undone(Request.Undo undo, PlanningResult planned) {
    Set<Integer> guests = new HashSet<>();
    if (!planned.plan().obstacles().isEmpty()) {
      return guests;
    }
    RequestRecord record = context.records().of(undo.run());
    record
        .undoing()
        .forEach(one -> context.requests().end(one.open(), Duty.Entries.class::isInstance));
    for (Owed owed : record.open()) {
      for (int vmid : owed.open().restored()) {
        boolean removed = planned.plan().destroysGuest(vmid);
        context
            .requests()
            .endRestore(
                vmid,
                restore ->
                    removed
                        || (restore.isHarmless()
                            && (undo.guests().isEmpty() || undo.guests().contains(vmid))));
      }
      Set<Address> objects = owed.undoneBy(undo);
      objects.stream().filter(Address::isGuest).forEach(one -> guests.add(one.vmid()));
      context.requests().change(one -> one.isSame(owed.open()) ? one.without(objects) : one);
    }
    record.runs().stream()
        .flatMap(run -> RunChanges.of(run).guests().values().stream())
        .filter(one ->
            !one.destroyed() && (undo.guests().isEmpty() || undo.guests().contains(one.vmid())))
        .forEach(one -> guests.add(one.vmid()));
    return guests;
  }
}
