package pivm.engine.observe;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.Function;
import java.util.stream.IntStream;
import pivm.proxmox.OpenConnections;

/** Runs reads in parallel, but only opens additional connections if they make the reads faster. */
public final class ParallelReads {

  /** Beyond this number of connections, a Proxmox node doesn't process quick reads any faster. */
  static final int QUICK = 4;

  /** Opening another TLS connection takes about as long as this many quick reads. */
  private static final int WORTH_A_CONNECTION = 16;

  /**
   * The maximum number of connections for reads that may wait for a storage or another node. Such
   * reads benefit from more connections.
   */
  private static final int SLOW = 8;

  private ParallelReads() {}

  /**
   * Applies a function to all items in parallel and preserves their order. After the first failure,
   * no further items are started and the exception is rethrown.
   */
  public static <T, R> List<R> map(List<T> items, Function<T, R> function) {
    return mapBefore(0, items, function);
  }

  /** Variant that already uses the connections which a number of following reads will need. */
  static <T, R> List<R> mapBefore(int following, List<T> items, Function<T, R> function) {
    int reads = Math.max(items.size(), following);
    return map(items, Math.min(QUICK, 1 + reads / WORTH_A_CONNECTION), function);
  }

  /** Variant for reads that may each take a long time. */
  public static <T, R> List<R> mapSlow(List<T> items, Function<T, R> function) {
    return map(items, Math.min(SLOW, items.size()), function);
  }

  private static <T, R> List<R> map(List<T> items, int width, Function<T, R> function) {
    if (width == 1 || OpenConnections.reservation() != null) {
      // The reads run sequentially in this thread, because starting the first additional thread
      // takes about ten milliseconds. A reserved connection belongs to this thread, too.
      return inTurn(items, function);
    }
    var results = new AtomicReferenceArray<R>(items.size());
    var next = new AtomicInteger();
    var failed = new AtomicBoolean();
    try (var threads = Executors.newThreadPerTaskExecutor(Thread.ofPlatform().daemon().factory())) {
      List<Future<?>> workers = new ArrayList<>();
      for (int worker = 0; worker < width; worker++) {
        workers.add(threads.submit(() -> work(items, results, function, next, failed)));
      }
      workers.forEach(ParallelReads::join);
    }
    return IntStream.range(0, items.size()).mapToObj(results::get).toList();
  }

  private static <T, R> List<R> inTurn(List<T> items, Function<T, R> function) {
    var results = new ArrayList<R>();
    for (T item : items) {
      results.add(function.apply(item));
    }
    return results;
  }

  private static <T, R> void work(
      List<T> items,
      AtomicReferenceArray<R> results,
      Function<T, R> function,
      AtomicInteger next,
      AtomicBoolean failed) {
    try {
      for (int i = next.getAndIncrement();
          i < items.size() && !failed.get();
          i = next.getAndIncrement()) {
        results.set(i, function.apply(items.get(i)));
      }
    } catch (RuntimeException failure) {
      failed.set(true);
      throw failure;
    }
  }

  private static void join(Future<?> worker) {
    try {
      result(worker);
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted while reading the cluster", interrupted);
    }
  }

  /** Waits for a task's result, and throws what the task has thrown. */
  public static <T> T result(Future<T> task) throws InterruptedException {
    try {
      return task.get();
    } catch (ExecutionException failure) {
      if (failure.getCause() instanceof RuntimeException cause) {
        throw cause;
      }
      throw new IllegalStateException(failure.getCause());
    }
  }
}
