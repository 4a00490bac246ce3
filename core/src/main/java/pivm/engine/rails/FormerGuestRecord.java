package pivm.engine.rails;

import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * The history of a guest that does not exist.
 *
 * @param known the last time PIVM changed it; null if it never did
 * @param destroyed the time PIVM destroyed it on request; null if it did not, or has created it
 *     again since
 */
public record FormerGuestRecord(@Nullable Instant known, @Nullable Instant destroyed) {
  public static final FormerGuestRecord UNKNOWN = new FormerGuestRecord(null, null);
}
