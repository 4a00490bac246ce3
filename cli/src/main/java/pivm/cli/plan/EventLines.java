package pivm.cli.plan;

import java.io.PrintStream;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.Address;
import pivm.engine.model.plan.CountedNouns;
import pivm.engine.model.plan.StepId;
import pivm.engine.model.plan.StepIds;
import pivm.engine.model.plan.StepOmission;
import pivm.engine.report.PrintableText;
import pivm.engine.run.progress.RunEvent;
import pivm.engine.run.progress.RunEventListener;
import pivm.engine.run.progress.StepResult;
import pivm.engine.text.SpelledTime;

/** Prints one line for each event. The skipped steps of an object share a line for each reason. */
public final class EventLines implements RunEventListener {
  private final PrintStream to;
  private final Map<Address, Set<String>> reasons = new HashMap<>();

  /**
   * The lines of objects that were skipped because of another step; printed at the end unless a
   * better reason has been printed.
   */
  private final Map<Address, String> dependent = new LinkedHashMap<>();

  private StepIds ids = StepIds.NONE;

  public EventLines(PrintStream to) {
    this.to = to;
  }

  @Override
  public synchronized void on(RunEvent event) {
    if (event instanceof RunEvent.RunStarted start) {
      ids = new StepIds(start.ids());
      reasons.clear();
      dependent.clear();
    } else if (event instanceof RunEvent.RunEnded) {
      dependent.keySet().removeAll(reasons.keySet());
      dependent.values().forEach(to::println);
    }
    String line = line(event);
    if (line != null) {
      to.println(line);
    }
  }

  /**
   * Returns the text of an event; null for events that are only shown while in progress or at the
   * end of the run.
   */
  private @Nullable String line(RunEvent event) {
    return switch (event) {
      case RunEvent.RunStarted start ->
          "Run " + start.run() + ": " + CountedNouns.of(start.steps(), "step");
      case RunEvent.StepStarted _,
          RunEvent.StepLog _,
          RunEvent.StepProgress _,
          RunEvent.RunEnded _ ->
          null;
      case RunEvent.Waiting waiting ->
          "… " + waiting.step() + " waits: " + PrintableText.text(waiting.reason());
      case RunEvent.StepEnded end -> ended(end.result());
      case RunEvent.StepSkipped skipped -> skipped(skipped.result());
    };
  }

  private @Nullable String skipped(StepResult result) {
    StepId step = ids.of(result.step());
    String line =
        PrintableText.text(
            "- " + result.status().word() + " for " + step.object() + ": " + result.message());
    if (result.omission() == StepOmission.DEPENDENT) {
      dependent.putIfAbsent(step.address(), line);
      return null;
    }
    return reasons.computeIfAbsent(step.address(), _ -> new HashSet<>()).add(line) ? line : null;
  }

  private static String ended(StepResult result) {
    String message = result.message().isEmpty() ? "" : ": " + PrintableText.text(result.message());
    return switch (result.status()) {
      case DONE -> "✓ " + result.step() + "  " + SpelledTime.took(result.took());
      case FAILED, UNSETTLED -> "✗ " + result.step() + " " + result.status().word() + message;
      case REFUSED, SKIPPED, CANCELLED ->
          "- " + result.step() + " " + result.status().word() + message;
    };
  }
}
