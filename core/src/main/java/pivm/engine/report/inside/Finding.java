package pivm.engine.report.inside;

import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;
import pivm.engine.text.Worded;

/**
 * One thing that a look has noticed.
 *
 * @param kind a word for programs, such as {@code service_failed}
 * @param text a sentence without its full stop
 * @param since null if unknown
 * @param lastLines of a log, in other people's words
 * @param next null if PIVM has no command that helps
 */
public record Finding(
    Level level,
    String kind,
    String text,
    @Nullable Instant since,
    List<String> lastLines,
    @Nullable Next next) {

  public enum Level implements Worded {
    BROKEN,
    AT_RISK,
    /** It may explain a trouble, but many sound guests have it too. */
    NOTE
  }

  /** What helps. Each front end has its own words for it. */
  public sealed interface Next {
    /**
     * @param name a plain name; empty for the whole log
     */
    record ReadLog(String name) implements Next {}

    /**
     * @param command plain words
     */
    record Run(String command) implements Next {}

    /**
     * @param disk its key; empty if the file system doesn't grow with it, or if it is unknown
     */
    record Grow(String disk, long gibibytes) implements Next {}

    record AddMemory(long mebibytes) implements Next {}

    record CheckFirewall() implements Next {}

    record Start() implements Next {}
  }

  Finding(Level level, String kind, String text) {
    this(level, kind, text, null, List.of(), null);
  }

  Finding then(@Nullable Next step) {
    return new Finding(level, kind, text, since, lastLines, step);
  }

  public boolean isWrong() {
    return level != Level.NOTE;
  }
}
