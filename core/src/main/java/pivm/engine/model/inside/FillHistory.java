package pivm.engine.model.inside;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * How a file system has filled up over the last days.
 *
 * @param samples the oldest first
 */
public record FillHistory(String path, List<Sample> samples) {
  private static final Duration APART = Duration.ofHours(12);
  private static final Duration KEPT = Duration.ofDays(30);
  private static final Duration STEADY = Duration.ofDays(3);
  private static final int MOST = 8;

  /**
   * @param used bytes
   */
  public record Sample(Instant at, long used) {
    private double bytesPerSecondUntil(Sample later) {
      return (double) (later.used - used) / Duration.between(at, later.at).toSeconds();
    }
  }

  FillHistory with(Sample now) {
    var all = new ArrayList<>(samples);
    all.removeIf(one -> one.at.isAfter(now.at) || one.at.plus(KEPT).isBefore(now.at));
    if (all.isEmpty() || !all.getLast().at.plus(APART).isAfter(now.at)) {
      all.add(now);
    }
    return new FillHistory(
        path, List.copyOf(all.subList(Math.max(0, all.size() - MOST), all.size())));
  }

  /** True if it has stayed within a hundredth of its size for days, as a recorder's disk does. */
  boolean isSteady(Sample now, long size) {
    return !samples.isEmpty()
        && !samples.getFirst().at.plus(STEADY).isAfter(now.at)
        && samples.stream().allMatch(one -> Math.abs(one.used - now.used) <= size / 100);
  }

  /**
   * Returns the time until it is full; null unless it has grown in both halves of its history. The
   * slower half counts, so that one large download predicts nothing.
   */
  @Nullable Duration untilFull(Sample now, long free) {
    List<Sample> earlier =
        samples.stream().filter(one -> one.at.plus(APART.dividedBy(2)).isBefore(now.at)).toList();
    if (earlier.size() < 2) {
      return null;
    }
    Sample middle = earlier.get(earlier.size() / 2);
    double rate =
        Math.min(earlier.getFirst().bytesPerSecondUntil(middle), middle.bytesPerSecondUntil(now));
    return rate > 0 ? Duration.ofSeconds((long) (free / rate)) : null;
  }
}
