package pivm.engine.run.workers.oci;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import pivm.engine.store.FileStore;
import pivm.proxmox.ApiCall;

/** Kills a run before (1) and after (2) the call that writes a password into the variables. */
class ResumedPasswordTest extends ImageFixture {
  private static final class Killed extends RuntimeException {}

  @ParameterizedTest
  @CsvSource({"create, 1", "create, 2", "change, 1", "change, 2", "update, 1", "update, 2"})
  void theContainerGetsThePasswordAndNoFileDoes(String action, int point)
      throws InterruptedException, IOException {
    world.fields += "\"restart\": \"allowed\",";
    world.env = "TZ=CET\\u0000DB_PASSWORD=open, sesame";
    if (action.equals("create")) {
      world.byHand(ApiCall.post(ImageWorld.PATH + "/status/stop"));
      world.byHand(ApiCall.delete(ImageWorld.PATH));
      world.store = new FileStore(folder.resolve("new"));
    } else if (action.equals("update")) {
      world.apply();
      world.push("2", "/two", "");
    }
    var seen = new AtomicInteger();
    world.around =
        call -> {
          if (seen.addAndGet(call.parameters().containsKey("env") ? 1 : 0) >= point) {
            throw new Killed();
          }
        };
    assertThatThrownBy(world::apply).hasStackTraceContaining("Killed");
    checkFiles();
    world.resume();
    assertThat(world.config().get("env")).doesNotContain("hidden");
    world.later();
    world.around =
        call -> {
          if (call.path().endsWith("/status/start")) {
            assertThat(world.config().get("env")).contains("sesame");
          }
        };
    world.apply();
    assertThat(world.config().get("env")).contains("TZ=CET", "DB_PASSWORD=open, sesame");
    assertThat(world.running()).isTrue();
    checkFiles();
  }

  private void checkFiles() throws IOException {
    try (var files = Files.walk(folder)) {
      assertThat(files.filter(Files::isRegularFile))
          .allSatisfy(file -> assertThat(file).content().doesNotContain("sesame", "unclear"));
    }
  }
}
