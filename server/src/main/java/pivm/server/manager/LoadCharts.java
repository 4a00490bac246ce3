package pivm.server.manager;

import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.DoubleFunction;
import java.util.function.ToDoubleFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.FileSystemUse;
import pivm.engine.model.inventory.NodeConditions.RunningTask;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.load.GuestLoad;
import pivm.engine.model.load.LoadFigure;
import pivm.engine.model.load.LoadSeries;
import pivm.engine.model.load.LoadSeries.Point;
import pivm.engine.model.load.NodeLoad;
import pivm.engine.model.load.Shortage;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.report.DateText;
import pivm.engine.report.LoadText;
import pivm.engine.report.plan.DiskGrowth;
import pivm.engine.text.SpelledNumbers;
import pivm.server.service.LoadView;
import pivm.server.service.LoadView.Chart;
import pivm.server.service.LoadView.Span;

/** Prepares the load statistics shown on the page of a guest or node. */
final class LoadCharts {
  private static final int HOUR = 3600;
  private static final int MINUTE = 60;
  private static final int QUARTER = 900;
  private static final int DAY = 24 * HOUR;
  private static final int WEEK = 7 * DAY;

  private final LoadSeries series;
  private final LoadSeries week;
  private final long end;

  private LoadCharts(LoadSeries series, @Nullable LoadSeries week) {
    this.series = series;
    this.week = week == null ? new LoadSeries(List.of()) : week;
    this.end = series.points().getLast().time();
  }

  /**
   * Returns null if the guest isn't running.
   *
   * @param week null if it could not be read
   */
  static @Nullable LoadView of(
      GuestLoad load,
      @Nullable LoadSeries week,
      ObservedGuest guest,
      List<LoadView.Growth> growths,
      DateText dates) {
    if (!guest.running()) {
      return null;
    }
    LoadSeries series = load.series();
    String unchecked = LoadText.unknownFileSystems(guest, load);
    return new LoadView(
        load.full().isEmpty() ? new LoadText(dates).shortage(load) : "is running out of disk space",
        load.full().isEmpty()
            ? load.shortages().stream().findFirst().map(LoadView.Scarcity::of).orElse(null)
            : null,
        new LoadText(dates).summary(load) + (unchecked == null ? "" : " " + unchecked),
        growths,
        mark(series, load.node(), dates),
        series == null || series.start(LoadFigure.CPU) == null
            ? List.of()
            : new LoadCharts(series, week).ofGuest(load.maxMemory()));
  }

  /**
   * Returns the load of a node.
   *
   * @param memory the memory size in bytes
   */
  static LoadView of(NodeLoad load, @Nullable LoadSeries week, long memory, DateText dates) {
    LoadSeries series = load.series();
    return new LoadView(
        new LoadText(dates).shortage(load),
        null,
        new LoadText(dates).summary(load),
        List.of(),
        mark(series, load, dates),
        series == null || series.start(LoadFigure.CPU) == null
            ? List.of()
            : new LoadCharts(series, week).ofNode(memory));
  }

  /**
   * Returns suggestions for growing a guest's full disks.
   *
   * @param entry null if the guest isn't in any manifest
   * @param edits true if the user may propose changes to the guest
   * @param automatic true if every run enlarges file systems with their disks
   */
  static List<LoadView.Growth> growths(
      GuestLoad load,
      ObservedGuest guest,
      @Nullable DesiredGuest entry,
      boolean edits,
      boolean automatic) {
    List<LoadView.Growth> growths = new ArrayList<>();
    for (FileSystemUse full : load.full()) {
      DiskGrowth growth = DiskGrowth.of(guest, full);
      String[] field = growth.field().split("=", 2);
      boolean offered = edits && entry != null && DeclaredFields.of(entry).containsKey(field[0]);
      if (offered
          && entry != null
          && !entry.settings().containsKey(growth.disks().getFirst().key())) {
        field[1] = growth.disks().getFirst().storage() + ":" + field[1];
      }
      growths.add(
          offered
              ? new LoadView.Growth(
                  growth.disks().getFirst().key(), field[0], field[1], growth.inside(automatic))
              : new LoadView.Growth(
                  "",
                  "",
                  "",
                  growth.text(
                      "pivm guest set " + (entry == null ? "--direct " : "") + guest.vmid())));
    }
    return growths.stream().distinct().toList();
  }

