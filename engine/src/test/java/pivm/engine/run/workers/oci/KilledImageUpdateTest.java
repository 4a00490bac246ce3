package pivm.engine.run.workers.oci;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import pivm.proxmox.ProxmoxException;
import pivm.simulator.LocalRegistry;

/** Interrupts an update before and after each call that changes something. */
@Tag("long")
class KilledImageUpdateTest {
  @TempDir Path folder;

  private static final class Killed extends RuntimeException {}

  @ParameterizedTest
  @CsvSource({"/two, true", "/bin/false, true", "/two, false", "/bin/false, false"})
  void noDataIsLostAndTheNextRunFinishes(String entrypoint, boolean kills)
      throws InterruptedException {
    try (var registry = new LocalRegistry()) {
      int point = 1;
      while (interrupted(
          new ImageWorld(registry, folder.resolve("at-" + point)), entrypoint, point, kills)) {
        point++;
      }
      assertThat(point).isGreaterThan(20);
    }
  }

  /**
   * @param kills false to only lose the connection once
   */
  private static boolean interrupted(ImageWorld world, String entrypoint, int point, boolean kills)
      throws InterruptedException {
    String data = world.config().getOrDefault("mp0", "");
    world.push("2", entrypoint, "");
    var seen = new AtomicInteger();
    world.around =
        call -> {
          boolean now = !call.isRead() && seen.incrementAndGet() == point;
          if (kills && seen.get() >= point) {
            throw new Killed();
          }
          if (now) {
            throw new ProxmoxException.Unreachable(call, "connection reset", true, null);
          }
        };
    Throwable end = catchThrowable(world::apply);
    assertThat(end != null).as("at %d: %s", point, end).isEqualTo(kills && seen.get() >= point);
    world.resume();
    assertThat(world.running()).as("at %d", point).isTrue();
    world.later();
    if (world.plan().reviewed().openConfirmations().isEmpty()) {
      world.apply();
    }
    boolean good = entrypoint.equals("/two");
    assertThat(world.config())
        .as("at %d", point)
        .containsEntry("mp0", data)
        .containsEntry("entrypoint", good ? "/two" : "/one");
    assertThat(world.config().get("env")).contains("TZ=CET");
    assertThat(world.volumes())
        .as("at %d", point)
        .hasSize(good ? 3 : 2)
        .contains(data.split(",", 2)[0]);
    assertThat(world.running()).as("at %d", point).isTrue();
    return seen.get() >= point;
  }
}
