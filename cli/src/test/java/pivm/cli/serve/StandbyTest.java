package pivm.cli.serve;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import pivm.proxmox.TimeSource;

@Tag("user")
class StandbyTest {
  @TempDir Path folder;

  private static final class Clock implements TimeSource {
    Duration passed = Duration.ZERO;

    @Override
    public Instant now() {
      return Instant.EPOCH.plus(passed);
    }

    @Override
    public void sleep(Duration duration) {
      passed = passed.plus(duration);
    }
  }

  private CommandSocket listening() {
    return Objects.requireNonNull(CommandSocket.open(folder.resolve("socket"), _ -> true));
  }

  @Test
  void itEndsAfterFiveMinutesWithoutACommand() throws Exception {
    var clock = new Clock();
    try (var socket = listening()) {
      Standby.serve(socket, clock);
    }
    assertThat(clock.passed).isEqualTo(Duration.ofMinutes(5));
    assertThat(folder).isEmptyDirectory();
  }

  @Test
  void itEndsAtOnceWhenItsSocketIsGone() throws Exception {
    var clock = new Clock();
    try (var socket = listening()) {
      Files.delete(folder.resolve("socket"));
      Standby.serve(socket, clock);
    }
    assertThat(clock.passed).isZero();
  }
}
