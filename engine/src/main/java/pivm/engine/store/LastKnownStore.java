package pivm.engine.store;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.proxmox.json.Json;

/**
 * Lets pages read the documents as they last were while the database is away. It lists no journals
 * then.
 */
public final class LastKnownStore implements Store {
  private final Store store;
  private final BooleanSupplier away;
  private final Supplier<RuntimeException> refusal;
  private final Map<String, Json> documents;

  public LastKnownStore(
      Store store,
      Map<String, Json> stored,
      BooleanSupplier away,
      Supplier<RuntimeException> refusal) {
    this.refusal = refusal;
    this.store = store;
    this.away = away;
    this.documents = new ConcurrentHashMap<>(stored);
  }

  private Store present() {
    if (away.getAsBoolean()) {
      throw refusal.get();
    }
    return store;
  }

  @Override
  public Json read(String document) {
    try {
      if (!away.getAsBoolean()) {
        Json read = store.read(document);
        documents.put(document, read);
        return read;
      }
    } catch (StoreUnavailable justGone) {
      // The next renewal of the leases notices the outage.
    }
    return documents.getOrDefault(document, Json.Null.NULL);
  }

  @Override
  public void change(String document, UnaryOperator<Json> change) {
    store.change(document, change);
  }

  @Override
  public List<String> journals() {
    return away.getAsBoolean() ? List.of() : store.journals();
  }

  @Override
  public List<String> journalPage(@Nullable String before, int limit) {
    return away.getAsBoolean() ? List.of() : store.journalPage(before, limit);
  }

  @Override
  public List<String> openJournals() {
    return away.getAsBoolean() ? List.of() : store.openJournals();
  }

  @Override
  public List<String> journalsEndingWith(String suffix) {
    return present().journalsEndingWith(suffix);
  }

  @Override
  public Stream<String> journalsMentioning(int vmid) {
    return away.getAsBoolean() ? Stream.of() : store.journalsMentioning(vmid);
  }

  @Override
  public String journal(String name) {
    return present().journal(name);
  }

  @Override
  public Lines append(String journal) {
    return store.append(journal);
  }

  @Override
  public Held lock(String purpose) {
    return store.lock(purpose);
  }

  @Override
  public @Nullable String holder() {
    return away.getAsBoolean() ? null : store.holder();
  }

  @Override
  public Path folder() {
    return store.folder();
  }

  @Override
  public Store local() {
    return store.local();
  }
}
