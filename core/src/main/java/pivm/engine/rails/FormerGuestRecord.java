package pivm.engine.rails;

import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * The history of a guest that does not exist.
 *
 * @param known the last time PIVM changed it; null if it never did
 * @param destroyed the time PIVM destroyed it on request; null if it did not, or has created it
 *     again since
 * @param lost true if it was lost with its cluster, and has not existed since
 */
public record FormerGuestRecord(
    @Nullable Instant known, @Nullable Instant destroyed, boolean lost) {
  public static final FormerGuestRecord UNKNOWN = new FormerGuestRecord(null, null);

  public FormerGuestRecord(@Nullable Instant known, @Nullable Instant destroyed) {
    this(known, destroyed, false);
  }

  /** Adds that a rebuild found the guest missing. */
  public FormerGuestRecord lostAt(Instant time) {
    return known != null && known.isAfter(time) ? this : new FormerGuestRecord(known, null, true);
  }
}
