package pivm.engine.observe;

import static org.assertj.core.api.Assertions.assertThat;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import pivm.engine.model.inventory.PowerState;
import pivm.proxmox.json.Json;

class PowerReadingTest {
  @ParameterizedTest
  @CsvSource({
    "prelaunch, backup, STOPPED",
    "prelaunch, , RUNNING",
    "paused, backup, RUNNING",
    "running, backup, RUNNING"
  })
  void aStoppedVmStaysStoppedDuringItsBackup(String qemu, @Nullable String lock, PowerState power) {
    Json.Obj status =
        Json.object()
            .put("status", "running")
            .put("qmpstatus", qemu)
            .putIfPresent("lock", lock)
            .build();
    assertThat(ResourceReading.power(status)).isEqualTo(power);
  }
}
