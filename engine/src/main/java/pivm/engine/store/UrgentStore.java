package pivm.engine.store;

import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import pivm.proxmox.json.Json;

/**
 * The store for a run that must not be delayed, either by another run on this machine or by a
 * cluster file system that can't be written without quorum.
 */
public final class UrgentStore implements Store {
  private final Store store;
  private volatile boolean locked;

  public UrgentStore(Store store) {
    this.store = store;
  }

  /** True if no other run on this machine was holding the lock. */
  public boolean locked() {
    return locked;
  }

  @Override
  public Json read(String document) {
    return store.read(document);
  }

  /**
   * Falls back to the node's local copy if the shared document can't be written. Later reads
   * include that copy, and the next successful change writes its content to the cluster file
   * system.
   */
  @Override
  public void change(String document, UnaryOperator<Json> change) {
    try {
      store.change(document, change);
    } catch (UncheckedIOException unwritable) {
      Json known = store.read(document);
      Json changed = change.apply(known);
      if (!changed.equals(known)) {
        store.local().change(document, _ -> changed);
      }
    }
  }

  @Override
  public List<String> journals() {
    return store.journals();
  }

  @Override
  public String journal(String name) {
    return store.journal(name);
  }

  @Override
  public Lines append(String journal) {
    return store.appendUrgently(journal);
  }

  @Override
  public Held lock(String purpose) {
    try {
      Held held = store.lock(purpose);
      locked = true;
      return held;
    } catch (Busy | StoreUnavailable another) {
      return () -> {};
    }
  }

  @Override
  public @Nullable String holder() {
    return store.holder();
  }

  @Override
  public Path folder() {
    return store.folder();
  }

  @Override
  public Store local() {
    return store.local();
  }

  @Override
  public List<String> journalPage(@Nullable String before, int limit) {
    return store.journalPage(before, limit);
  }

  @Override
  public List<String> openJournals() {
    return store.openJournals();
  }
}
