package pivm.cli.plan;

import java.io.PrintStream;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.plan.CountedNouns;
import pivm.engine.rails.SpelledNumbers;
import pivm.engine.report.PrintableText;
import pivm.engine.run.progress.RunEvent;
import pivm.engine.run.progress.RunEventListener;
import pivm.engine.run.progress.StepResult;

/** Prints one line for each event. */
public record EventLines(PrintStream to) implements RunEventListener {

  @Override
  public void on(RunEvent event) {
    String line = line(event);
    if (line != null) {
      to.println(line);
    }
  }

  /**
   * Returns the text of an event; null for events that are only shown while in progress or at the
   * end of the run.
   */
  private static @Nullable String line(RunEvent event) {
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
      case RunEvent.StepSkipped skipped -> ended(skipped.result());
    };
  }

  private static String ended(StepResult result) {
    String message = result.message().isEmpty() ? "" : ": " + PrintableText.text(result.message());
    return switch (result.status()) {
      case DONE -> "✓ " + result.step() + "  " + SpelledNumbers.took(result.took());
      case FAILED, UNSETTLED -> "✗ " + result.step() + " " + result.status().word() + message;
      case REFUSED, SKIPPED, CANCELLED ->
          "- " + result.step() + " " + result.status().word() + message;
    };
  }
}
