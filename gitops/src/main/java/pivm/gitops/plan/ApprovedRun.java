package pivm.gitops.plan;

import org.jspecify.annotations.Nullable;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.engine.manager.ManagerCaller;
import pivm.engine.manager.PlanRecord;
import pivm.engine.manager.PlanRecords;
import pivm.engine.manager.PreparedPlan;
import pivm.engine.report.PrintableText;
import pivm.engine.workspace.Workspace;
import pivm.proxmox.TimeSource;

/**
 * Applies an approved plan when the assistant that made it is no longer connected. The plan still
 * runs on the assistant's behalf, so the same safety rails, limits and emergency stop apply.
 */
public record ApprovedRun(
    PlanRecords records, String version, TimeSource time, RunObserver observer) {
  /**
   * Runs the plan and waits for it to finish. If the plan can no longer run, it is marked as
   * expired and the reason is recorded.
   *
   * @return false if another process has started or ended the plan, or this one is being stopped
   * @throws PivmException if Proxmox can't be reached; the plan then stays open
   */
  public boolean run(Workspace workspace, PlanRecord kept) throws InterruptedException {
    if (!kept.approved()) {
      throw new IllegalArgumentException("plan " + kept.id() + " is not approved");
    }
    ManagerCaller caller = ScheduledPlans.caller(PlanDraft.caller(kept, version), kept);
    PlanDraft draft;
    try {
      draft = PlanDraft.of(workspace.at(kept.directory(), kept.options()), kept.resolved(), caller);
    } catch (PivmException impossible) {
      if (impossible.exit() == ExitCode.UNREACHABLE) {
        throw impossible;
      }
      return records.expire(kept.id(), PrintableText.line(impossible.lines().getFirst()));
    }
    boolean begun = false;
    try (var runs = new PlanRuns(time)) {
      String refusal = refusal(draft, kept);
      if (refusal != null) {
        return records.expire(kept.id(), PrintableText.line(refusal));
      }
      begun = !observer.stop().stopping() && runs.begin(draft, kept, records, caller, observer);
      return begun;
    } finally {
      if (!begun) {
        draft.close();
      }
    }
  }

  private @Nullable String refusal(PlanDraft draft, PlanRecord kept) {
    if (!LaterStart.adapts(kept.resolved()) && !draft.isStill(kept)) {
      return draft.whyChanged(kept);
    }
    PreparedPlan prepared = draft.proposal();
    String others =
        prepared == null || !LaterStart.adapts(kept.resolved())
            ? null
            : new ApprovedGuests(records.store()).exceeded(kept, prepared.planned());
    if (others != null) {
      return others;
    }
    String lost = UserRights.lost(kept, draft, draft.proxmox(), time.now());
    if (lost != null) {
      return lost;
    }
    ApprovalNeed need = ApprovalNeed.of(draft, kept, records, time.now());
    return need.needs() == PlanRecord.Needs.NOTHING ? null : need.why();
  }
}
