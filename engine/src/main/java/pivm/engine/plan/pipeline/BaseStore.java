package pivm.engine.plan.pipeline;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.manifests.Checkout;
import pivm.engine.migration.FormerBase;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.manifest.DesiredState;
import pivm.engine.model.plan.Base;
import pivm.engine.model.plan.Base.SharedGuest;
import pivm.engine.model.plan.NextBase;
import pivm.engine.model.plan.Plan;
import pivm.engine.observe.Observer;
import pivm.engine.store.FileStore;
import pivm.engine.store.Store;
import pivm.proxmox.json.Json;

/**
 * Stores the {@link Base} of one checkout. That of a folder stays on its machine. The commits of a
 * followed repository share one, which any of the cluster's managers can use.
 */
public final class BaseStore {
  private static final String SHARED = "declared";
  private static final String OF_REPOSITORY = "base";
  private static final String OF_FOLDERS = "local/bases/";
  private static final Duration ABANDONED = Duration.ofDays(30);
  private static final int MOST_LEFT = 8;

  private final Store store;
  private final @Nullable Checkout checkout;

  /** The last reading, if the stored document says the same. */
  private volatile @Nullable Base stored;

  private volatile boolean doubted;

  /**
   * @param checkout null for a followed repository
   */
  public BaseStore(Store store, @Nullable Checkout checkout) {
    this.store = store;
    this.checkout = checkout;
  }

  public @Nullable Checkout checkout() {
    return checkout;
  }

  private Store home() {
    return checkout == null ? store : store.local();
  }

  private String document() {
    return checkout == null ? OF_REPOSITORY : OF_FOLDERS + checkout.name();
  }

  private String head() {
    return checkout == null ? "" : checkout.head();
  }

  /**
   * @throws UncheckedIOException if a record is damaged
   */
  public Base read() {
    return read(home().read(document()));
  }

  private Base read(Json own) {
    String head = head();
    Base base = base(own, BaseForm.readShared(store.read(SHARED)), head);
    doubted = isOfOtherBranch(own, head);
    stored = !isNew() && head.equals(own.asObject().text(BaseForm.COMMIT)) ? base : null;
    return base;
  }

  private boolean isNew() {
    return checkout != null && checkout.isNew();
  }

  private Base base(Json own, Map<Integer, SharedGuest> shared, String head) {
    if (isNew()) {
      return new Base(Map.of(), Set.of(Base.EVERY_KIND), Map.of(), shared);
    }
    if (own.isNull()) {
      return new Base(Map.of(), Set.of(), Map.of(), shared);
    }
    if (!BaseForm.isValid(own)) {
      String message =
          home().place(document())
              + " is damaged. If you delete it, PIVM no longer knows on which side today's differences arose";
      throw new UncheckedIOException(message, new IOException(message));
    }
    Base base = BaseForm.read(own.asObject(), shared);
    return isOfOtherBranch(own, head) ? base.doubted() : base;
  }

  /** Coming back from an older commit looks like pulling new ones, but brings no edits. */
  private boolean isOfOtherBranch(Json own, String head) {
    String commit = own.asObject().text(BaseForm.COMMIT, "");
    return !commit.equals(head)
        && (!descends(head, commit)
            || BaseForm.left(own).stream().anyMatch(one -> descends(head, one)));
  }

  private boolean descends(String head, String commit) {
    return checkout == null || checkout.descends(head, commit);
  }

  private List<String> left(Json own, String head) {
    return !isOfOtherBranch(own, head)
        ? BaseForm.left(own)
        : Stream.concat(
                Stream.of(own.asObject().text(BaseForm.COMMIT, "")), BaseForm.left(own).stream())
            .filter(one -> !descends(head, one))
            .limit(MOST_LEFT)
            .toList();
  }

  /** True if the base that was last read belongs to another branch. */
  public boolean isDoubted() {
    return doubted;
  }

