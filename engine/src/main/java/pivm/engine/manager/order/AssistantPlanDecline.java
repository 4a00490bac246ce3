package pivm.engine.manager.order;

import pivm.engine.rails.Actor;
import pivm.engine.store.Store;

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
  public static Outcome decline(Store store, PlanRecord plan, Actor actor) {
    var records = new PlanRecords(store);
    if (plan.approved()) {
      return records.expire(plan, actor.displayName() + " has cancelled it.")
          ? Outcome.CANCELLED
          : Outcome.TOO_LATE;
    }
    return records.decline(plan, actor) ? Outcome.DECLINED : Outcome.TOO_LATE;
  }

  private AssistantPlanDecline() {}
}