  /** Marks the task mentioned in the summary if that task started within the last hour. */
  private static LoadView.@Nullable Mark mark(
      @Nullable LoadSeries series, @Nullable NodeLoad node, DateText dates) {
    if (series == null
        || node == null
        || node.tasks().isEmpty()
        || series.ongoing().stream().noneMatch(one -> one.figure() == LoadFigure.DISK_WAIT)) {
      return null;
    }
    RunningTask task = node.tasks().getFirst();
    long ago = series.points().getLast().time() - task.since().getEpochSecond();
    String label =
        (task.type().equals("vzdump") ? "backup" : task.type())
            + (task.id().isEmpty() ? "" : " of " + task.id());
    return ago > HOUR
        ? null
        : new LoadView.Mark(
            dates.since(task.since()) + " " + label, (int) (1000 - 1000 * Math.max(0, ago) / HOUR));
  }

  private List<Chart> ofGuest(long memory) {
    List<Chart> charts = new ArrayList<>();
    charts.add(size("Memory", LoadFigure.MEMORY, memory));
    charts.add(share("CPU", "of its cores", LoadFigure.CPU));
    charts.addAll(waits("Waits for its disk"));
    charts.add(rate("Disk I/O", LoadFigure.DISK_READ, LoadFigure.DISK_WRITE));
    charts.add(rate("Network traffic", LoadFigure.NETWORK_IN, LoadFigure.NETWORK_OUT));
    return charts;
  }

  /** Proxmox records no disk traffic for nodes. */
  private List<Chart> ofNode(long memory) {
    List<Chart> charts = waits("Waits for disks");
    charts.add(share("CPU", "of its cores", LoadFigure.CPU));
    charts.add(size("Memory", LoadFigure.NODE_MEMORY, memory));
    Double root = series.now(LoadFigure.ROOT_SIZE);
    if (root != null) {
      charts.add(size("System disk", LoadFigure.ROOT_USED, root.longValue()));
    }
    charts.add(rate("Network traffic", LoadFigure.NETWORK_IN, LoadFigure.NETWORK_OUT));
    return charts;
  }

  /**
   * I/O pressure is always shown; memory and CPU pressure are only shown if they were high during
   * the day.
   */
  private List<Chart> waits(String disks) {
    Set<LoadFigure> figures = new LinkedHashSet<>();
    series.shortages().forEach(one -> figures.add(one.figure()));
    figures.remove(LoadFigure.CPU);
    if (series.start(LoadFigure.DISK_WAIT) != null) {
      figures.add(LoadFigure.DISK_WAIT);
    }
    List<Chart> charts = new ArrayList<>();
    for (LoadFigure figure : figures) {
      String title =
          switch (figure) {
            case MEMORY_WAIT -> "Waits for memory";
            case CPU_WAIT -> "Waits for a CPU";
            default -> disks;
          };
      charts.add(share(title, "of the time", figure));
    }
    return charts;
  }

  /**
   * If the size was lowered this week, the scale still holds the earlier one, and a line shows it.
   */
  private Chart size(String title, LoadFigure figure, long total) {
    Double used = series.now(figure);
    double most = highest(point -> value(point, figure));
    double limit =
        figure == LoadFigure.MEMORY ? highest(point -> value(point, LoadFigure.MEMORY_LIMIT)) : 0;
    long top = Math.max(total, (long) Math.max(limit, most));
    return chart(
        title,
        used == null ? "unknown" : SpelledNumbers.roughly(used.longValue()),
        "of " + SpelledNumbers.roughly(total),
        SpelledNumbers.roughly(top),
        figure == LoadFigure.ROOT_USED ? null : shortSince(LoadFigure.MEMORY_WAIT),
        (double) Math.max(1, top),
        point -> value(point, figure),
        limit > total);
  }

