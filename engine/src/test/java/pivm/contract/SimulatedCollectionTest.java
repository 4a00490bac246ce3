package pivm.contract;

import java.io.IOException;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import pivm.simulator.Simulation;

class SimulatedCollectionTest extends CollectionContract {
  private static Simulation simulation;

  @BeforeAll
  static void start() throws IOException {
    simulation = Simulation.start(Simulation.Options.standard());
  }

  @AfterAll
  static void stop() {
    simulation.close();
  }

  @Override
  Map<String, String> connection() {
    return Map.of(
        "PIVM_ENDPOINT",
        simulation.endpoint(),
        "PIVM_TOKEN",
        simulation.token(),
        "PIVM_FINGERPRINT",
        simulation.fingerprint());
  }
}
