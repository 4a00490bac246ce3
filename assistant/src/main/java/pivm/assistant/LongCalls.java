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
  private final Duration patience;
  private final Map<String, PendingCall> late = new ConcurrentHashMap<>();

  private record PendingCall(FutureTask<ToolAnswer> work, Instant since) {}

  /**
   * @param patience how long a client waits for an answer
   */
  LongCalls(TimeSource time, Duration patience) {
    this.time = time;
    this.patience = patience;
  }

  /**
   * Answers a call before the client times out.
   *
   * @param about identifies identical calls
   * @return null if the call is still running
   */
  @Nullable ToolAnswer answer(String about, Callable<ToolAnswer> call) throws InterruptedException {
    PendingCall known = late.remove(about);
    boolean fresh = known != null && known.since().plus(FRESH).isAfter(time.now());
    PendingCall going = known != null && fresh ? known : begin(about, call);
    try {
      return going.work().get(patience.toMillis(), TimeUnit.MILLISECONDS);
    } catch (TimeoutException tooLong) {
      late.put(about, new PendingCall(going.work(), time.now()));
      return null;
    } catch (InterruptedException cancelled) {
      going.work().cancel(true);
      throw cancelled;
    } catch (ExecutionException failed) {
      switch (failed.getCause()) {
        case RuntimeException told -> throw told;
        case Error broken -> throw broken;
        case InterruptedException cancelled -> throw cancelled;
        case null, default -> throw new IllegalStateException(failed);
      }
    }
  }

  private PendingCall begin(String about, Callable<ToolAnswer> call) {
    var work = new FutureTask<>(call);
    Thread.ofPlatform().daemon().name(about).start(work);
    return new PendingCall(work, time.now());
  }
}