  private Chart share(String title, String note, LoadFigure figure) {
    Double now = series.now(figure);
    return chart(
        title,
        now == null ? "unknown" : Math.round(now * 100) + " %",
        note
            + usually("; ", point -> value(point, figure), share -> Math.round(share * 100) + " %"),
        "100 %",
        shortSince(figure),
        1,
        point -> value(point, figure),
        false);
  }

  private @Nullable Instant shortSince(LoadFigure figure) {
    return series.ongoing().stream()
        .filter(one -> one.figure() == figure)
        .findFirst()
        .map(Shortage::since)
        .orElse(null);
  }

  /** Returns the median for the week, provided that at least one day's data was recorded. */
  private String usually(
      String separator, ToDoubleFunction<Point> value, DoubleFunction<String> text) {
    List<Point> known =
        week.points().stream()
            .filter(point -> Double.isFinite(value.applyAsDouble(point)))
            .toList();
    if (known.isEmpty() || known.getLast().time() - known.getFirst().time() < DAY) {
      return "";
    }
    return separator
        + "usually "
        + text.apply(known.stream().mapToDouble(value).sorted().toArray()[known.size() / 2]);
  }

  /** The chart's scale goes up to the highest value of the week. */
  private Chart rate(String title, LoadFigure one, LoadFigure other) {
    ToDoubleFunction<Point> sum = point -> value(point, one) + value(point, other);
    double most = highest(sum);
    Double first = series.now(one);
    Double second = series.now(other);
    String now =
        first == null || second == null
            ? "unknown"
            : SpelledNumbers.roughly((long) (first + second)) + "/s";
    return chart(
        title,
        now,
        usually("", sum, bytes -> SpelledNumbers.roughly((long) bytes) + "/s"),
        SpelledNumbers.roughly((long) Math.max(1, most)) + "/s",
        null,
        Math.max(1, most),
        sum,
        false);
  }

  private double highest(ToDoubleFunction<Point> value) {
    return Stream.concat(series.points().stream(), week.points().stream())
        .mapToDouble(value)
        .filter(Double::isFinite)
        .max()
        .orElse(1);
  }

  private static double value(Point point, LoadFigure figure) {
    Double value = point.values().get(figure);
    return value == null ? Double.NaN : value;
  }

  private Chart chart(
      String title,
      String now,
      String note,
      String top,
      @Nullable Instant since,
      double full,
      ToDoubleFunction<Point> value,
      boolean showsLimit) {
    BiFunction<LoadSeries, Period, Span> span =
        (recorded, period) ->
            new Span(
                averages(recorded, period, full, value),
                since == null ? -1 : period.index(since.getEpochSecond() - end),
                showsLimit
                    ? averages(
                        recorded, period, full, point -> value(point, LoadFigure.MEMORY_LIMIT))
                    : List.of());
    return new Chart(
        title,
        now,
        note,
        top,
        Instant.ofEpochSecond(end),
        span.apply(series, new Period(HOUR, MINUTE)),
        span.apply(series, new Period(DAY, QUARTER)),
        span.apply(week, new Period(WEEK, HOUR)));
  }

  /** A chart's length, and that of its intervals, in seconds. */
  private record Period(int length, int step) {
    /** Returns the interval of a time, which is relative to the end. */
    int index(long time) {
      return Math.clamp((time + length - 1) / step, 0, length / step - 1);
    }
  }

  /** Averages the values within each time interval. */
  private List<Integer> averages(
      LoadSeries recorded, Period period, double full, ToDoubleFunction<Point> value) {
    int count = period.length() / period.step();
    long start = end - period.length();
    double[] sums = new double[count];
    int[] known = new int[count];
    for (Point point : recorded.points()) {
      int index = (int) Math.floorDiv(point.time() - start - 1, (long) period.step());
      double one = value.applyAsDouble(point);
      if (index >= 0 && index < count && Double.isFinite(one)) {
        sums[index] += one;
        known[index]++;
      }
    }
    List<Integer> values = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      double share = known[i] == 0 ? -1 : sums[i] / known[i] / full;
      values.add(share < 0 ? -1 : (int) Math.round(1000 * Math.min(1, share)));
    }
    return values;
  }
}
