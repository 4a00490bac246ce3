package pivm.cli.laws;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfEnvironmentVariable;
import org.junit.jupiter.api.io.TempDir;

@EnabledIfEnvironmentVariable(named = "PIVM_E2E_ENDPOINT", matches = ".+")
@EnabledIfEnvironmentVariable(named = "PIVM_E2E_NODE_SHELL", matches = ".+")
@EnabledIfEnvironmentVariable(named = "PIVM_E2E_IMPORT", matches = ".+")
class RealChangeUndoTest {
  @Test
  void eachSettingGetsItsOldValueWithoutAManifest(@TempDir Path folder) throws IOException {
    try (var testbed = new RealTestbed()) {
      new Clicks(new Scene(testbed, folder)).undoEach(Clicks.SETTINGS);
    }
  }
}
