package pivm.assistant;

import java.time.Duration;
import java.time.Instant;
import org.jspecify.annotations.Nullable;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.engine.answers.records.PlanQueries;
import pivm.engine.orders.PlanDraft;
import pivm.engine.orders.PlanRuns;
import pivm.engine.orders.assistant.ApprovalNeed;
import pivm.engine.orders.records.StoredPlans;
import pivm.engine.plan.ManagerCaller;
import pivm.engine.plan.stored.PlanRecord;
import pivm.engine.plan.stored.PlanRecord.Needs;
import pivm.engine.plan.stored.PlanRecord.State;
import pivm.proxmox.TimeSource;

/** Implements {@code apply_plan}, the only tool that changes a cluster. */
record PlanExecution(
    ToolContext context,
    ManagerCaller caller,
    PlanRuns runs,
    TimeSource time,
    CallerRights callerRights,
    PlanStatus status,
    Instant end) {
  private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);

  ToolAnswer apply(String id) throws InterruptedException {
    PlanRecord storedPlan = context.plan(id);
    if (storedPlan == null) {
      return PlanStatus.unknown(id);
    }
    if (storedPlan.state() != State.OPEN) {
      return status.show(storedPlan.id(), storedPlan.state() != State.PROPOSED);
    }
    if (storedPlan.order().start() != null) {
      return status.show(storedPlan.id(), false);
    }
    if (runs.status(storedPlan.id()) == null) {
      try (PlanDraft draft = context.manager().ask(PlanDraft.of(storedPlan))) {

        ToolAnswer refusal = refusal(draft, storedPlan);
        if (refusal != null) {
          return refusal;
        }
      } catch (PivmException changed) {
        if (changed.exit() == ExitCode.UNREACHABLE) {
          throw changed;
        }
        String why = UntrustedText.sentence(String.join(" ", changed.lines()), context.seen());
        return status.stale(storedPlan, why);
      }
      runs.begin(context.workspace(), storedPlan, caller);
    }
    await(storedPlan.id());
    return status.show(storedPlan.id(), false);
  }

  private void await(String id) throws InterruptedException {
    int lastReported = -1;
    for (PlanRuns.Status now = runs.status(id);
        now != null && time.now().isBefore(end);
        now = runs.status(id)) {
      if (now.done() != lastReported) {
        lastReported = now.done();
        callerRights.progress().done(lastReported);
      }
      runs.await(id, POLL_INTERVAL);
    }
  }

  private ToolAnswer awaitApprover(PlanRecord plan) throws InterruptedException {
    for (PlanRecord now = plan;
        now.approved()
            && (now.state() == State.OPEN || now.state() == State.RUNNING)
            && time.now().isBefore(end);
        now = context.manager().ask(PlanQueries.current(plan))) {
      time.sleep(POLL_INTERVAL);
    }
    return status.show(plan.id(), false);
  }

  /** Returns why a plan can't be applied now; null if it can. */
  private @Nullable ToolAnswer refusal(PlanDraft draft, PlanRecord storedPlan)
      throws InterruptedException {
    String changed = draft.whyChanged(storedPlan);
    if (changed != null) {
      return status.stale(storedPlan, changed);
    }
    ApprovalNeed verdict =
        context
            .manager()
            .carryOut(StoredPlans.assessForRun(draft, storedPlan, callerRights.user(), time.now()));
    boolean involvesApproval = storedPlan.approved() || verdict.needs() == Needs.PERSON;
    if (involvesApproval && !status.isOwn(storedPlan) && verdict.needs() != Needs.RIGHT) {
      return ToolAnswer.error(
              "Plan "
                  + storedPlan.id()
                  + " needs: retry\n"
                  + "Nothing was done. Another client made this plan, and an approval is only valid"
                  + " for that client. Make your own plan.")
          .with(PlanData.of(storedPlan, Needs.RETRY, ""));
    }
    if (verdict.isWithApprover()) {
      return awaitApprover(storedPlan);
    }
    return verdict.needs() == Needs.NOTHING
        ? null
        : new ToolAnswer(
            "Plan "
                + storedPlan.id()
                + " needs: "
                + verdict.needs().word()
                + "\nNothing was done. "
                + UntrustedText.sentence(verdict.why(), context.seen())
                + "\n"
                + ToolPlanText.next(
                    storedPlan.id(),
                    verdict,
                    storedPlan.orders().size(),
                    callerRights.link(storedPlan)),
            verdict.needs() == Needs.RETRY,
            status.data(storedPlan, verdict.needs()));
  }
}
