package pivm.server.manager.cache;

import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import pivm.engine.PivmException;
import pivm.proxmox.ProxmoxException;
import pivm.proxmox.TimeSource;
import pivm.server.service.AccessRefused;
import pivm.server.service.ServiceUnavailable;

/** A cached value that all callers share. It is read again when it is too old. */
public final class CachedReading<T> {
  /** The maximum wait; browsers and the web server both time out after half a minute. */
  public static final Duration LONGEST = Duration.ofSeconds(20);

  private final TimeSource time;
  private @Nullable T value;
  private Instant at = Instant.MIN;
  private @Nullable Reading<T> reading;

  /** Finds something out. */
  public interface Source<T> {
    T get() throws InterruptedException;
  }

  record Reading<T>(Instant began, CompletableFuture<T> end) {}

  public CachedReading(TimeSource time) {
    this.time = time;
  }

  /** Returns a copy with the same value, marked as outdated so that the value is read again. */
  CachedReading<T> outdated() {
    var next = new CachedReading<T>(time);
    synchronized (this) {
      next.value = value;
    }
    return next;
  }

  /** Returns the last value; null before the first reading. */
  synchronized @Nullable T value() {
    return value;
  }

  synchronized boolean isReading() {
    return reading != null && !reading.end().isDone();
  }

  /** True if the value was read within the given time. */
  synchronized boolean isFresh(Duration fresh) {
    return value != null && !at.equals(Instant.MIN) && time.now().isBefore(at.plus(fresh));
  }

  /**
   * Returns the value if it is recent enough; otherwise reads it now.
   *
   * @throws ServiceUnavailable if reading takes too long
   */
  public T now(Duration fresh, Source<T> source) {
    return now(fresh, LONGEST, source);
  }

  /**
   * @param timeout time limit for the reading
   */
  public T now(Duration fresh, Duration timeout, Source<T> source) {
    T known = isFresh(fresh) ? value() : null;
    if (known != null) {
      return known;
    }
    try {
      return await(renew(source), timeout);
    } catch (TimeoutException slow) {
      throw new ServiceUnavailable("Proxmox hasn't responded yet. Try again in a minute.", slow);
    }
  }

  /**
   * Reads the value now, or returns the previous value if reading takes too long.
   *
   * @param timeout time limit for the reading
   * @throws ServiceUnavailable if there is no last value and reading takes too long
   */
  T soon(Duration timeout, Source<T> source) {
    T known = value();
    if (known == null) {
      return now(Duration.ZERO, source);
    }
    try {
      return await(renew(source), timeout);
    } catch (TimeoutException slow) {
      return known;
    } catch (ProxmoxException away) {
      if (away.concernsAllCalls()) {
        return known;
      }
      throw away;
    }
  }

  /**
   * Waits for the reading in progress; returns null if there is still no value after the given
   * time.
   */
  @Nullable T awaited(Duration timeout) {
    Reading<T> now;
    synchronized (this) {
      now = reading;
    }
    try {
      return now == null ? value() : await(now, timeout);
    } catch (TimeoutException slow) {
      return value();
    }
  }

  private T await(Reading<T> now, Duration most) throws TimeoutException {
    Duration left = most.minus(Duration.between(now.began(), time.now()));
    try {
      return now.end().get(Math.max(0, left.toMillis()), TimeUnit.MILLISECONDS);
    } catch (ExecutionException failed) {
      switch (failed.getCause()) {
        case PivmException failure -> throw AccessRefused.of(failure);
        case RuntimeException known -> throw known;
        case Error error -> throw error;
        case null, default -> throw new IllegalStateException(failed);
      }
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted", interrupted);
    }
  }

  /** Starts a reading, unless one is already in progress. */
  synchronized Reading<T> renew(Source<T> source) {
    Reading<T> now = reading;
    if (now != null && !now.end().isDone()) {
      return now;
    }
    var next = new Reading<T>(time.now(), new CompletableFuture<>());
    reading = next;
    // Virtual threads don't take turns, so a long computation would hold up the short ones.
    Thread.ofPlatform().daemon().name("look").start(() -> read(next, source));
    return next;
  }

  private void read(Reading<T> next, Source<T> source) {
    try {
      T read = source.get();
      synchronized (this) {
        value = read;
        at = time.now();
      }
      next.end().complete(read);
    } catch (Throwable failed) {
      // Callers that are already waiting get the error; later callers start a new reading.
      next.end().completeExceptionally(failed);
    }
  }
}
