package pivm.engine.run.display;

import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import pivm.engine.run.progress.RunEvent;
import pivm.engine.text.SpelledNumbers;

/**
 * The progress of a step.
 *
 * @param percent null if unknown
 * @param amount {@code 12.2 of 32 GiB}; may be empty
 */
record StepProgress(@Nullable Integer percent, String amount) {

  /**
   * Matches progress in the formats that vzdump, qemu-img and QEMU's mirrors and migrations log:
   * {@code 38% (12.2 GiB of 32.0 GiB) in 31s}, {@code transferred 8.9 GiB of 24.0 GiB (37.08%)}.
   */
  private static final Pattern PERCENT = Pattern.compile("\\b(\\d{1,3})(?:\\.\\d+)?\\s?%");

  private static final Pattern AMOUNT =
      Pattern.compile("([\\d.]+) ([KMGT]?i?B) of ([\\d.]+) ([KMGT]?i?B)");

  static StepProgress of(RunEvent.StepProgress progress) {
    if (progress.total() <= 0) {
      return new StepProgress(null, SpelledNumbers.size(progress.done()));
    }
    return new StepProgress(
        (int) (100 * progress.done() / progress.total()),
        SpelledNumbers.part(progress.done(), progress.total()));
  }

  /** Reads the progress from a line of a task's log; null if the line doesn't contain any. */
  static @Nullable StepProgress of(String line) {
    Matcher percent = PERCENT.matcher(line);
    if (!percent.find() || Integer.parseInt(percent.group(1)) > 100) {
      return null;
    }
    Matcher amount = AMOUNT.matcher(line);
    if (!amount.find()) {
      return new StepProgress(Integer.parseInt(percent.group(1)), "");
    }
    String unit = amount.group(4);
    String done = amount.group(1) + (amount.group(2).equals(unit) ? "" : " " + amount.group(2));
    return new StepProgress(
        Integer.parseInt(percent.group(1)), done + " of " + amount.group(3) + " " + unit);
  }
}
