package pivm.server.service;

import java.time.Instant;
import java.util.List;
import pivm.engine.model.plan.RunState;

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
    RunState result,
    String what,
    int guests,
    String commit) {

  /** Returns all users and programs that took part, for display. */
  public String by() {
    return String.join(", ", people);
  }
}
