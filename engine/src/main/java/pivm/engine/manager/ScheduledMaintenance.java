package pivm.engine.manager;

import java.time.Instant;
import pivm.engine.report.DateText;
import pivm.engine.report.PrintableText;

/**
 * Maintenance that is scheduled and waiting for its window. The approval for the maintenance is
 * stored like any other approval.
 *
 * @param by the user who has scheduled it
 * @param opens the start of the window
 * @param problem why it didn't begin; empty while it waits
 */
public record ScheduledMaintenance(
    Request.Maintenance request, String by, Instant opens, String problem) {

  /** True if the maintenance window has opened and the maintenance hasn't been attempted yet. */
  public boolean isDue(Instant now) {
    return problem.isEmpty() && !now.isBefore(opens);
  }

  ScheduledMaintenance withProblem(String text) {
    return new ScheduledMaintenance(request, by, opens, text);
  }

  /** Describes the scheduled maintenance in a sentence without a full stop. */
  public String words(DateText dates) {
    String done = request.end() ? "brought back " : "emptied ";
    if (!problem.isEmpty()) {
      return request.node() + " was not " + done + "as scheduled: " + PrintableText.line(problem);
    }
    return request.node()
        + (opens.isAfter(dates.now()) ? " will be " : " was to be ")
        + done
        + dates.next(opens)
        + ", as scheduled by "
        + PrintableText.line(by);
  }
}
