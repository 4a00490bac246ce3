package pivm.engine.model.plan;

import org.jspecify.annotations.Nullable;

/**
 * The reason why a declared change can't be planned, such as a missing template or a VMID that is
 * in use by a guest of the other type. The safety rails report it as a blocked change.
 *
 * @param finding the problem and its cause, and the next step unless that is in the advice
 */
public record Obstacle(@Nullable Integer vmid, String subject, String finding, Advice advice) {
  public Obstacle(@Nullable Integer vmid, String subject, String message) {
    this(vmid, subject, message, Advice.NONE);
  }

  /** Returns the finding together with its advice. */
  public String message() {
    return advice.after(finding);
  }

  public Obstacle advising(Advice other) {
    return new Obstacle(vmid, subject, finding, other);
  }

  /** Returns the message, prefixed with the subject unless it already starts with the subject. */
  public String sentence() {
    return finding.startsWith(subject) ? message() : subject + ": " + message();
  }
}
