package pivm.engine.orders.assistant;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Instant;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import pivm.engine.store.FileStore;

/** People read what assistants have asked, and no secret with it. */
class CallLogTest {
  @TempDir Path folder;

  private String kept(String asked) {
    var log = new CallLog(new FileStore(folder));
    log.add(new CallLog.Entry(Instant.EPOCH, "gemini", "", "plan_change", asked, "Refused"));
    return log.all().getLast().asked();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{\"set\":[\"password=tiger 1\",\"cores=2\"]}",
        "{\"set\":[\"cloud_init.cipassword=a\\\"tiger\",\"cores=2\"]}",
        "{\"set\":[\"cloud_init={\\\"password\\\":\\\"tiger\\\"}\",\"cores=2\"]}",
        "{\"password\":\"tiger\",\"set\":[\"cores=2\"]}"
      })
  void aPasswordIsNotKept(String asked) {
    assertThat(kept(asked)).doesNotContain("tiger").contains("password", "cores=2");
  }

  @Test
  void aLongMessageIsCut() {
    assertThat(kept("{\"set\":[\"password=" + "x".repeat(500_000) + "\"]}")).hasSizeLessThan(50);
  }
}
