package pivm.proxmox;

import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.atomic.AtomicLong;

enum SystemTime implements TimeSource {
  INSTANCE;

  static final AtomicLong CORRECTION_MILLIS = new AtomicLong();

  @Override
  public Instant now() {
    return Instant.now().plusMillis(CORRECTION_MILLIS.get());
  }

  @Override
  public void sleep(Duration duration) throws InterruptedException {
    Thread.sleep(duration);
  }
}