  /** Like {@link #read}, but first adds what is stored in an earlier format. */
  public Base read(Supplier<DesiredState> entries, Observer observer) {
    Json own = home().read(document());
    FormerBase former = FormerBase.of(store, own);
    if (isNew() || former.hashes().isEmpty()) {
      return read(own);
    }
    Inventory seen = observer.observe(former.guests());
    try {
      change(next -> former.addTo(next, entries.get(), seen));
      FormerBase.retire(store);
    } catch (UncheckedIOException readOnly) {
      // The next plan tries again.
    }
    return read();
  }

  /**
   * Like {@link #change}, but doesn't touch the store if the base that was last read stays the
   * same.
   */
  public void advance(Consumer<NextBase> change) {
    Base last = stored;
    if (last != null) {
      Base next = changed(last, change);
      if (next.objects().equals(last.objects())
          && next.identities().equals(last.identities())
          && next.kinds().equals(last.kinds())
          && next.shared().equals(last.shared())) {
        return;
      }
    }
    change(change);
  }

  /** True if a plan has nothing to add to the base that was last read. */
  public boolean isConfirmedBy(Plan plan, Set<String> kinds) {
    Base last = stored;
    return last != null && last.isConfirmedBy(plan, kinds);
  }

  private static Base changed(Base base, Consumer<NextBase> change) {
    var next = new NextBase(base);
    change.accept(next);
    return next.base();
  }

  /** Changes the base, and moves it to the checked-out commit. */
  public void change(Consumer<NextBase> change) {
    stored = null;
    String head = head();
    Map<Integer, SharedGuest> before = BaseForm.readShared(store.read(SHARED));
    Map<Integer, SharedGuest> after = new HashMap<>();
    var first = new AtomicBoolean();
    home()
        .change(
            document(),
            own -> {
              Base next = changed(base(own, before, head), change);
              first.set(own.isNull() && !isNew() && !next.objects().isEmpty());
              after.putAll(next.shared());
              boolean empty =
                  own.isNull()
                      && next.objects().isEmpty()
                      && next.identities().isEmpty()
                      && next.kinds().isEmpty();
              return empty
                  ? own
                  : BaseForm.write(
                      next,
                      checkout == null ? "" : checkout.root().toString(),
                      head,
                      left(own, head));
            });
    if (checkout != null) {
      checkout.markUsed();
    }
    if (!after.equals(before)) {
      share(before, after);
    }
    if (first.get()) {
      tidy();
    }
  }

  /** Leaves what other managers have written about other guests meanwhile. */
  private void share(Map<Integer, SharedGuest> before, Map<Integer, SharedGuest> after) {
    store.change(
        SHARED,
        document -> {
          Map<Integer, SharedGuest> all = BaseForm.readShared(document);
          all.keySet().removeIf(vmid -> before.containsKey(vmid) && !after.containsKey(vmid));
          after.forEach((vmid, guest) -> {
            if (!guest.equals(before.get(vmid))) {
              all.put(vmid, guest);
            }
          });
          return BaseForm.writeShared(all);
        });
  }

  /** A build server makes a new checkout for each job. */
  private void tidy() {
    if (checkout == null || !(home().plain() instanceof FileStore files)) {
      return;
    }
    try (Stream<Path> all = Files.list(files.folder().resolve(OF_FOLDERS))) {
      for (Path file : all.filter(one -> one.toString().endsWith(".json")).toList()) {
        String name = String.valueOf(file.getFileName()).replace(".json", "");
        if (Files.getLastModifiedTime(file).toInstant().isBefore(Instant.now().minus(ABANDONED))
            && Files.notExists(
                Path.of(files.read(OF_FOLDERS + name).asObject().text(BaseForm.FOLDER, "")))) {
          Files.delete(file);
          Files.deleteIfExists(file.resolveSibling(name + ".lock"));
        }
      }
    } catch (IOException | UncheckedIOException unusable) {
      // The next new checkout tries again.
    }
  }
}
