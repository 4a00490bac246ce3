package pivm.server.manager.assistant;

import org.jspecify.annotations.Nullable;
import pivm.engine.answers.records.PlanQueries;
import pivm.engine.answers.viewer.Visibility;
import pivm.engine.model.inventory.AccessRights;
import pivm.engine.orders.ClusterRecords;
import pivm.engine.orders.assistant.AssistantPolicy;
import pivm.engine.orders.records.EmergencyStop;
import pivm.engine.plan.stored.PlanRecord;
import pivm.engine.plan.stored.PlanTopic;
import pivm.proxmox.TimeSource;
import pivm.server.service.AccessRefused;
import pivm.server.service.Overview;
import pivm.server.service.Overview.PendingPlan;
import pivm.server.service.RequestResult;

/** Manages the policy and the emergency stop for AI assistants. */
public final class Assistants {
  private static final String PATH = "/nodes";
  private static final String PRIVILEGE = "Sys.Modify";

  /** Returns null if no AI assistant has planned anything yet, and nobody has scheduled a plan. */
  public static Overview.@Nullable Assistants of(ClusterRecords records, AccessRights rights) {
    AssistantPolicy policy = records.ask(AssistantPolicy.STORED);
    PlanQueries.Pending plans =
        records.ask(PlanQueries.Pending.at(TimeSource.system().now()), new Visibility(rights));
    if (!policy.stopped() && !plans.any()) {
      return null;
    }
    String may =
        switch (policy.mode()) {
          case OBSERVE -> "Assistants have read-only access.";
          case PROPOSE -> "Assistants may create plans, but a person must approve each one.";
          case OPERATE -> "Assistants may apply changes that need no approval.";
        };
    return new Overview.Assistants(
        policy.stopped() ? "All are stopped." : plans.ofAssistants() ? may : "",
        policy.stopped(),
        plans.asked().stream().map(Assistants::line).toList(),
        plans.approved().stream().filter(PlanRecord::isScheduled).map(Assistants::line).toList());
  }

  private static PendingPlan line(PlanRecord plan) {
    return new PendingPlan(
        plan.id(), AssistantPlans.by(plan), PlanTopic.title(plan.withoutTexts(plan.words())));
  }

  /**
   * Stopping assistants is harmless, so anyone may do it; resuming them needs the same permissions
   * as a run.
   */
  public static RequestResult stop(ClusterRecords records, AccessRights rights, boolean stopped) {
    if (!stopped && !rights.has(PATH, PRIVILEGE)) {
      throw new AccessRefused(
          false,
          "You don't have permission to resume assistants: this requires " + PRIVILEGE + ".");
    }

    return new RequestResult(
        true,
        records
            .carryOut(new EmergencyStop(stopped))
            .reach()
            .warning(stopped ? "Assistants are stopped here, but that" : "The end of the stop")
            .orElse(stopped ? "All assistants are stopped." : "Assistants can continue."));
  }

  private Assistants() {}
}
