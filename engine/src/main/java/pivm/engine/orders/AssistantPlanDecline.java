package pivm.engine.orders;

import pivm.engine.PivmException;
import pivm.engine.orders.apply.PlanDecision;
import pivm.engine.plan.ClusterSession;
import pivm.engine.plan.result.PlanningResult;
import pivm.engine.plan.result.PreparedPlan;
import pivm.engine.plan.stored.PlanRecord;
import pivm.engine.plan.stored.PlanRecords;
import pivm.engine.rails.Actor;
import pivm.proxmox.ProxmoxException;

/** Declines an assistant's plan, or cancels it if it is approved. Every front end uses this. */
public final class AssistantPlanDecline {
  /** What happened to the plan. */
  public enum Outcome {
    DECLINED,
    CANCELLED,
    /** The plan has started or ended. */
    TOO_LATE
  }

  /**
   * Declines or cancels a plan. The caller checks the user's permissions.
   *
   * @throws IllegalArgumentException if the plan isn't approved and the actor is not a person
   */
  public static Outcome decline(ClusterSession manager, PlanRecord plan, Actor actor)
      throws InterruptedException {
    var records = new PlanRecords(manager.context().store());
    boolean ended =
        plan.approved()
            ? records.expire(plan, actor.displayName() + " has cancelled it.")
            : records.decline(plan, actor);
    if (!ended) {
      return Outcome.TOO_LATE;
    }
    if (actor instanceof Actor.Human) {
      declineChanges(manager, plan);
    }
    return plan.approved() ? Outcome.CANCELLED : Outcome.DECLINED;
  }

  /** Otherwise a timer could make the same changes, or the assistant could make them in parts. */
  private static void declineChanges(ClusterSession manager, PlanRecord plan)
      throws InterruptedException {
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

  private AssistantPlanDecline() {}
}
