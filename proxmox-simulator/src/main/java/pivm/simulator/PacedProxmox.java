package pivm.simulator;

import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import pivm.simulator.api.call.SimRequest;
import pivm.simulator.api.call.SimResponse;

/**
 * Slows down reads of guest configurations to the rate of a real node, no matter how many
 * connections are used.
 */
public final class PacedProxmox implements SimulatedCluster.Interceptor {
  private static final Duration EACH = Duration.ofNanos(1_000_000_000 / 1400);

  @Override
  public SimResponse handle(SimRequest request, Function<SimRequest, SimResponse> answer) {
    long end = System.nanoTime() + EACH.toNanos();
    SimResponse response = answer.apply(request);
    LockSupport.parkNanos(end - System.nanoTime());
    return response;
  }
}
