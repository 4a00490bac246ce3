package pivm.gitops.fleet;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import pivm.engine.store.RecordCodec;
import pivm.engine.store.Store;
import pivm.engine.store.StoreUnavailable;

/** Passes a webhook on to the manager that has the cluster. */
final class WakeUps {
  private static final String DOCUMENT = "wake-ups";

  private final Store store;
  private final Set<String> unsent = ConcurrentHashMap.newKeySet();
  private @Nullable Map<String, Long> seen;

  WakeUps(Store store) {
    this.store = store;
  }

  /** Anybody can call a webhook, so this doesn't touch the database. */
  void add(String cluster) {
    unsent.add(cluster);
  }

  /**
   * Sends this manager's signals, and returns the clusters that have had one since the last call.
   */
  List<String> exchange() {
    Set<String> sending = Set.copyOf(unsent);
    if (unsent.removeAll(sending)) {
      send(sending);
    }
    Map<String, Long> now = RecordCodec.COMMON.map(Long.class, store.read(DOCUMENT));
    Map<String, Long> before = Objects.requireNonNullElse(seen, now);
    seen = now;
    return now.keySet().stream()
        .filter(name -> !Objects.equals(now.get(name), before.get(name)))
        .toList();
  }

  private void send(Set<String> clusters) {
    try {
      store.change(
          DOCUMENT,
          RecordCodec.COMMON.editing(
              before -> RecordCodec.COMMON.map(Long.class, before),
              counts -> clusters.forEach(name -> counts.merge(name, 1L, Long::sum))));
    } catch (StoreUnavailable away) {
      unsent.addAll(clusters);
      throw away;
    }
  }
}
