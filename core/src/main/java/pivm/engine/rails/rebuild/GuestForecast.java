package pivm.engine.rails.rebuild;

import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.backup.GuestBackup;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.Storage;
import pivm.engine.text.Worded;

/**
 * How one guest would come back.
 *
 * @param replica the node whose replica has its disks; null for none
 * @param dataFrom the time of its backup or replica; null if it uses neither
 * @param missing why it doesn't come back, or which data or files it lacks
 * @param notes what else is different afterwards
 */
public record GuestForecast(
    ObservedGuest guest,
    Result result,
    GuestSource source,
    @Nullable String replica,
    @Nullable Instant dataFrom,
    List<String> missing,
    List<String> notes) {
  /** The outcomes, worst first. */
  public enum Result implements Worded {
    LOST,
    /** It lacks some of its data, or a file without which it doesn't start. */
    INCOMPLETE,
    UNKNOWN,
    COMES_BACK
  }

  static GuestForecast lost(ObservedGuest guest, String reason) {
    return withoutBackup(guest, Result.LOST, new GuestSource.Nothing(reason), reason);
  }

  static GuestForecast unknown(ObservedGuest guest, String reason) {
    return withoutBackup(guest, Result.UNKNOWN, new GuestSource.Unknown(reason), reason);
  }

  private static GuestForecast withoutBackup(
      ObservedGuest guest, Result result, GuestSource source, String reason) {
    return new GuestForecast(guest, result, source, null, null, List.of(reason), List.of());
  }

  /** Returns null unless it is restored. */
  public Storage.@Nullable Volume backup() {
    return source instanceof GuestSource.Backup found ? found.volume() : null;
  }

  /** True if something is lost, and no tag says that this is intended. */
  boolean isHarmed() {
    return result == Result.INCOMPLETE
        || (result == Result.LOST && !guest.tags().contains(GuestBackup.EXEMPT_TAG));
  }
}
