package pivm.assistant.mcp;

import java.time.Duration;
import org.jspecify.annotations.Nullable;
import pivm.assistant.ToolCalls;
import pivm.server.service.AssistantService;

/**
 * Reports a run's progress to a client that is waiting for the manager to answer its call. The
 * manager can't report progress itself, because it answers each call only once.
 */
record ProgressReporter(@Nullable Thread thread) implements AutoCloseable {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(200);

  /**
   * @param plan the plan of the call; empty for none
   */
  static ProgressReporter begin(
      AssistantService service, String token, String plan, ToolCalls.Progress progress) {
    return new ProgressReporter(
        !progress.hasListener() || plan.isEmpty()
            ? null
            : Thread.ofVirtual().start(() -> follow(service, token, plan, progress)));
  }

  private static void follow(
      AssistantService service, String token, String plan, ToolCalls.Progress progress) {
    int lastReported = -1;
    try {
      while (!Thread.currentThread().isInterrupted()) {
        int done = service.done(token, plan);
        if (done > lastReported) {
          progress.done(done);
          lastReported = done;
        }
        Thread.sleep(POLL_INTERVAL);
      }
    } catch (InterruptedException | RuntimeException ended) {
      // The response to the call contains the result.
    }
  }

  /** Stops reporting; no reports are sent after this method returns. */
  @Override
  public void close() {
    if (thread == null) {
      return;
    }
    thread.interrupt();
    try {
      thread.join();
    } catch (InterruptedException cancelled) {
      Thread.currentThread().interrupt();
    }
  }
}
