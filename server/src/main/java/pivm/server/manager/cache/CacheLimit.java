package pivm.server.manager.cache;

import java.util.LinkedHashSet;
import java.util.SequencedSet;
import java.util.concurrent.Semaphore;

/**
 * Limits the clusters whose observations are in memory. The one that was used longest ago makes
 * room.
 */
public final class CacheLimit {
  private static final int READINGS = 3;

  private final int most;
  private final Semaphore readings = new Semaphore(READINGS, true);
  private final SequencedSet<ClusterCache> loaded = new LinkedHashSet<>();

  public CacheLimit(int most) {
    this.most = most;
  }

  /** Admits a cache unless that would displace another. */
  synchronized boolean offer(ClusterCache cache) {
    return loaded.contains(cache) || (loaded.size() < most && loaded.add(cache));
  }

  synchronized void use(ClusterCache cache) {
    loaded.addLast(cache);
    if (loaded.size() > most) {
      loaded.removeFirst().unload();
    }
  }

  synchronized void remove(ClusterCache cache) {
    loaded.remove(cache);
  }

  /** Makes an observation, but only a few at a time. */
  <T> T read(CachedReading.Source<T> source) throws InterruptedException {
    readings.acquire();
    try {
      return source.get();
    } finally {
      readings.release();
    }
  }
}
