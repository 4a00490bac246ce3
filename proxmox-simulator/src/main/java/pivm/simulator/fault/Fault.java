package pivm.simulator.fault;

import java.util.function.Consumer;
import pivm.simulator.state.Cluster;

/** A fault to inject. */
public sealed interface Fault {

  /** The request is processed, but the answer is lost. */
  record LoseAnswer() implements Fault {}

  /** The connection breaks before the request is processed. */
  record LoseRequest() implements Fault {}

  /**
   * The request isn't processed, and the answer has this status and no body: 595 (no connection to
   * the node), 596 (connection to the node broke), 599 (too many redirects, or a timeout), 502,
   * 503.
   */
  record ErrorResponse(int status, String reason) implements Fault {}

  /** The request is processed, but a gateway times out: 596 or 599. */
  record AnswerAfterEffect(int status, String reason) implements Fault {}

  /** The duration of the next task is multiplied by this factor. */
  record SlowTask(double factor) implements Fault {}

  /** The next task fails with this exit status before it changes anything. */
  record FailTask(String exitStatus) implements Fault {}

  /** Another user or an event changes the cluster just before the request is processed. */
  record ConcurrentChange(String what, Consumer<Cluster> change) implements Fault {}
}
