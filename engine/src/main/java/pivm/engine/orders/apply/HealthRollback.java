package pivm.engine.orders.apply;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.manifests.Workspace;
import pivm.engine.memory.Duty;
import pivm.engine.memory.JournalRecord;
import pivm.engine.memory.Owed;
import pivm.engine.memory.RequestRecord;
import pivm.engine.memory.Run;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.DesiredState;
import pivm.engine.model.manifest.GuestHealth;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.plan.DestructiveAction;
import pivm.engine.model.plan.Step;
import pivm.engine.model.plan.UndoRemainder;
import pivm.engine.plan.PlanApprovals;
import pivm.engine.plan.RequestPlanner;
import pivm.engine.plan.pipeline.PipelineContext;
import pivm.engine.plan.result.PlanningResult;
import pivm.engine.plan.result.PreparedPlan;
import pivm.engine.procedures.power.ClusterPower;
import pivm.engine.rails.Answer;
import pivm.engine.rails.Hold;
import pivm.engine.rails.PendingChange;
import pivm.engine.rails.ProjectedCluster;
import pivm.engine.rails.Question;
import pivm.engine.rails.Rail;
import pivm.engine.rails.Verdict;
import pivm.engine.rails.review.ReviewedPlan;
import pivm.engine.rails.rule.DestructiveActions;
import pivm.engine.request.Request;
import pivm.engine.run.progress.RunResult;
import pivm.engine.run.workers.health.GuestHealthChecks;
import pivm.engine.run.workers.health.HealthDiagnosis;

/**
 * Restores the previous configuration of guests whose health check fails after a change. Each guest
 * is rolled back only once; it then stays on hold until its manifest entry changes.
 */
public final class HealthRollback {
  /** If a guest can't be checked for this long, the decision is left to the user. */
  private static final Duration LONGEST = Duration.ofDays(1);

  private static final Set<DestructiveAction.Kind> TAKING_BACK =
      Set.of(
          DestructiveAction.Kind.STOP,
          DestructiveAction.Kind.DETACH,
          DestructiveAction.Kind.AS_ROOT,
          DestructiveAction.Kind.REPLACE_ROOT,
          DestructiveAction.Kind.FIRST_BOOT);

  private final PipelineContext context;
  private final RequestPlanner planner;
  private final Workspace workspace;
  private final ClusterPower power;

  /** Runs the plan for a rollback. */
  @FunctionalInterface
  interface Runner {
    RunResult run(PreparedPlan back, JournalRecord.Requested line) throws InterruptedException;
  }

  HealthRollback(
      PipelineContext context, RequestPlanner planner, Workspace workspace, ClusterPower power) {
    this.context = context;
    this.planner = planner;
    this.workspace = workspace;
    this.power = power;
  }

  /**
   * Checks the guests in a plan before the run, and returns the checks for those that are healthy.
   */
  List<Duty.Check> before(PreparedPlan approved) throws InterruptedException {
    PlanningResult planned = approved.planned();
    DesiredState declared = planned.desired();
    boolean asked =
        approved.request() instanceof Request.Reconcile
            && declared.guests().stream().anyMatch(one -> one.health() != null);
    if (!asked) {
      return List.of();
    }
    List<Integer> changed =
        planned.reviewed().runnable().stream().filter(Step::onGuest).map(Step::vmid).toList();
    List<Duty.Check> watched = new ArrayList<>();
    patients(planned.inventory())
        .now(changed, declared, planned.inventory())
        .forEach((vmid, found) -> {
          DesiredGuest entry = declared.guest(vmid);
          GuestHealth health = entry == null ? null : entry.health();
          String subject = planned.request().subject(vmid);
          if (found.works() && entry != null && health != null) {
            watched.add(new Duty.Check(vmid, subject, Hold.entry(entry), health));
          } else {
            workspace.remark(
                subject
                    + (found.fails()
                        ? " is already failing its health check"
                        : " can't be checked before the change")
                    + ", so it won't be checked afterwards: "
                    + found.reason());
          }
        });
    return List.copyOf(watched);
  }

  /**
   * Returns a sentence for each guest that a run has changed, and whose check has neither passed
   * nor failed since.
   *
   * @param watched the result of {@link #before}
   */
  List<String> unverified(PreparedPlan approved, List<Duty.Check> watched) {
    PlanningResult planned = approved.planned();
    if (!(approved.request() instanceof Request.Reconcile)) {
      return List.of();
    }
    var answered = new TreeSet<>(watched.stream().map(Duty.Check::vmid).toList());
    if (!answered.isEmpty()) {
      context.requests().owed(Duty.Check.class).stream()
          .flatMap(one -> one.checks().stream())
          .forEach(one -> answered.remove(one.vmid()));
    }
    return planned.reviewed().runnable().stream()
        .filter(Step::onGuest)
        .map(Step::vmid)
        .distinct()
        .filter(vmid ->
            !answered.contains(vmid)
                && GuestHealthChecks.isDue(
                    planned.desired().guest(vmid), planned.inventory().guest(vmid)))
        .map(vmid -> "Not verified: the health check of " + planned.request().subject(vmid) + ".")
        .toList();
  }

