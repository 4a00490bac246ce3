package pivm.engine.model.load;

import java.time.Duration;
import java.util.DoubleSummaryStatistics;
import java.util.List;
import java.util.Objects;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The load of a guest or node in each of the last four weeks.
 *
 * @param weeks the weeks that have figures, the oldest first
 */
public record LoadWeeks(List<Week> weeks) {
  private static final int WEEKS = 4;
  private static final long WEEK = Duration.ofDays(7).toSeconds();

  /**
   * All figures are shares from 0 to 1. Proxmox only keeps averages of half an hour or more for
   * this time, so the peaks leave out short bursts.
   */
  public record Week(double cpu, double cpuPeak, double memory, double memoryPeak) {}

  /**
   * @param month null if it can't be read
   * @param used the figure for the memory in use
   * @param memory the current size of the memory in bytes
   */
  public static LoadWeeks of(@Nullable LoadSeries month, LoadFigure used, long memory) {
    if (month == null || month.points().isEmpty() || memory == 0) {
      return new LoadWeeks(List.of());
    }
    long end = month.points().getLast().time();
    return new LoadWeeks(
        IntStream.range(0, WEEKS)
            .mapToObj(week -> week(month, end - (WEEKS - week) * WEEK, used, memory))
            .filter(Objects::nonNull)
            .toList());
  }

  private static @Nullable Week week(LoadSeries month, long start, LoadFigure used, long memory) {
    var cpu = new DoubleSummaryStatistics();
    var bytes = new DoubleSummaryStatistics();
    for (LoadSeries.Point point : month.points()) {
      Double share = point.values().get(LoadFigure.CPU);
      Double inUse = point.values().get(used);
      if (point.time() > start && point.time() <= start + WEEK && share != null && inUse != null) {
        cpu.accept(share);
        bytes.accept(inUse);
      }
    }
    return cpu.getCount() == 0
        ? null
        : new Week(
            cpu.getAverage(), cpu.getMax(), bytes.getAverage() / memory, bytes.getMax() / memory);
  }

  /** Returns the average share of the cores; -1 if there are no figures. */
  public double cpu() {
    return weeks.stream().mapToDouble(Week::cpu).average().orElse(-1);
  }

  /** Returns {@code CPU 4, 5, 9, 12 % (peak 60 %), memory 40, 41, 41, 48 % (peak 52 %)}. */
  public String text() {
    return weeks.isEmpty()
        ? "no figures"
        : "CPU "
            + percents(Week::cpu, Week::cpuPeak)
            + ", memory "
            + percents(Week::memory, Week::memoryPeak);
  }

  private String percents(ToDoubleFunction<Week> average, ToDoubleFunction<Week> peak) {
    return weeks.stream()
            .map(week -> String.valueOf(Math.round(100 * average.applyAsDouble(week))))
            .collect(Collectors.joining(", "))
        + " % (peak "
        + Math.round(100 * weeks.stream().mapToDouble(peak).max().orElse(0))
        + " %)";
  }
}
