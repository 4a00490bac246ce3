package pivm.engine.run.workers.oci;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.time.Instant;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.manifest.ImageReference;
import pivm.engine.store.RecordCodec;
import pivm.engine.store.Store;
import pivm.proxmox.TimeSource;
import pivm.proxmox.json.Json;

/** Finds out which image a reference stands for, and remembers answers to spare the registries. */
public final class TagDigests {
  private static final String DOCUMENT = "images/tags";
  private static final Duration ANSWER_LASTS = Duration.ofMinutes(15);
  private static final Duration PROBLEM_LASTS = Duration.ofMinutes(5);
  private static final Duration KEPT = Duration.ofDays(30);

  private final RegistryClient registries;
  private final Store store;
  private final TimeSource time;

  /**
   * @param listed the digest that the tag last pointed to, which may be that of an index
   * @param digest the digest of the architecture's image in it
   * @param problem why the last question wasn't answered; null if it was
   */
  record Lookup(Instant at, String listed, String digest, @Nullable String problem) {}

  public TagDigests(RegistryClient registries, Store store, TimeSource time) {
    this.registries = registries;
    this.store = store;
    this.time = time;
  }

  /**
   * @param enough tells whether an answer from the last minutes is good enough
   */
  Lookup of(ImageReference image, String architecture, Predicate<Lookup> enough) {
    String key = image.text() + " " + architecture;
    Instant now = time.now();
    Lookup last =
        store.local().read(DOCUMENT).asObject().get(key) instanceof Json.Obj kept
            ? read(kept)
            : new Lookup(Instant.EPOCH, "", "", null);
    if (enough.test(last)
        && Duration.between(last.at(), now)
                .abs()
                .compareTo(last.problem() == null ? ANSWER_LASTS : PROBLEM_LASTS)
            < 0) {
      return last;
    }
    Lookup found;
    try {
      String listed = image.pinned() ? image.digest() : registries.digestOfTag(image);
      found =
          new Lookup(
              now,
              listed,
              listed.equals(last.listed())
                  ? last.digest()
                  : registries.digestFor(image.at(listed), architecture),
              null);
    } catch (IOException unanswered) {
      found =
          new Lookup(now, last.listed(), last.digest(), String.valueOf(unanswered.getMessage()));
    }
    keep(key, found);
    return found;
  }

  private static Lookup read(Json.Obj kept) {
    return RecordCodec.COMMON.read(Lookup.class, kept);
  }

  private synchronized void keep(String key, Lookup found) {
    try {
      store
          .local()
          .change(
              DOCUMENT,
              before -> {
                var all = new TreeMap<>(before.asObject().members());
                all.values()
                    .removeIf(one -> read(one.asObject()).at().plus(KEPT).isBefore(found.at()));
                all.put(key, RecordCodec.COMMON.write(found));
                return new Json.Obj(all);
              });
    } catch (UncheckedIOException unwritable) {
      // Plans also work without a writable state folder.
      return;
    }
  }
}