  /** Runs the health checks of declared guests. */
  public SortedMap<Integer, HealthDiagnosis> now(DesiredState declared)
      throws InterruptedException {
    var vmids = new TreeSet<Integer>();
    declared.guests().stream()
        .filter(one -> one.health() != null)
        .forEach(one -> vmids.add(one.vmid()));
    if (vmids.isEmpty()) {
      return new TreeMap<>();
    }
    Inventory seen = context.observer().observe(vmids);
    return patients(seen).all(declared, seen);
  }

  private GuestHealthChecks patients(Inventory seen) {
    return GuestHealthChecks.allowedBy(
        seen.rights(),
        context.settings().fromGit(),
        context.proxmox(),
        context.observer(),
        context.shell(),
        context.time());
  }

  /**
   * After a run has ended or been interrupted, checks the guests that were recorded as healthy
   * before it.
   *
   * @param asRoot true if the runner still has the login of root, who has approved the run
   * @return the guests that have failed their check
   */
  List<Duty.Check> after(Runner runner, boolean asRoot) throws InterruptedException {
    List<Duty.Check> failed = new ArrayList<>();
    for (Owed owed : context.requests().owed(Duty.Check.class)) {
      if (!owed.checks().isEmpty()) {
        failed.addAll(after(owed, runner, asRoot));
      }
    }
    return failed;
  }

  private List<Duty.Check> after(Owed owed, Runner runner, boolean asRoot)
      throws InterruptedException {
    Run run = owed.run();
    JournalRecord.RunEnded end = run.ended();
    var health = new TreeMap<Integer, GuestHealth>();
    owed.checks().forEach(one -> health.put(one.vmid(), one.health()));
    Instant since = end == null ? context.time().now() : end.at();
    Inventory seen = context.observer().outline();
    SortedMap<Integer, HealthDiagnosis> found = patients(seen).after(health, since);
    // If the run was long ago, many other things may have changed since.
    boolean tooOld = owed.open().at().plus(LONGEST).isBefore(context.time().now());
    // Read this after the health checks, because a cluster shutdown may have started while they
    // ran.
    Set<Integer> shutDown = power.stopped();
    var unseen = new TreeSet<Integer>();
    var unhealthy = new ArrayList<Duty.Check>();
    for (Duty.Check guest : owed.checks()) {
      HealthDiagnosis now = found.get(guest.vmid());
      if (now == null || now.works()) {
        continue;
      }
      if (shutDown.contains(guest.vmid())) {
        workspace.remark(
            guest.subject()
                + " wasn't checked after its change, because the cluster was shut down. Once you have run pivm cluster start, check the guest with: pivm health");
      } else if (now.fails() && !tooOld) {
        unhealthy.add(guest);
        workspace.remark(
            guest.subject()
                + (owed.hasOnlyStopped(guest.vmid())
                    ? " was shut down for a change that wasn't made. It is being started again."
                    : " worked before the change, but no longer does: "
                        + now.reason()
                        + ". It is being reverted to its previous configuration."));
      } else {
        unseen.add(guest.vmid());
        workspace.remark(
            "PIVM can't tell whether "
                + guest.subject()
                + " works after the change"
                + (tooOld ? ". Check it yourself: " : ", and will be checked again: ")
                + now.reason());
      }
    }
    if (!unhealthy.isEmpty()) {
      back(owed, unhealthy, runner, asRoot).forEach(guest -> unseen.add(guest.vmid()));
    }
    context
        .requests()
        .end(
            owed.open(),
            duty -> duty instanceof Duty.Check check && (tooOld || !unseen.contains(check.vmid())));
    return unhealthy;
  }

