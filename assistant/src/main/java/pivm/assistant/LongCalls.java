package pivm.assistant;

import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import pivm.proxmox.TimeSource;

/**
 * Handles calls that can take longer than a client's timeout. A slow call keeps running in the
 * background, and the client gets the result when it repeats the call.
 */
final class LongCalls {
  /** An answer that is older than this may be out of date. */
  private static final Duration FRESH = Duration.ofMinutes(5);

  private final TimeSource time;
  private final Duration timeout;
  private final Map<String, PendingCall> late = new ConcurrentHashMap<>();

  private record PendingCall(FutureTask<ToolAnswer> work, Instant since) {}

  /**
   * @param timeout how long a client waits for an answer
   */
  LongCalls(TimeSource time, Duration timeout) {
    this.time = time;
    this.timeout = timeout;
  }

  /**
   * Answers a call before the client times out.
   *
   * @param callKey identifies identical calls
   * @return null if the call is still running
   */
  @Nullable ToolAnswer answer(String callKey, Callable<ToolAnswer> call)
      throws InterruptedException {
    PendingCall known = late.remove(callKey);
    boolean fresh = known != null && known.since().plus(FRESH).isAfter(time.now());
    PendingCall pending = known != null && fresh ? known : begin(callKey, call);
    try {
      return pending.work().get(timeout.toMillis(), TimeUnit.MILLISECONDS);
    } catch (TimeoutException tooLong) {
      late.put(callKey, new PendingCall(pending.work(), time.now()));
      return null;
    } catch (InterruptedException cancelled) {
      pending.work().cancel(true);
      throw cancelled;
    } catch (ExecutionException failed) {
      switch (failed.getCause()) {
        case RuntimeException unchecked -> throw unchecked;
        case Error broken -> throw broken;
        case InterruptedException cancelled -> throw cancelled;
        case null, default -> throw new IllegalStateException(failed);
      }
    }
  }

  private PendingCall begin(String callKey, Callable<ToolAnswer> call) {
    var work = new FutureTask<>(call);
    Thread.ofPlatform().daemon().name(callKey).start(work);
    return new PendingCall(work, time.now());
  }
}
