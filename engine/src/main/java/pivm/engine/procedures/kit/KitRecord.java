package pivm.engine.procedures.kit;

import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.store.RecordCodec;
import pivm.engine.store.Store;
import pivm.proxmox.json.Json;

/**
 * What a cluster's store remembers of its last kit. It has no secrets.
 *
 * @param copies the newest file at each destination
 * @param verified when a person's offline key last opened a kit; null if the present key never did
 */
public record KitRecord(KitSummary summary, List<Copy> copies, @Nullable Instant verified) {
  private static final String DOCUMENT = "kit";

  /**
   * A kit at a destination.
   *
   * @param digest identifies its contents
   * @param checksum identifies the encrypted file
   * @param risk why it would be lost with the cluster; null if PIVM knows no reason
   */
  public record Copy(
      String destination,
      String file,
      Instant written,
      String digest,
      String checksum,
      @Nullable String risk) {
    public String path() {
      return destination
          + (destination.endsWith("/") || destination.endsWith(":") ? "" : "/")
          + file;
    }
  }

  /** Returns null if no kit has been written. */
  public static @Nullable KitRecord read(Store store) {
    return read(store.read(DOCUMENT));
  }

  private static @Nullable KitRecord read(Json stored) {
    return stored.isNull() ? null : RecordCodec.COMMON.read(KitRecord.class, stored.asObject());
  }

  /** True if a copy with the last kit's contents isn't known to be lost with the cluster. */
  public boolean isOffCluster() {
    return copies.stream()
        .anyMatch(copy -> copy.risk() == null && copy.digest().equals(copies.getFirst().digest()));
  }

  /** Records copies of a kit. The last few other destinations are remembered after them. */
  static void written(Store store, KitSummary summary, List<Copy> fresh) {
    store.change(
        DOCUMENT,
        stored -> {
          KitRecord before =
              Objects.requireNonNullElse(read(stored), new KitRecord(summary, List.of(), null));
          Stream<Copy> others =
              before.copies.stream()
                  .filter(old ->
                      fresh.stream().noneMatch(one -> one.destination().equals(old.destination())))
                  .limit(5);
          return RecordCodec.COMMON.write(
              new KitRecord(
                  summary,
                  Stream.concat(fresh.stream(), others).toList(),
                  before.summary.recipient().equals(summary.recipient()) ? before.verified : null));
        });
  }

  /** Records that a person has opened a kit, if the same key opens the last one. */
  public static void verified(Store store, KitSummary opened, Instant now) {
    store.change(
        DOCUMENT,
        stored -> {
          KitRecord before = read(stored);
          return before == null || !before.summary.recipient().equals(opened.recipient())
              ? stored
              : RecordCodec.COMMON.write(new KitRecord(before.summary, before.copies, now));
        });
  }
}