  /**
   * Returns guests whose rollback was interrupted or is waiting for the maintenance window. These
   * rollbacks are continued later.
   */
  private List<Duty.Check> back(
      Owed owed, List<Duty.Check> unhealthy, Runner runner, boolean asRoot)
      throws InterruptedException {
    String run = owed.run().id();
    var vmids = new TreeSet<Integer>();
    unhealthy.forEach(guest -> vmids.add(guest.vmid()));
    var answers = new PlanApprovals(context, workspace);
    PreparedPlan back = planner.plan(new Request.Undo(run, vmids), answers);
    RequestRecord record = context.records().of(run);
    Inventory seen = back.planned().inventory();
    // An older value that waits for root must not keep the run's own changes in effect.
    Map<Integer, List<String>> kept =
        asRoot || back.planned().reviewed().personal().root().isEmpty()
            ? Map.of()
            : record.pendingForRoot(
                vmids.stream().flatMap(vmid -> Stream.ofNullable(seen.guest(vmid))).toList());
    if (!kept.isEmpty()) {
      back = planner.recovery().undo(new Request.Undo(run, vmids), answers, kept);
    }
    kept.forEach((vmid, keys) ->
        workspace.remark(
            "guest %d keeps its new %s, pending since before this change: only root may revert that. If it still doesn't work: pivm undo %s %d"
                .formatted(vmid, String.join(", ", keys), run, vmid)));
    PreparedPlan approved = approved(back, record, asRoot);
    for (UndoRemainder one : back.remains()) {
      workspace.remark(one.subject() + ": " + one.what());
    }
    int steps = approved.planned().reviewed().runnable().size();
    boolean complete = steps == approved.planned().reviewed().plan().steps().size();
    var open = new TreeSet<String>();
    for (Verdict verdict : approved.planned().reviewed().verdicts()) {
      if (verdict.isBlocked() && verdict.rail() == Rail.WINDOW && verdict.step() != null) {
        open.add(verdict.step());
      }
    }
    if (steps > 0) {
      RunResult result =
          runner.run(approved, new RequestRecorder(context, workspace, owed).beginRevert(approved));
      if (!result.interrupted()
          && !record.timedOut().containsAll(context.records().of(run).timedOut())) {
        workspace.remark("A VM has ignored its restart, so the revert goes on with a power-off.");
        return back(owed, unhealthy, runner, asRoot);
      }
      complete &= result.succeeded();
      if (result.interrupted()) {
        open.addAll(result.ids(one -> !one.done()));
      }
    }
    if (!complete) {
      workspace.remark(
          "Not everything was reverted. To go back: pivm undo "
              + run
              + vmids.stream().map(vmid -> " " + vmid).collect(Collectors.joining()));
    }
    List<Duty.Check> later =
        unhealthy.stream()
            .filter(guest ->
                approved
                    .planned()
                    .plan()
                    .hasStep(step -> step.vmid() == guest.vmid() && open.contains(step.id())))
            .toList();
    hold(
        unhealthy.stream()
            .filter(guest -> !later.contains(guest) && !owed.hasOnlyStopped(guest.vmid()))
            .toList(),
        run);
    return later;
  }

  /**
   * Approving a change also approves its revert, as its question says: the restart, and taking away
   * what the change has added. Anything else needs a person.
   */
  private PreparedPlan approved(PreparedPlan back, RequestRecord record, boolean asRoot) {
    Instant now = back.planned().request().now();
    List<String> unsafeStops =
        back.planned().plan().steps().stream()
            .filter(step ->
                step.operation() instanceof Operation.Stop
                    && !record.timedOut().contains(step.vmid()))
            .map(Step::id)
            .toList();
    List<Answer> approvals = new ArrayList<>(back.planned().request().approvals());
    back.planned().reviewed().openConfirmations().stream()
        .filter(question -> Collections.disjoint(question.steps(), unsafeStops))
        .filter(question -> question.restart() || onlyTakesBack(question, back.planned(), record))
        .map(question ->
            new Answer(question, Answer.When.NEXT_RUN, "whoever approved the change", now, true))
        .forEach(answer -> approvals.add(asRoot ? answer.inPerson() : answer));
    return planner.answered(back, List.of(), approvals);
  }

  private static boolean onlyTakesBack(
      Question question, PlanningResult planned, RequestRecord record) {
    ReviewedPlan reviewed = planned.reviewed();
    var before = new ProjectedCluster(planned.request().withPlan(reviewed.plan()));
    return !question.isAboutWholePlan()
        && reviewed.plan().steps().stream()
            .filter(step -> question.steps().contains(step.id()))
            .allMatch(step -> {
              List<DestructiveAction> actions = DestructiveActions.of(step, before);
              return (!actions.isEmpty() || reviewed.personal().root().contains(step.id()))
                  && actions.stream()
                      .map(DestructiveAction::kind)
                      .allMatch(kind ->
                          kind.interruptsBriefly()
                              || (TAKING_BACK.contains(kind)
                                  && !hasOthersRemoval(
                                      planned.inventory().guest(step.vmid()), record)));
            });
  }

  /** Somebody else's pending removal would take effect with the revert. */
  private static boolean hasOthersRemoval(@Nullable ObservedGuest guest, RequestRecord record) {
    return guest != null
        && Stream.ofNullable(guest.config())
            .flatMap(config -> PendingChange.of(config).stream())
            .anyMatch(one -> one.losing() != null && !record.isFromUndo(guest.vmid(), one));
  }

  private void hold(List<Duty.Check> unhealthy, String run) {
    String reason = "it didn't work after run " + Run.shortId(run);
    for (Duty.Check guest : unhealthy) {
      context
          .books()
          .hold(
              new Hold(
                  guest.vmid(), context.time().now(), Hold.Cause.UNHEALTHY, reason, guest.entry()));
      workspace.remark(
          guest.subject()
              + " is on hold until its entry changes. To take the edit back: pivm undo "
              + guest.vmid());
    }
  }
}
