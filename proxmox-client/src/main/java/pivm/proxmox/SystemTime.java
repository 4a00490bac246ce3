package pivm.proxmox;

import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

enum SystemTime implements TimeSource {
  INSTANCE;

  static final AtomicLong CORRECTION_MILLIS = new AtomicLong();

  static final ThreadLocal<@Nullable TimeSource> SIMULATED = new InheritableThreadLocal<>();

  @Override
  public Instant now() {
    TimeSource simulated = SIMULATED.get();
    return simulated == null ? Instant.now().plusMillis(CORRECTION_MILLIS.get()) : simulated.now();
  }

  @Override
  public void sleep(Duration duration) throws InterruptedException {
    TimeSource simulated = SIMULATED.get();
    if (simulated == null) {
      Thread.sleep(duration);
    } else {
      simulated.sleep(duration);
    }
  }
}
