package pivm.engine.migration;

import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.PivmException;
import pivm.engine.model.manifest.Place;
import pivm.engine.store.Documents;
import pivm.engine.store.Store;
import pivm.engine.store.StoreFormat;
import pivm.proxmox.TimeSource;
import pivm.proxmox.json.Json;

/**
 * Shows a store's documents in the current format, and stores them so when one is changed or a run
 * begins. The format is only recorded once all of them are, so a kill loses nothing.
 *
 * <p>Methods throw {@link PivmException} if a newer PIVM has written the data.
 */
public final class MigratingStore implements Store {
  private final Store store;
  private final List<Conversion> conversions;
  private volatile @Nullable Boolean current;
  private volatile boolean localIsKnown;

  public MigratingStore(Store store) {
    this.store = store;
    Instant now = TimeSource.system().now();
    conversions =
        List.of(
            FormerFiles.of("consents"),
            FormerFiles.of("network"),
            Conversion.of("consents", FormerHolds::converted),
            FormerHolds.ofStoppedEdits(now),
            Conversion.of("consents", FormerAnswers::converted),
            Conversion.of("reserved-consents", FormerAnswers::converted),
            FormerRequests.CONVERSION,
            FormerPlans.MAINTENANCE,
            FormerPlans.IDS,
            FormerPlans.OF_ASSISTANTS,
            FormerAgent.CONVERSION);
  }

  private boolean isCurrent() {
    Boolean known = current;
    if (known == null) {
      boolean local = isCurrent(store.local(), StoreFormat.LOCAL);
      known = isCurrent(store, StoreFormat.DOCUMENT) && (local || !hasParts());
      current = known;
    }
    return known;
  }

  private static boolean isCurrent(Documents documents, String name) {
    return StoreFormat.isCurrent(documents.read(name), documents.place(name));
  }

  private boolean hasParts() {
    return !store.equals(store.local());
  }

  /** Returns the store, once its format is known to be no newer one. */
  private Store checked() {
    isCurrent();
    return store;
  }

  private Function<Json, Json> conversion(String document) {
    Function<Json, Json> all = Function.identity();
    for (Conversion one : isCurrent() ? List.<Conversion>of() : conversions) {
      if (one.document().equals(document)) {
        all = all.andThen(one.convert().apply(store));
      }
    }
    return all;
  }

  /**
   * Stores all documents in the current format.
   *
   * @throws UncheckedIOException if one can't be read or written
   */
  public void migrate() {
    migrate(_ -> true, true);
  }

  /**
   * @param needed true for the conversions whose failure counts; the others are tried again later
   * @param all false to leave the documents alone that only the others would change
   */
  private synchronized void migrate(Predicate<Conversion> needed, boolean all) {
    if (isCurrent()) {
      return;
    }
    var left = new HashSet<String>();
    for (Conversion one : conversions) {
      boolean counts =
          conversions.stream().filter(needed).anyMatch(it -> it.concerns(one.document()));
      try {
        // A later conversion would write a document without what an earlier one has yet to add.
        if (!left.contains(one.document()) && (counts || all || !one.changes(store))) {
          one.store(store);
        } else {
          left.add(one.document());
        }
      } catch (UncheckedIOException | PivmException unusable) {
        if (counts) {
          throw unusable;
        }
        left.add(one.document());
      }
    }
    // A run that began before the upgrade may still write in its own format.
    if (left.isEmpty() && store.holder() == null) {
      mark();
    }
  }

  private void mark() {
    try {
      StoreFormat.mark(store, StoreFormat.DOCUMENT);
      if (hasParts()) {
        StoreFormat.mark(store.local(), StoreFormat.LOCAL);
      }
      current = true;
    } catch (UncheckedIOException readOnly) {
      // The next write tries again.
    }
  }

  @Override
  public Json read(String document) {
    return conversion(document).apply(store.read(document));
  }

  @Override
  public void change(String document, UnaryOperator<Json> change) {
    migrate(one -> one.concerns(document), false);
    store.change(document, conversion(document).andThen(change)::apply);
  }

  @Override
  public Lines append(String journal) {
    migrate(_ -> false, true);
    return store.append(journal);
  }

  @Override
  public Held lock(String purpose) {
    migrate(_ -> false, true);
    return store.lock(purpose);
  }

  /** This part stays usable while a database is away. */
  @Override
  public Store local() {
    if (!localIsKnown) {
      isCurrent(store.local(), hasParts() ? StoreFormat.LOCAL : StoreFormat.DOCUMENT);
      localIsKnown = true;
    }
    return store.local();
  }

  @Override
  public Store plain() {
    return store;
  }

  @Override
  public Lines appendUrgently(String journal) {
    return store.appendUrgently(journal);
  }

  @Override
  public String place(String document) {
    return store.place(document);
  }

  @Override
  public List<String> journals() {
    return checked().journals();
  }

  @Override
  public List<String> journalPage(@Nullable String before, int limit) {
    return checked().journalPage(before, limit);
  }

  @Override
  public String journalsVersion() {
    return checked().journalsVersion();
  }

  @Override
  public List<String> openJournals() {
    return checked().openJournals();
  }

  @Override
  public List<String> journalsEndingWith(String suffix) {
    return checked().journalsEndingWith(suffix);
  }

  @Override
  public Stream<String> journalsMentioning(int vmid) {
    return checked().journalsMentioning(vmid);
  }

  @Override
  public String journal(String name) {
    return checked().journal(name);
  }

  @Override
  public UnaryOperator<String> journalReader(List<String> names) {
    return checked().journalReader(names);
  }

  @Override
  public Place enqueue(boolean first) {
    return store.enqueue(first);
  }

  @Override
  public @Nullable String holder() {
    return store.holder();
  }

  @Override
  public Path folder() {
    return store.folder();
  }
}
