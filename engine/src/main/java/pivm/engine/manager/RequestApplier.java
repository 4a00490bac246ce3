package pivm.engine.manager;

import java.util.List;
import java.util.Objects;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.manager.approval.AnswerStore;
import pivm.engine.manager.pipeline.PipelineContext;
import pivm.engine.manager.pipeline.PlanApplier;
import pivm.engine.manager.pipeline.PlanningResult;
import pivm.engine.run.history.DriftLog;
import pivm.engine.run.progress.RunResult;
import pivm.engine.workspace.Workspace;

/**
 * Applies a request: completes an interrupted run, plans, asks the user, runs the plan, and plans
 * again to verify the result.
 */
record RequestApplier(
    Workspace site,
    DeclaredResources declared,
    ClusterParts parts,
    RequestPlanner planner,
    Planning planning,
    AnswerStore answerStore) {

  /** Plans a request, using the answers that are valid at the time of planning. */
  interface Planning {
    Proposal plan(Request request, Supplier<PlanApprovals> answers) throws InterruptedException;
  }

  ApplyOutcome apply(Request request, List<String> ids, ApplyClient face)
      throws InterruptedException {
    if (request.urgent()) {
      return urgently(request, face);
    }
    var answers = new PlanApprovals(parts.around(), site, answerStore, ids, face.backsUpFirst());
    try (FollowedRun run = begin(request, face)) {
      settled(run);
      Proposal proposal = planning.plan(request, () -> answers);
      if (answers.withdrawUnauthorized(proposal.planned())) {
        proposal = planning.plan(request, () -> answers);
      }
      answers.keep(proposal);
      if (!(face.decide(proposal) instanceof PlanDecision.Run decision)) {
        return new ApplyOutcome(proposal, null, null);
      }
      Proposal agreed = answered(proposal, decision, answers);
      var edits = new ManifestEdits(site, parts.around().store());
      if (agreed.planned().plan().steps().isEmpty()) {
        if (request.lasts()) {
          run.application().remember(agreed.planned(), agreed.planned());
        }
        edits.follow(agreed, null);
        looked(request, proposal.planned());
        switchedBack(proposal, agreed).after(request, null);
        return new ApplyOutcome(agreed, null, null);
      }
      if (request instanceof Request.Undo) {
        new OpenUndo(parts.around().store()).begin(agreed.planned().plan().id());
      }
      rollback().before(agreed);
      RunResult result = run.run(agreed, answers);
      edits.follow(agreed, result);
      switchedBack(proposal, agreed).after(request, result);
      rollback().after(back -> run.run(back, unanswered()));
      @Nullable PlanningResult left = left(run.application(), agreed, answers);
      if (left != null) {
        looked(request, left);
      }
      return new ApplyOutcome(agreed, result, left);
    }
  }

  /**
   * Doesn't complete interrupted runs or check their guests' health, since both can take a long
   * time. The next run does both.
   */
  private ApplyOutcome urgently(Request request, ApplyClient face) throws InterruptedException {
    var answers = new PlanApprovals(parts.around(request), site);
    try (FollowedRun run = begin(request, face)) {
      Proposal proposal = planning.plan(request, () -> answers);
      boolean runs = face.decide(proposal) instanceof PlanDecision.Run;
      return new ApplyOutcome(proposal, runs ? run.run(proposal, answers) : null, null);
    }
  }

  /**
   * Records that the guests have just been verified, so that any difference found later must come
   * from a later change.
   */
  private void looked(Request request, PlanningResult verified) {
    if (!(request instanceof Request.Reconcile reconcile)
        || !reconcile.resources().contains(ResourceKinds.GUESTS)) {
      return;
    }
    var declared = new TreeSet<Integer>();
    verified.desired().guests().forEach(guest -> declared.add(guest.vmid()));
    // Only the requested guests were compared.
    if (!reconcile.guests().isEmpty()) {
      declared.retainAll(reconcile.guests());
    }
    declared.removeIf(vmid ->
        verified.plan().changes().stream().anyMatch(one -> Objects.equals(one.vmid(), vmid))
            || verified.plan().obstacles().stream()
                .anyMatch(one -> Objects.equals(one.vmid(), vmid)));
    if (verified.plan().coverage().complete()) {
      new DriftLog(parts.around().store()).looked(declared, parts.around().time().now());
    }
  }

  private SwitchedBack switchedBack(Proposal shown, Proposal agreed) {
    SortedSet<Integer> leftOut = Proposal.guests(shown.planned());
    leftOut.removeAll(Proposal.guests(agreed.planned()));
    return new SwitchedBack(answerStore, agreed.planned(), leftOut);
  }

  /**
   * Completes an interrupted run, and rolls back the guests that stopped working because of that
   * run.
   */
  void settle(ApplyClient face) throws InterruptedException {
    try (FollowedRun run = begin(Request.Reconcile.of(ResourceKinds.GUESTS), face)) {
      settled(run);
    }
  }

  private void settled(FollowedRun run) throws InterruptedException {
    run.face().settled(run.settle());
    rollback().after(back -> run.run(back, unanswered()));
  }

  /** Applies the user's decision to the plan. */
  private Proposal answered(Proposal proposal, PlanDecision.Run decision, PlanApprovals answers) {
    if (!decision.forWindow().isEmpty()) {
      answers.approve(decision.forWindow(), decision.answers(), proposal.planned().request().now());
    }
    Proposal chosen = proposal.without(decision.leftOut());
    return decision.given().isEmpty() && decision.forWindow().isEmpty()
        ? chosen
        : planner.answered(chosen, decision.given(), answers.approvals());
  }

  /**
   * Plans again to find out what remains to be done, and records the current state of the manifest
   * entries.
   */
  private @Nullable PlanningResult left(
      PlanApplier application, Proposal applied, PlanApprovals answers)
      throws InterruptedException {
    if (!applied.request().lasts()) {
      return null;
    }
    PlanningResult now = planning.plan(applied.request(), () -> answers).planned();
    application.remember(applied.planned(), now);
    return now;
  }

  private FollowedRun begin(Request request, ApplyClient face) {
    PipelineContext around = parts.around(request);
    return FollowedRun.begin(
        around.withLimits(parts.limits(request, declared)), face, GitSource.commitOf(site));
  }

  private PlanApprovals unanswered() {
    return new PlanApprovals(parts.around(), site);
  }

  HealthRollback rollback() {
    return new HealthRollback(parts.around(), planner, site, parts.power());
  }
}
