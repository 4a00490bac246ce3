package pivm.engine.rails.rebuild;

import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import pivm.engine.rails.rebuild.GuestSource.Survival;

/**
 * What the last recovery kit offers.
 *
 * @param keys the fingerprint of each storage's encryption key in the kit; null if the kit is
 *     unknown
 * @param problems why it would not do
 */
public record KitFacts(@Nullable Map<String, String> keys, List<String> problems) {
  /** Proxmox shows {@code 1} for a key whose fingerprint it doesn't know. */
  Survival key(String storage, String needed) {
    if (keys == null) {
      return Survival.UNKNOWN;
    }
    String kept = keys.get(storage);
    return kept != null && (kept.equals("1") || needed.equals("1") || kept.equalsIgnoreCase(needed))
        ? Survival.SURVIVES
        : Survival.LOST;
  }
}
