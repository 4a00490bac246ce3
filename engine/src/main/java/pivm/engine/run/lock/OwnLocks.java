package pivm.engine.run.lock;

import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import pivm.engine.store.RecordCodec;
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
    // An expired lease in a shared store doesn't prove that another machine's run is dead.
    this.store = store == null ? null : store.local();
  }

  List<String> left() {
    return store == null ? List.of() : List.copyOf(marks(store.read(DOCUMENT)).keySet());
  }

  void add(String mark) {
    change(marks -> marks.put(mark, true));
  }

  void remove(String mark) {
    change(marks -> marks.remove(mark));
  }

  private void change(Consumer<Map<String, Boolean>> change) {
    try {
      if (store != null) {
        store.change(DOCUMENT, RecordCodec.COMMON.editing(OwnLocks::marks, change));
      }
    } catch (UncheckedIOException unwritable) {
      // If this record is missing, the next run waits for the lock to expire, as it would for
      // another manager's lock. A leftover record is harmless if the lock no longer exists.
      return;
    }
  }

  /** The marks are the names in the document; each value is {@code true}. */
  private static Map<String, Boolean> marks(Json document) {
    return RecordCodec.COMMON.map(Boolean.class, document);
  }
}
