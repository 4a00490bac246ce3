package pivm.engine.store.postgres;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.store.FileStore;
import pivm.engine.store.Store;
import pivm.engine.store.StoreUnavailable;
import pivm.proxmox.json.Json;

/**
 * The store for shutting down and starting a cluster, which may host the database. After the
 * database's first failure it does without: the journal and the shutdown's record wait on this
 * machine, and other documents only change in memory.
 */
public final class PowerStore implements Store {
  private final PostgresStore store;
  private final FileStore files;
  private final ShutdownCopy shutdown;
  private final Consumer<String> warning;
  private final Map<String, Json> known = new ConcurrentHashMap<>();
  private final AtomicBoolean away = new AtomicBoolean();

  PowerStore(
      PostgresStore store, FileStore files, ShutdownCopy shutdown, Consumer<String> warning) {
    this.store = store;
    this.files = files;
    this.shutdown = shutdown;
    this.warning = warning;
  }

  /** True if the database has failed, so that the other managers' records are unknown. */
  public boolean isAlone() {
    return away.get();
  }

  private <T> T either(Supplier<T> shared, Supplier<T> alone) {
    try {
      if (!isAlone()) {
        return shared.get();
      }
    } catch (StoreUnavailable failed) {
      if (!away.getAndSet(true)) {
        warning.accept(String.valueOf(failed.getMessage()));
      }
    }
    return alone.get();
  }

  private Json remember(String document, Json value) {
    known.put(document, value);
    return value;
  }

  @Override
  public Json read(String document) {
    return either(() -> remember(document, store.read(document)), () -> readHere(document));
  }

  private Json readHere(String document) {
    return document.equals(ShutdownCopy.DOCUMENT)
        ? shutdown.read().value()
        : known.getOrDefault(document, Json.Null.NULL);
  }

  @Override
  public void change(String document, UnaryOperator<Json> change) {
    boolean stored =
        either(
            () -> {
              var result = new HashMap<String, Json>();
              store.change(
                  document, before -> result.computeIfAbsent(document, _ -> change.apply(before)));
              known.putAll(result);
              return true;
            },
            () -> false);
    if (!stored) {
      changeHere(document, change);
    }
  }

  private synchronized void changeHere(String document, UnaryOperator<Json> change) {
    if (document.equals(ShutdownCopy.DOCUMENT)) {
      shutdown.changeHere(change);
    } else {
      known.put(document, change.apply(readHere(document)));
    }
  }

  @Override
  public List<String> journals() {
    return either(store::journals, List::of);
  }

  @Override
  public List<String> journalPage(@Nullable String before, int limit) {
    return either(() -> store.journalPage(before, limit), List::of);
  }

  @Override
  public List<String> openJournals() {
    return either(store::openJournals, List::of);
  }

  @Override
  public Stream<String> journalsMentioning(int vmid) {
    return either(() -> store.journalsMentioning(vmid), Stream::empty);
  }

  @Override
  public String journal(String name) {
    return store.journal(name);
  }

  @Override
  public Store.Lines append(String journal) {
    return store.appendUrgently(journal);
  }

  @Override
  public Store.Lines appendUrgently(String journal) {
    return append(journal);
  }

  @Override
  public Held lock(String purpose) {
    Held held = either(() -> store.lock(purpose), () -> files.lock(purpose));
    return () -> {
      try (held) {
        store.deliver();
      } catch (StoreUnavailable stillAway) {
        // This machine's agent or its next run delivers the records.
      }
    };
  }

  @Override
  public Store.Place enqueue(boolean first) {
    return files.enqueue(first);
  }

  @Override
  public @Nullable String holder() {
    return either(
            () -> Optional.ofNullable(store.holder()), () -> Optional.ofNullable(files.holder()))
        .orElse(null);
  }

  @Override
  public Path folder() {
    return files.folder();
  }

  @Override
  public Store local() {
    return store.local();
  }
}
