package pivm.engine.model.plan;

import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.Subject;

/**
 * The reason why a declared change can't be planned, such as a missing template or a VMID that is
 * in use by a guest of the other type. The safety rails report it as a blocked change.
 *
 * @param finding the problem and its cause, and the next step unless that is in the advice
 */
public record Obstacle(Subject about, String finding, Advice advice) {
  public Obstacle(Subject about, String message) {
    this(about, message, Advice.NONE);
  }

  public String subject() {
    return about.text();
  }

  /** Returns null if the object isn't a guest. */
  public @Nullable Integer vmid() {
    return about.address().isGuest() ? about.address().vmid() : null;
  }

  /** Returns the finding together with its advice. */
  public String message() {
    return advice.after(finding);
  }

  public Obstacle advising(Advice other) {
    return new Obstacle(about, finding, other);
  }

  /** Returns the message, prefixed with the subject unless it already starts with the subject. */
  public String sentence() {
    return finding.startsWith(subject()) ? message() : about + ": " + message();
  }
}
