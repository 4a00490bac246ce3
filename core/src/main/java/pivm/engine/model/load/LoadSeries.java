package pivm.engine.model.load;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Recorded statistics of a guest or node.
 *
 * @param points the points in chronological order, usually one for each minute; the last point
 *     always carries the time of the API response, even if it has no values
 */
public record LoadSeries(List<Point> points) {

  /**
   * The period, in seconds, over which the current value is averaged. A shortage that is
   * interrupted for no longer than this period still counts as continuous.
   */
  private static final long SPAN = 300;

  /** The age in seconds after which figures count as outdated. */
  private static final long OLD = 600;

  /**
   * @param time the time in seconds since 1970
   * @param values omits figures that were not recorded, for example while the guest was stopped
   */
  public record Point(long time, Map<LoadFigure, Double> values) {
    public Point {
      values = Map.copyOf(values);
    }
  }

  public LoadSeries {
    points = List.copyOf(points);
  }

  /** Returns the average of the last five minutes; null if nothing was recorded recently. */
  public @Nullable Double now(LoadFigure figure) {
    return points.isEmpty() ? null : average(figure, points.getLast().time() - OLD);
  }

  private @Nullable Double average(LoadFigure figure, long after) {
    long latest = Long.MIN_VALUE;
    double sum = 0;
    int count = 0;
    for (Point point : points.reversed()) {
      Double value = point.values().get(figure);
      if (point.time() < after || (count > 0 && point.time() <= latest - SPAN)) {
        break;
      }
      if (value != null) {
        latest = count == 0 ? point.time() : latest;
        sum += value;
        count++;
      }
    }
    return count == 0 ? null : sum / count;
  }

  /** Returns the time at which recording of the figure began; null if it was never recorded. */
  public @Nullable Instant start(LoadFigure figure) {
    return points.stream()
        .filter(point -> point.values().containsKey(figure))
        .findFirst()
        .map(point -> Instant.ofEpochSecond(point.time()))
        .orElse(null);
  }

  /**
   * Returns the shortages that lasted at least five minutes. Ongoing shortages come first, sorted
   * by severity, followed by past ones from newest to oldest.
   */
  public List<Shortage> shortages() {
    return Stream.of(
            LoadFigure.DISK_WAIT, LoadFigure.MEMORY_WAIT, LoadFigure.CPU, LoadFigure.CPU_WAIT)
        .flatMap(figure -> shortages(figure).stream())
        .sorted(
            Comparator.comparing((Shortage one) -> one.until() != null)
                .thenComparingDouble(LoadSeries::order))
        .toList();
  }

  /** Returns the ongoing shortages, worst first. */
  public List<Shortage> ongoing() {
    return shortages().stream().filter(one -> one.until() == null).toList();
  }

  private static double order(Shortage one) {
    Instant until = one.until();
    return until == null ? one.figure().unusual() / one.share() : -until.getEpochSecond();
  }

  private List<Shortage> shortages(LoadFigure figure) {
    List<Shortage> found = new ArrayList<>();
    List<Point> high = new ArrayList<>();
    long before = Long.MIN_VALUE;
    for (Point point : points) {
      Double value = point.values().get(figure);
      if (value != null && value >= figure.unusual()) {
        high.add(point);
      } else if (!high.isEmpty() && point.time() - high.getLast().time() > SPAN) {
        add(found, figure, high);
        high.clear();
      }
      before = point.time();
    }
    if (!high.isEmpty() && before - high.getLast().time() <= OLD) {
      add(found, figure, high);
    }
    return found;
  }

  private void add(List<Shortage> found, LoadFigure figure, List<Point> high) {
    long from = high.getFirst().time();
    long to = high.getLast().time();
    List<Double> values =
        points.stream()
            .filter(point -> point.time() >= from && point.time() <= to)
            .map(point -> point.values().get(figure))
            .filter(value -> value != null)
            .toList();
    double average = values.stream().mapToDouble(Double::doubleValue).average().orElse(0);
    if (to - from < SPAN - 60 || average < figure.unusual()) {
      return;
    }
    Double now = now(figure);
    Instant since = Instant.ofEpochSecond(from);
    boolean earlier = since.equals(start(figure));
    found.add(
        now != null && now >= figure.unusual() && points.getLast().time() - to <= OLD
            ? new Shortage(figure, now, since, null, earlier)
            : new Shortage(figure, average, since, Instant.ofEpochSecond(to), earlier));
  }
}
