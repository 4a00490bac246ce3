package pivm.engine.model.plan;

import org.jspecify.annotations.Nullable;

/**
 * The reason why a declared change can't be planned, such as a missing template or a VMID that is
 * in use by a guest of the other type. The safety rails report it as a blocked change.
 *
 * @param message the problem, its cause and the next step
 */
public record Obstacle(@Nullable Integer vmid, String subject, String message) {

  /** Returns the message, prefixed with the subject unless it already starts with the subject. */
  public String sentence() {
    return message.startsWith(subject) ? message : subject + ": " + message;
  }
}
