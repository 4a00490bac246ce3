package pivm.assistant;

import java.time.Duration;
import java.time.Instant;
import org.jspecify.annotations.Nullable;
import pivm.engine.PivmException;
import pivm.engine.manager.ManagerCaller;
import pivm.engine.manager.PlanRecord;
import pivm.engine.manager.PlanRecord.Needs;
import pivm.engine.manager.PlanRecord.State;
import pivm.engine.manager.PlanRecords;
import pivm.gitops.plan.ApprovalNeed;
import pivm.gitops.plan.LaterStart;
import pivm.gitops.plan.PlanDraft;
import pivm.gitops.plan.PlanRuns;
import pivm.gitops.plan.RunObserver;
import pivm.gitops.plan.UserRights;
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
  private static final Duration LOOK = Duration.ofSeconds(1);

  ToolAnswer apply(String id) throws InterruptedException {
    PlanRecord kept = records().findAssistantPlan(id);
    if (kept == null) {
      return PlanStatus.unknown(id);
    }
    if (kept.state() != State.OPEN) {
      return status.show(kept.id(), kept.state() != State.PROPOSED);
    }
    if (LaterStart.of(kept.resolved()) != null) {
      return status.show(kept.id(), false);
    }
    PlanDraft draft;
    try {
      draft =
          PlanDraft.of(
              context.workspace().at(kept.directory(), kept.options()), kept.resolved(), caller);
    } catch (PivmException changed) {
      String why = UntrustedText.sentence(String.join(" ", changed.lines()), context.seen());
      return status.stale(kept, why);
    }
    boolean begun = false;
    try {
      ToolAnswer refusal = refusal(draft, kept);
      if (refusal != null) {
        return refusal;
      }
      begun = runs.begin(draft, kept, records(), caller, RunObserver.none());
    } finally {
      if (!begun) {
        draft.close();
      }
    }
    await(kept.id());
    return status.show(kept.id(), false);
  }

  private void await(String id) throws InterruptedException {
    int told = -1;
    for (Integer done = runs.done(id);
        done != null && time.now().isBefore(end);
        done = runs.done(id)) {
      if (done != told) {
        told = done;
        callerRights.progress().done(done);
      }
      runs.await(id, LOOK);
    }
  }

  /** Returns why a plan can't be applied now; null if it can. */
  private @Nullable ToolAnswer refusal(PlanDraft draft, PlanRecord kept)
      throws InterruptedException {
    if (!draft.isStill(kept)) {
      return status.stale(kept, draft.whyChanged(kept));
    }
    ApprovalNeed verdict = verdict(draft, kept);
    boolean consents = kept.approved() || verdict.needs() == Needs.PERSON;
    if (consents && !status.isOwn(kept) && verdict.needs() != Needs.RIGHT) {
      return ToolAnswer.error(
              "Plan "
                  + kept.id()
                  + " needs: retry\n"
                  + "Nothing was done. Another client made this plan, and an approval is only valid"
                  + " for that client. Make your own plan.")
          .with(PlanData.of(kept, Needs.RETRY, ""));
    }
    return verdict.needs() == Needs.NOTHING
        ? null
        : new ToolAnswer(
            "Plan "
                + kept.id()
                + " needs: "
                + verdict.needs().word()
                + "\nNothing was done. "
                + UntrustedText.sentence(verdict.why(), context.seen())
                + "\n"
                + ToolPlanText.next(kept.id(), verdict.needs(), callerRights.link(kept.id())),
            verdict.needs() == Needs.RETRY,
            status.data(kept, verdict.needs()));
  }

  /**
   * Checks the current rights of the person who approved the plan, and of the user for whom the
   * assistant works.
   */
  private ApprovalNeed verdict(PlanDraft draft, PlanRecord kept) {
    String outside = status.outside(draft);
    if (!outside.isEmpty()) {
      return new ApprovalNeed(Needs.RIGHT, outside);
    }
    String lost =
        UserRights.lost(kept, draft, context.manager().connection().proxmox(), time.now());
    if (lost != null) {
      records().withdrawApproval(kept.id());
      return new ApprovalNeed(Needs.PERSON, lost + " Its approval has expired.");
    }
    return status.judged(draft, kept);
  }

  private PlanRecords records() {
    return new PlanRecords(context.store());
  }
}
