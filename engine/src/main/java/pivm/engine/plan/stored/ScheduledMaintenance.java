package pivm.engine.plan.stored;

import java.time.Instant;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import pivm.engine.plan.stored.PlanRecord.State;
import pivm.engine.report.DateText;
import pivm.engine.report.PrintableText;
import pivm.engine.request.Request;

/**
 * A plan for a node that is waiting for the maintenance window. The answers to its questions are
 * stored like any other approval.
 *
 * @param by the user who has scheduled it
 * @param opens the start of the window
 * @param problem why it didn't begin; empty while it waits
 */
public record ScheduledMaintenance(
    Request.Maintenance request, String by, Instant opens, String problem) {

  /** Returns null for other plans, and once the maintenance has begun. */
  public static @Nullable ScheduledMaintenance of(PlanRecord plan) {
    LaterStart start = plan.asked().start();
    return plan.asked().request() instanceof Request.Maintenance request
            && start != null
            && (plan.state() == State.OPEN || plan.state() == State.STALE)
        ? new ScheduledMaintenance(
            request,
            plan.approver(),
            start.at(),
            plan.state() == State.OPEN ? "" : plan.resultText())
        : null;
  }

  PlanRecord plan(Instant now) {
    PlanRecord plan =
        PlanRecord.scheduled(
            Order.of(request).startingAt(opens), new PlanEffect(new TreeMap<>()), by, now);
    return problem.isEmpty() ? plan : plan.with(plan.progress().to(State.STALE, "", problem));
  }

  /** Describes the scheduled maintenance in a sentence without a full stop. */
  public String words(DateText dates) {
    String done = request.end() ? "brought back " : "emptied ";
    if (!problem.isEmpty()) {
      return request.node()
          + " was not "
          + done
          + "as scheduled. "
          + PrintableText.line(problem).replaceFirst("\\.$", "");
    }
    return request.node()
        + (opens.isAfter(dates.now()) ? " will be " : " was to be ")
        + done
        + dates.next(opens)
        + ", as scheduled by "
        + PrintableText.line(by);
  }
}
