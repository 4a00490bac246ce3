package pivm.engine.rails.rebuild;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.backup.RehearsalResult;
import pivm.engine.model.inventory.Storage;

/**
 * How long the restores take, one after another.
 *
 * @param total null if there are restores, and none of their guests was rehearsed
 * @param rehearsed the restores whose time was measured; the others are estimated from them, by
 *     size
 * @param bytes the size of all backups
 */
public record RebuildTime(@Nullable Duration total, int restores, int rehearsed, long bytes) {
  static RebuildTime of(List<GuestForecast> guests, Map<Integer, RehearsalResult> rehearsals) {
    Duration restoring = Duration.ZERO;
    Duration starting = Duration.ZERO;
    int restores = 0;
    int rehearsed = 0;
    long bytes = 0;
    long measured = 0;
    for (GuestForecast one : guests) {
      Storage.Volume backup = one.backup();
      if (backup == null) {
        continue;
      }
      restores++;
      bytes += backup.size();
      RehearsalResult rehearsal = rehearsals.get(one.guest().vmid());
      if (rehearsal != null && !rehearsal.failed()) {
        rehearsed++;
        measured += backup.size();
        restoring = restoring.plus(rehearsal.restoring());
        starting = starting.plus(rehearsal.starting());
      }
    }
    if (measured == 0) {
      return new RebuildTime(restores == 0 ? Duration.ZERO : null, restores, 0, bytes);
    }
    Duration starts = starting.multipliedBy(restores).dividedBy(rehearsed);
    return new RebuildTime(
        starts.plusMillis(Math.round((double) restoring.toMillis() * bytes / measured)),
        restores,
        rehearsed,
        bytes);
  }
}
