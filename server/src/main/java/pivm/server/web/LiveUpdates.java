package pivm.server.web;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import org.eclipse.jetty.io.Content;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import pivm.server.service.ChangeCounter;
import pivm.server.service.ClusterService;

/** Notifies open pages of changes. All pages share a single long-polling call to the manager. */
final class LiveUpdates {
  private static final long PAUSE_MILLIS = 2000;

  /** The maximum number of pages that are updated per second when there are many changes. */
  private static final int EACH_SECOND = 50;

  private final ClusterService service;
  private final ChangeCounter changes = new ChangeCounter();
  private final AtomicInteger open = new AtomicInteger();

  LiveUpdates(ClusterService service) {
    this.service = service;
    Thread.ofVirtual().name("changes").start(this::listen);
  }

  private void listen() {
    long seen = 0;
    while (!Thread.currentThread().isInterrupted()) {
      try {
        long now = service.changed(seen, open.get() > 0);
        if (now != seen) {
          seen = now;
          changes.note();
        }
      } catch (RuntimeException away) {
        // Pages learn that the manager is gone, and later that it is back, by asking again.
        if (seen != 0) {
          seen = 0;
          changes.note();
        }
        pause(PAUSE_MILLIS);
      }
    }
  }

  private static void pause(long millis) {
    try {
      Thread.sleep(millis);
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
    }
  }

  /**
   * Writes a line for each change, and occasionally writes an extra line to detect closed
   * connections.
   *
   * @param known returns true while the user is logged in
   */
  void stream(Response response, BooleanSupplier known) throws IOException {
    response.getHeaders().put("Content-Type", "text/event-stream");
    open.incrementAndGet();
    try (OutputStream out = Content.Sink.asOutputStream(response)) {
      long seen = changes.after(0);
      write(out, "retry: 3000\n\n");
      while (known.getAsBoolean()) {
        long now = changes.after(seen);
        write(out, now == seen ? ": still here\n\n" : "data: " + now + "\n\n");
        seen = now;
        pause(Math.max(1000, 1000L * open.get() / EACH_SECOND));
      }
    } finally {
      open.decrementAndGet();
    }
  }

  private static void write(OutputStream out, String text) throws IOException {
    out.write(text.getBytes(StandardCharsets.UTF_8));
    out.flush();
  }

  /** True if an open page is updating itself. */
  static boolean isUpdate(Request request) {
    return request.getHeaders().contains("X-By-Itself");
  }
}
