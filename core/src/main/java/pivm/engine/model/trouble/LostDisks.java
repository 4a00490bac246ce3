package pivm.engine.model.trouble;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;
import pivm.engine.model.inventory.ClusterHealth;
import pivm.engine.model.inventory.ClusterHealth.Risk;

/**
 * The failing disks that a node no longer shows. A dead disk drops off its bus, but so does one
 * that was taken out, so each is only named for a while, or until another disk arrives.
 */
public record LostDisks(List<Lost> disks) {
  public static final LostDisks NONE = new LostDisks(List.of());

  private static final Duration NAMED_FOR = Duration.ofDays(7);

  /**
   * @param missed the first reading without it
   */
  public record Lost(PhysicalDisk disk, String faults, Instant missed) {
    private boolean isRecent(Instant now) {
      return missed.plus(NAMED_FOR).isAfter(now);
    }
  }

  /**
   * @param read when the earlier disks were read
   */
  public LostDisks after(
      List<PhysicalDisk> earlier, Instant read, List<PhysicalDisk> present, Instant now) {
    Stream<Lost> added =
        earlier.stream()
            .filter(one -> one.among(present) == null)
            .map(one -> new Lost(one, one.faults(read, false), now))
            .filter(one -> !one.faults.isEmpty());
    return new LostDisks(
        Stream.concat(disks.stream(), added)
            .filter(one -> one.isRecent(now) && one.disk.among(present) == null)
            .skip(present.stream().filter(one -> one.among(earlier) == null).count())
            .toList());
  }

  /**
   * @param accepted as in {@link PhysicalDisk#risk}
   */
  public List<Risk> risks(String node, Instant now, String accepted) {
    return disks.stream()
        .filter(one -> one.isRecent(now) && !one.disk.isNamedIn(accepted))
        .map(one ->
            new Risk(
                "disk " + one.disk.serial() + " on " + node,
                node,
                ClusterHealth.Cause.DISK_FAILING,
                null,
                "missing since %s; before that, as %s: %s; replace it, unless you have taken it out"
                    .formatted(one.missed, one.disk.path(), one.faults)))
        .toList();
  }
}
