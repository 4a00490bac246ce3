package pivm.server.manager.cache;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;
import pivm.proxmox.ProxmoxException;
import pivm.proxmox.TimeSource;

/** What was read before does where there is nothing newer. */
class CachedReadingTest {
  private final CachedReading<String> look = new CachedReading<>(TimeSource.system());

  @Test
  void nobodyWaitsForAClusterThatHangsWhereSomethingIsKnown() {
    look.now(Duration.ZERO, () -> "before");
    var answers = new CountDownLatch(1);
    CachedReading.Source<String> hangs =
        () -> {
          answers.await();
          return "after";
        };
    assertThat(look.soon(Duration.ZERO, hangs)).isEqualTo("before");
    answers.countDown();
    assertThat(look.soon(CachedReading.LONGEST, hangs)).isEqualTo("after");
  }

  @Test
  void whatIsKnownPassesForNewOnlyWhereThatIsAskedFor() {
    look.now(Duration.ZERO, () -> "before");
    CachedReading.Source<String> away =
        () -> {
          throw new ProxmoxException.Unreachable(null, "no route", false, null);
        };
    assertThat(look.soon(CachedReading.LONGEST, away)).isEqualTo("before");
    assertThatThrownBy(() -> look.now(Duration.ZERO, away)).hasMessage("no route");
  }
}
