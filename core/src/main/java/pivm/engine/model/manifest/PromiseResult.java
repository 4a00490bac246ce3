package pivm.engine.model.manifest;

import java.util.List;
import pivm.engine.text.Worded;

/**
 * Whether a promise holds now.
 *
 * @param finding what breaks it, or why that is unknown; empty for a kept promise
 */
public record PromiseResult(Kind kind, String promise, Status status, String finding) {
  /** What a promise is about. */
  public enum Kind {
    CONNECTION,
    ACCESS
  }

  /** The possible results. */
  public enum Status implements Worded {
    KEPT,
    BROKEN,
    UNKNOWN
  }

  /**
   * Returns the result for a promise that nothing is known to break.
   *
   * @param doubts why that proves nothing, such as {@link #unmatched} names
   */
  public static PromiseResult unbroken(Kind kind, String promise, List<String> doubts) {
    return new PromiseResult(
        kind, promise, doubts.isEmpty() ? Status.KEPT : Status.UNKNOWN, String.join(", ", doubts));
  }

  /** A misspelt or outdated name would make a promise true for ever. */
  public static String unmatched(String name) {
    return "nothing matches " + name;
  }

  public boolean isKept() {
    return status == Status.KEPT;
  }

  public boolean isBroken() {
    return status == Status.BROKEN;
  }

  /** {@code Broken promise "never internet -> db": internet → db is open for tcp 22}. */
  public String sentence() {
    return switch (status) {
          case KEPT -> "Kept";
          case BROKEN -> "Broken";
          case UNKNOWN -> "Unchecked";
        }
        + " promise \""
        + promise
        + "\""
        + (finding.isEmpty() ? "" : ": " + finding);
  }
}
