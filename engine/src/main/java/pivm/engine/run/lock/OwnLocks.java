package pivm.engine.run.lock;

import java.io.UncheckedIOException;
import java.util.List;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import pivm.engine.store.Store;
import pivm.proxmox.json.Json;

/**
 * Remembers the cluster locks that were acquired, but never released, by runs that used this store.
 * The caller must hold the store's own lock. This guarantees that none of those runs is still
 * alive, so there is no need to wait for their locks to expire.
 */
final class OwnLocks {
  private static final String DOCUMENT = "cluster-locks";

  private final @Nullable Store store;

  /**
   * @param store null to remember nothing
   */
  OwnLocks(@Nullable Store store) {
    this.store = store;
  }

  List<String> left() {
    return store == null
        ? List.of()
        : List.copyOf(store.read(DOCUMENT).asObject().members().keySet());
  }

  void add(String mark) {
    change(marks -> marks.with(mark, Json.of(true)));
  }

  void remove(String mark) {
    change(marks -> marks.without(mark));
  }

  private void change(UnaryOperator<Json.Obj> change) {
    try {
      if (store != null) {
        store.change(DOCUMENT, marks -> change.apply(marks.asObject()));
      }
    } catch (UncheckedIOException unwritable) {
      // If this record is missing, the next run waits for the lock to expire, as it would for
      // another manager's lock. A leftover record is harmless if the lock no longer exists.
      return;
    }
  }
}
