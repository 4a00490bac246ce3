package pivm.server.page;

import java.util.List;
import org.jspecify.annotations.Nullable;
import pivm.server.service.LoadView;
import pivm.server.service.LoadView.Chart;
import pivm.server.service.LoadView.Span;

/**
 * The load of a guest or node: a row for each figure, with a chart of the last hour and the last
 * day.
 */
final class LoadTable {
  private static final int WIDTH = 300;
  private static final int HEIGHT = 46;

  private LoadTable() {}

  static Html of(@Nullable LoadView load) {
    if (load == null) {
      return Html.NONE;
    }
    return Html.of(
        "<section><h2>Load</h2><p>{}</p>{}{}</section>",
        load.summary(),
        load.growth().isEmpty() ? Html.NONE : Html.of("<p class=\"soft\">{}</p>", load.growth()),
        load.charts().isEmpty()
            ? Html.NONE
            : Html.of(
                """
                <table class="loads"><thead><tr><td></td><th scope="col">Last hour</th><th scope="col">Last 24 hours</th></tr></thead><tbody>{}</tbody></table>
                """,
                Html.all(load.charts().stream().map(LoadTable::row).toList())));
  }

  private static Html row(Chart chart) {
    return Html.of(
        "<tr{}><th"
            + " scope=\"row\">{}<strong>{}</strong><small>{}</small></th><td>{}</td><td>{}</td></tr>",
        chart.unusual() ? new Html(" class=\"hurts\"") : Html.NONE,
        chart.title(),
        chart.now(),
        chart.note(),
        drawn(chart.title() + ", last hour", chart.hour()),
        drawn(chart.title() + ", last 24 hours", chart.day()));
  }

  private static Html drawn(String label, Span span) {
    int since = span.since() < 0 ? span.values().size() : span.since();
    return Html.of(
        "<svg class=\"load\" viewBox=\"0 0 {} {}\" preserveAspectRatio=\"none\" role=\"img\""
            + " aria-label=\"{}\"><path class=\"wall\" d=\"M0 .5H{}\"/><path class=\"g\""
            + " d=\"{}\"/><path class=\"r\" d=\"{}\"/><path class=\"floor\" d=\"M0 {}H{}\"/></svg>",
        WIDTH,
        HEIGHT,
        label,
        WIDTH,
        area(span.values(), 0, since),
        area(span.values(), since, span.values().size()),
        HEIGHT,
        WIDTH);
  }

  /** Draws a column for each value, joined where values follow each other. */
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
