package pivm.server.service;

import java.time.Instant;
import java.util.List;

/**
 * A summary of a past run.
 *
 * @param people a user, or {@code commit 9c41e7a}, {@code timer pivm-guests}, {@code assistant
 *     gemini}; for merged proposals the requester and the commit
 * @param guests number of guests that it worked on
 * @param commit the commit that it applied; empty if it was started in another way
 */
public record RunLine(
    String id,
    Instant at,
    List<String> people,
    Result result,
    String what,
    int guests,
    String commit) {

  /** The result of a run. */
  public enum Result {
    DONE("done"),
    PARTLY("partly done"),
    /** The run is done, but the change of the guest in question wasn't approved. */
    LEFT_OUT("left out"),
    FAILED("failed"),
    INTERRUPTED("interrupted"),
    /** The run was interrupted, and a later run checked how its last steps had ended. */
    SETTLED("settled"),
    /** The run is still in progress, or its manager was stopped. */
    NOT_ENDED("not ended");

    private final String text;

    Result(String text) {
      this.text = text;
    }

    public String text() {
      return text;
    }
  }

  /** Returns all users and programs that took part, for display. */
  public String by() {
    return String.join(", ", people);
  }
}
