package pivm.e2e;

import java.io.IOException;
import java.net.URI;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import pivm.simulator.Simulation;

@Order(1)
@Execution(ExecutionMode.CONCURRENT)
class SimulatedSiteTest extends EndToEnd {
  @AutoClose private final Simulation simulation;
  @AutoClose private final Site site;

  SimulatedSiteTest() throws IOException {
    simulation = Simulation.start(Simulation.Options.standard().withSpeed(20));
    site =
        Site.overHttps(
            URI.create(simulation.endpoint()),
            simulation.token(),
            simulation.fingerprint(),
            Place.SIMULATED);
  }

  @Override
  Site site() {
    return site;
  }
}
