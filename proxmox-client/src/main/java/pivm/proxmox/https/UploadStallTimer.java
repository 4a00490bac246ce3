package pivm.proxmox.https;

import java.time.Duration;

/**
 * Aborts an upload if the server stops reading. This timer is needed because socket writes have no
 * timeout.
 */
final class UploadStallTimer implements AutoCloseable {
  private static final Duration STALL_TIMEOUT = Duration.ofSeconds(50);
  private static final Duration CHECK_INTERVAL = Duration.ofSeconds(5);

  private final Thread watch;

  private UploadStallTimer(Thread watch) {
    this.watch = watch;
  }

  static UploadStallTimer watch(MultipartEntity body, ConnectionPool.Connection connection) {
    return new UploadStallTimer(
        Thread.startVirtualThread(() -> {
          try {
            while (!body.isFullyWritten() && body.idle().compareTo(STALL_TIMEOUT) < 0) {
              Thread.sleep(CHECK_INTERVAL);
            }
          } catch (InterruptedException ended) {
            return;
          }
          if (!body.isFullyWritten()) {
            connection.close();
          }
        }));
  }

  @Override
  public void close() {
    watch.interrupt();
  }
}
