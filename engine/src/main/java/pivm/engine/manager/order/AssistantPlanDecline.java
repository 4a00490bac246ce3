package pivm.engine.manager.order;

import pivm.engine.manager.PlanRecord;
import pivm.engine.manager.PlanRecords;
import pivm.engine.rails.Actor;
import pivm.engine.store.Store;

/** Declines an assistant's plan, or cancels it if it is scheduled. Every front end uses this. */
public final class AssistantPlanDecline {
  /** What happened to the plan. */
  public enum Outcome {
    DECLINED,
    CANCELLED,
    /** The plan has started or ended, or it is approved and the assistant may apply it any time. */
    TOO_LATE
  }

  /**
   * Declines or cancels a plan. The caller checks the user's permissions.
   *
   * @throws IllegalArgumentException if the plan isn't scheduled and the actor is not a person
   */
  public static Outcome decline(Store store, PlanRecord plan, Actor actor) {
    if (ScheduledPlans.includes(plan)) {
      return new ScheduledPlans(store).cancel(plan, actor) ? Outcome.CANCELLED : Outcome.TOO_LATE;
    }
    return new PlanRecords(store).decline(plan.id(), actor) ? Outcome.DECLINED : Outcome.TOO_LATE;
  }

  private AssistantPlanDecline() {}
}
