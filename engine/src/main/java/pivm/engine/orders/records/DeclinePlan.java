package pivm.engine.orders.records;

import pivm.engine.PivmException;
import pivm.engine.orders.ClusterManager;
import pivm.engine.orders.Instruction;
import pivm.engine.orders.PlanDraft;
import pivm.engine.orders.apply.PlanDecision;
import pivm.engine.plan.ClusterSession;
import pivm.engine.plan.result.PlanningResult;
import pivm.engine.plan.result.PreparedPlan;
import pivm.engine.plan.stored.PlanRecord;
import pivm.engine.plan.stored.PlanRecords;
import pivm.engine.rails.Actor;
import pivm.proxmox.ProxmoxException;

/**
 * Declines a stored plan, or cancels it if it is approved. Only a person may decline. The front end
 * checks its user's permissions.
 */
public record DeclinePlan(PlanRecord plan) implements Instruction<DeclinePlan.Outcome> {
  /** What happened to the plan. */
  public enum Outcome {
    DECLINED,
    CANCELLED,
    /** The plan has started or ended. */
    TOO_LATE
  }

  @Override
  public Outcome carryOut(ClusterManager manager) throws InterruptedException {
    Actor actor = manager.caller().actor();
    var records = new PlanRecords(manager.context().store());
    boolean ended =
        plan.approved()
            ? records.expire(plan, actor.displayName() + " has cancelled it.")
            : records.decline(plan, actor);
    if (!ended) {
      return Outcome.TOO_LATE;
    }
    if (actor instanceof Actor.Human) {
      declineChanges(manager);
    }
    return plan.approved() ? Outcome.CANCELLED : Outcome.DECLINED;
  }

  /** Otherwise a timer could make the same changes, or the assistant could make them in parts. */
  private void declineChanges(ClusterSession manager) throws InterruptedException {
    try (PlanDraft draft = PlanDraft.toApprove(manager, plan)) {
      for (PreparedPlan prepared : draft.prepared()) {
        PlanningResult shown = prepared.planned();
        manager
            .approvals()
            .decline(shown.reviewed(), PlanDecision.Cancel.declining(shown).declined());
      }
    } catch (PivmException | ProxmoxException unplanned) {
      manager
          .workspace()
          .remark(
              "warning: other runs may still make the plan's changes, because it can't be planned now: "
                  + unplanned.getMessage());
    }
  }
}
