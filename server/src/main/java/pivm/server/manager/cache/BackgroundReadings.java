package pivm.server.manager.cache;

import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import pivm.proxmox.ProxmoxException;
import pivm.proxmox.TimeSource;
import pivm.server.service.AccessRefused;
import pivm.server.service.ChangeCounter;
import pivm.server.service.ServiceUnavailable;

/**
 * Reads a page's secondary content in the background. The previous value is kept until a new one is
 * available, so that parts of an open page don't vanish after each change.
 */
public final class BackgroundReadings {
  /**
   * This is long enough to read a small cluster, so its pages are complete on first load, even
   * without JavaScript.
   */
  public static final Duration FIRST = Duration.ofMillis(600);

  private static final int MOST = 200;

  private final ClusterCache cache;
  private final TimeSource time;
  private final ChangeCounter changes;
  private final Map<Object, CachedReading<?>> readings = new ConcurrentHashMap<>();

  private record CachedValue<T>(Object basis, T value) {}

  public BackgroundReadings(ClusterCache cache, TimeSource time, ChangeCounter changes) {

    this.cache = cache;
    this.time = time;
    this.changes = changes;
  }

  /**
   * Returns the last value; null if there is none yet.
   *
   * @param basis the data that the value depends on; the value is reread when this changes, or
   *     after ten minutes
   */
  public <T> @Nullable T last(
      ClusterCache.View view, Object key, Object basis, ClusterCache.Reading<T> source) {
    return value(view, key, basis, FIRST, source);
  }

  /**
   * Like {@link #last}, but waits longer and only uses a cached value if it was read for the same
   * key.
   */
  <T> @Nullable T exact(ClusterCache.View view, Object key, ClusterCache.Reading<T> source) {
    return value(view, key, key, ClusterCache.AT_ONCE, source);
  }

  /** Like {@link #last}, with a time limit for the first reading on a new basis. */
  public <T> @Nullable T value(
      ClusterCache.View view,
      Object key,
      Object basis,
      Duration timeout,
      ClusterCache.Reading<T> source) {
    CachedReading<CachedValue<T>> reading = reading(key);
    CachedValue<T> known = reading.value();
    boolean due =
        known == null || !known.basis().equals(basis) || !reading.isFresh(ClusterCache.SLOWLY);
    // Don't refresh this value until the cluster's new state has been read.
    if (due && cache.asOf() == null) {
      var _ =
          reading
              .renew(() -> new CachedValue<>(basis, cache.read(source)))
              .end()
              .thenAccept(read -> {
                if (known == null || !known.value().equals(read.value())) {
                  changes.note();
                }
              });
      // Otherwise the page after a button would show the trouble that the button has mended.
      T read =
          view.isLarge() || (known != null && known.basis().equals(basis))
              ? null
              : awaited(reading, timeout);
      if (read != null) {
        return read;
      }
    }
    return known == null ? null : known.value();
  }

  private static <T> @Nullable T awaited(CachedReading<CachedValue<T>> reading, Duration timeout) {
    try {
      CachedValue<T> read = reading.awaited(timeout);
      return read == null ? null : read.value();
    } catch (AccessRefused | ServiceUnavailable | ProxmoxException unread) {
      // The error is shown on the page that this section links to.
      return null;
    }
  }

  @SuppressWarnings("unchecked") // each key always has the same type of reading
  private <T> CachedReading<CachedValue<T>> reading(Object key) {
    if (readings.size() > MOST) {
      readings.clear();
    }
    return (CachedReading<CachedValue<T>>)
        readings.computeIfAbsent(key, _ -> new CachedReading<CachedValue<T>>(time));
  }

  /** Like {@link ClusterCache#isRecent}. */
  public boolean isRecent(Object key) {
    return reading(key).isFresh(ClusterCache.RECENT);
  }

  void clear() {
    readings.clear();
  }
}
