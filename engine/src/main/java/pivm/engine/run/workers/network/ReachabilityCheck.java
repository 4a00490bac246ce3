package pivm.engine.run.workers.network;

import org.jspecify.annotations.Nullable;

/** Checks if a node is reachable over a new connection. */
@FunctionalInterface
public interface ReachabilityCheck {

  /**
   * Tries to connect once.
   *
   * @return null if the node responds, else the reason
   */
  @Nullable String problem(String node) throws InterruptedException;
}
