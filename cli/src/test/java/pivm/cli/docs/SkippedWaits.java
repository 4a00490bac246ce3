package pivm.cli.docs;

import java.time.Duration;
import java.time.Instant;
import pivm.proxmox.TimeSource;
import pivm.simulator.Simulation;

/**
 * Until it is closed, PIVM's waits take no time, and only they move its clock, so that examples
 * print the same times. The cluster has a fast clock of its own, which stretches the timer that
 * reverts the firewall; on a shared clock, the waits of other steps would use that timer up.
 */
final class SkippedWaits implements TimeSource, AutoCloseable {
  private final Simulation simulation;
  private volatile Instant now;

  private SkippedWaits(Simulation simulation, Instant start) {
    this.simulation = simulation;
    this.now = start;
  }

  static SkippedWaits on(Simulation simulation, Instant start) {
    var clock = new SkippedWaits(simulation, start);
    TimeSource.simulateSystem(clock);

    return clock;
  }

  @Override
  public Instant now() {
    return now;
  }

  @Override
  public void sleep(Duration duration) throws InterruptedException {
    // Parallel steps wait side by side, so their waits don't add up.
    Instant end = now.plus(duration);
    if (Thread.interrupted()) {
      throw new InterruptedException();
    }
    simulation
        .cluster()
        .change(cluster -> {
          if (end.isAfter(now)) {
            cluster.time().advance(Duration.between(now, end));
            now = end;
          }
        });
  }

  @Override
  public void close() {
    TimeSource.simulateSystem(null);
  }
}
