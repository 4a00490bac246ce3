package pivm.engine.kinds.guest.compare;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.Finding;
import pivm.engine.model.plan.DeclaredBefore;
import pivm.proxmox.config.GuestConfig;

/**
 * Prevents PIVM from writing values that its tables can't validate. A manifest may only declare
 * such a value if the guest already has it.
 */
public final class UnknownValueGuard {
  private UnknownValueGuard() {}

  /**
   * Replaces each difference that would write an unverified value with an explanation of why that
   * value is skipped.
   */
  static List<KeyDifference> refused(
      List<KeyDifference> differences, SortedMap<String, Finding> doubts) {
    return doubts.isEmpty()
        ? differences
        : differences.stream().map(difference -> refused(difference, doubts)).toList();
  }

  /**
   * Returns the findings for settings that differ between the guest and its entry.
   *
   * @param doubts the unverified values to check
   */
  public static List<Finding> unmet(
      DesiredGuest guest,
      SortedMap<String, Finding> doubts,
      GuestConfig config,
      Inventory inventory) {
    return new GuestDiff(guest, config, inventory, DeclaredBefore.UNKNOWN, true)
        .differences().stream()
            .filter(KeyDifference.Impossible.class::isInstance)
            .map(one -> doubts.get(((KeyDifference.Impossible) one).key()))
            .filter(Objects::nonNull)
            .distinct()
            .toList();
  }

  private static KeyDifference refused(KeyDifference difference, Map<String, Finding> doubts) {
    @Nullable String written =
        switch (difference) {
          case KeyDifference.Set set -> set.key();
          case KeyDifference.Delete delete -> delete.key();
          case KeyDifference.Options options -> options.key();
          case KeyDifference.Keep _,
              KeyDifference.Grow _,
              KeyDifference.Move _,
              KeyDifference.Purge _ ->
              null;
          case KeyDifference.Waiting _, KeyDifference.NeedsStop _, KeyDifference.Impossible _ ->
              null;
          case KeyDifference.Reported _ -> null;
        };
    if (written == null) {
      return difference;
    }
    Finding doubt = doubts.get(written);
    return doubt == null ? difference : new KeyDifference.Impossible(written, sentence(doubt));
  }

  public static String sentence(Finding doubt) {
    return doubt.message()
        + " ("
        + doubt.place()
        + "); this value is only accepted if the guest already has it";
  }
}
