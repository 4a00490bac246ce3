package pivm.engine.manager.order;

import org.jspecify.annotations.Nullable;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.engine.manager.ManagerCaller;
import pivm.engine.manager.PlanRecord;
import pivm.engine.manager.PlanRecords;
import pivm.engine.manager.PreparedPlan;
import pivm.engine.manager.assistant.ApprovalNeed;
import pivm.engine.manager.assistant.UserRights;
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
  public boolean run(Workspace workspace, PlanRecord planRecord) throws InterruptedException {
    if (!planRecord.approved()) {
      throw new IllegalArgumentException("plan " + planRecord.id() + " is not approved");
    }
    ManagerCaller caller = ScheduledPlans.caller(PlanDraft.caller(planRecord, version), planRecord);
    PlanDraft draft;
    try {
      draft =
          PlanDraft.of(
              workspace.at(planRecord.directory(), planRecord.options()),
              planRecord.resolved(),
              caller);
    } catch (PivmException impossible) {
      if (impossible.exit() == ExitCode.UNREACHABLE) {
        throw impossible;
      }
      return records.expire(planRecord.id(), PrintableText.line(impossible.lines().getFirst()));
    }
    boolean begun = false;
    try (var runs = new PlanRuns(time)) {
      String refusal = refusal(draft, planRecord);
      if (refusal != null) {
        return records.expire(planRecord.id(), PrintableText.line(refusal));
      }
      begun =
          !observer.stop().stopping() && runs.begin(draft, planRecord, records, caller, observer);
      return begun;
    } finally {
      if (!begun) {
        draft.close();
      }
    }
  }

  private @Nullable String refusal(PlanDraft draft, PlanRecord planRecord) {
    if (!LaterStart.adapts(planRecord.resolved()) && !draft.isStill(planRecord)) {
      return draft.whyChanged(planRecord);
    }
    PreparedPlan prepared = draft.prepared();
    String others =
        prepared == null || !LaterStart.adapts(planRecord.resolved())
            ? null
            : new ApprovedGuests(records.store()).exceeded(planRecord, prepared.planned());
    if (others != null) {
      return others;
    }
    String lost = UserRights.lost(planRecord, draft, draft.proxmox(), time.now());
    if (lost != null) {
      return lost;
    }
    ApprovalNeed need = ApprovalNeed.of(draft, planRecord, records, time.now());
    return need.needs() == PlanRecord.Needs.NOTHING ? null : need.why();
  }
}
