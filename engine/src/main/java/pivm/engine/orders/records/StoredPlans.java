package pivm.engine.orders.records;

import java.time.Instant;
import pivm.engine.orders.Instruction;
import pivm.engine.orders.PlanDraft;
import pivm.engine.orders.RecordChange;
import pivm.engine.orders.assistant.ApprovalNeed;
import pivm.engine.orders.assistant.UserRights;
import pivm.engine.plan.stored.PlanRecord;
import pivm.engine.plan.stored.PlanRecords;

/**
 * Instructions for stored plans. {@link PlanDraft} approves one, and {@link DeclinePlan} declines
 * it.
 */
public final class StoredPlans {
  private StoredPlans() {}

  /** Stores a plan. If the same plan is still open, the answer is that one, with its approval. */
  public static RecordChange<PlanRecord> keep(PlanRecord plan) {
    return (store, _) -> new PlanRecords(store).keep(plan);
  }

  /** Ends a plan and its approval. The answer is false if it is no longer open. */
  public static RecordChange<Boolean> end(PlanRecord plan, String why) {
    return (store, _) -> new PlanRecords(store).expire(plan, why);
  }

  /** Records what a plan needs now, so that it is listed if that is a person. */
  public static RecordChange<ApprovalNeed> assess(PlanDraft draft, PlanRecord plan) {
    return (store, _) -> {
      var records = new PlanRecords(store);
      ApprovalNeed need = need(records, draft, plan);
      records.recordNeeds(plan, need.needs());
      return need;
    };
  }

  /**
   * Says what a plan needs before a run, by the current rights of its approver and of the user for
   * whom an assistant works.
   */
  public static Instruction.Brief<ApprovalNeed> assessForRun(
      PlanDraft draft, PlanRecord plan, UserRights user, Instant now) {
    return manager -> {
      String outside = draft.outside(user);
      if (!outside.isEmpty()) {
        return new ApprovalNeed(PlanRecord.Needs.RIGHT, outside);
      }
      var records = new PlanRecords(manager.context().store());
      String lost = UserRights.lost(plan, draft::forbidden, manager.connection().proxmox(), now);
      if (lost == null) {
        return need(records, draft, plan);
      }
      records.withdrawApproval(plan);
      return new ApprovalNeed(PlanRecord.Needs.PERSON, lost + " Its approval has expired.");
    };
  }

  /** Withdraws an approval if the plan would now destroy something that it doesn't cover. */
  private static ApprovalNeed need(PlanRecords records, PlanDraft draft, PlanRecord plan) {
    ApprovalNeed need = draft.need(plan);
    if (need.exceedsApproval()) {
      records.withdrawApproval(plan);
    }
    return need;
  }
}
