package pivm.engine.kinds.guest.compare;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.Finding;
import pivm.engine.model.plan.Base;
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
      List<KeyDifference> differences, SortedMap<String, Finding> warnings) {
    return warnings.isEmpty()
        ? differences
        : differences.stream().map(difference -> refused(difference, warnings)).toList();
  }

  /**
   * Returns the findings for settings that differ between the guest and its entry.
   *
   * @param warnings the unverified values to check
   */
  public static List<Finding> unmet(
      DesiredGuest guest,
      SortedMap<String, Finding> warnings,
      GuestConfig config,
      Inventory inventory) {
    return new GuestDiff(guest, config, inventory, Base.NONE, true)
        .differences().stream()
            .filter(KeyDifference.Impossible.class::isInstance)
            .map(one -> warnings.get(((KeyDifference.Impossible) one).key()))
            .filter(Objects::nonNull)
            .distinct()
            .toList();
  }

  private static KeyDifference refused(KeyDifference difference, Map<String, Finding> warnings) {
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
    Finding warning = warnings.get(written);
    return warning == null ? difference : new KeyDifference.Impossible(written, sentence(warning));
  }

  public static String sentence(Finding warning) {
    return warning.message()
        + " ("
        + warning.place()
        + "); this value is only accepted if the guest already has it";
  }
}
