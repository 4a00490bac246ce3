package pivm.server.page;

import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneId;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import pivm.server.service.LoadView;
import pivm.server.service.LoadView.Chart;
import pivm.server.service.LoadView.Mark;
import pivm.server.service.LoadView.Span;

/**
 * Shows the load of a guest or node, with one row per metric and charts for the last hour, day and
 * week.
 */
final class LoadTable {
  private static final int WIDTH = 300;
  private static final int HEIGHT = 46;

  private LoadTable() {}

  /**
   * @param remedy follows the summary
   */
  static Html of(@Nullable LoadView load, Html remedy) {
    if (load == null) {
      return Html.NONE;
    }
    Mark mark = load.mark();
    return Html.of(
        "<section><h2>Load</h2><p>{}</p>{}{}</section>",
        load.summary(),
        remedy,
        Html.when(
            !load.charts().isEmpty(),
            Html.of(
                """
                <table class="loads"><thead><tr><td></td><th scope="col">Last hour{}</th><th scope="col">Day</th><th scope="col">Week</th></tr></thead><tbody>{}</tbody>{}</table>
                """,
                mark == null ? Html.NONE : Html.of(" <span>{}</span>", mark.label()),
                Html.all(load.charts().stream().map(chart -> row(chart, mark)).toList()),
                load.charts().isEmpty() ? Html.NONE : times(load.charts().getFirst().end()))));
  }

  private static Html times(Instant end) {
    return Html.of(
        "<tfoot><tr><td></td>{}{}{}</tr></tfoot>",
        axis(end, Duration.ofHours(1), MomentText::clock),
        axis(end, Duration.ofDays(1), MomentText::clock),
        axis(
            end,
            Duration.ofDays(7),
            at -> MomentText.weekday(LocalDate.ofInstant(at, ZoneId.systemDefault()))));
  }

  private static Html axis(Instant end, Duration length, Function<Instant, String> text) {
    return Html.of(
        "<td><small class=\"axis\"><span>{}</span> <span class=\"wide\">{}</span> <span>now</span></small></td>",
        text.apply(end.minus(length)),
        text.apply(end.minus(length.dividedBy(2))));
  }

  private static Html row(Chart chart, @Nullable Mark mark) {
    return Html.of(
        "<tr{}><th scope=\"row\">{}<strong>{}</strong><small>{}</small></th><td><small class=\"scale\">{}</small>{}</td><td>{}</td><td>{}</td></tr>",
        Html.when(chart.unusual(), new Html(" class=\"hurts\"")),
        chart.title(),
        chart.now(),
        chart.note(),
        chart.top(),
        drawn(chart.title() + ", last hour", chart.hour(), mark),
        drawn(chart.title() + ", last 24 hours", chart.day(), null),
        drawn(chart.title() + ", last week", chart.week(), null));
  }

  private static Html drawn(String label, Span span, @Nullable Mark mark) {
    int since = span.since() < 0 ? span.values().size() : span.since();
    return Html.of(
        """
        <svg class="load" viewBox="0 0 300 46" preserveAspectRatio="none" role="img" aria-label="{}"><path class="wall" d="M0 .5H300M150 0V46"/><path class="g" d="{}"/><path class="r" d="{}"/><path class="floor" d="M0 46H300"/>{}</svg>\
        """,
        label,
        area(span.values(), 0, since),
        area(span.values(), since, span.values().size()),
        mark == null
            ? Html.NONE
            : Html.of("<path class=\"began\" d=\"M{} -6V46\"/>", mark.at() * WIDTH / 1000));
  }

  /** Draws a column for each value, and joins adjacent columns. */
  private static String area(List<Integer> values, int from, int to) {
    var path = new StringBuilder();
    double step = (double) WIDTH / values.size();
    boolean open = false;
    for (int i = from; i < to; i++) {
      int value = values.get(i);
      if (value >= 0) {
        path.append(open ? "V" : "M" + NodeMap.f(i * step) + " " + HEIGHT + "V")
            .append(NodeMap.f(HEIGHT - value * HEIGHT / 1000.0))
            .append('H')
            .append(NodeMap.f((i + 1) * step));
      } else if (open) {
        path.append('V').append(HEIGHT).append('z');
      }
      open = value >= 0;
    }
    return open ? path + "V" + HEIGHT + "z" : path.toString();
  }
}
