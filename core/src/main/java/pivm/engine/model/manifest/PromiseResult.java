package pivm.engine.model.manifest;

import java.util.Locale;

/**
 * Whether a promise holds now.
 *
 * @param finding what breaks it, or why that is unknown; for a kept promise, empty or a remark
 */
public record PromiseResult(Kind kind, String promise, Status status, String finding) {
  /** What a promise is about. */
  public enum Kind {
    CONNECTION,
    ACCESS
  }

  /** The possible results. */
  public enum Status {
    KEPT,
    BROKEN,
    UNKNOWN;

    /** Returns the word in JSON. */
    public String word() {
      return name().toLowerCase(Locale.ROOT);
    }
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
