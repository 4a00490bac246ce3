package pivm.engine.report.root;

import java.util.List;
import pivm.engine.text.SpelledNumbers;

/**
 * Something that a plan does as root. All of its words are printable, and have no line breaks.
 *
 * @param subjects the guests or nodes to which exactly this is done
 * @param action {@code create a privileged container}
 * @param values {@code dev0=/dev/sda}
 */
public record RootEffect(
    List<String> subjects, String action, List<String> values, List<Text> texts) {
  public static final String HEADING = "As root";

  /**
   * A file, or a value with several lines.
   *
   * @param title has its size and checksum, which tell texts apart that look alike
   * @param lines only the readable parts of a binary file; empty if it isn't shown
   */
  public record Text(String title, List<Line> lines) {}

  /**
   * @param number 0 for a remark that stands for several empty lines
   */
  public record Line(int number, String text) {}

  public String title() {
    return SpelledNumbers.list(subjects) + ": " + action;
  }
}
