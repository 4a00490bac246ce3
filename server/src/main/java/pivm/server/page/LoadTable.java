package pivm.server.page;

import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Function;
import pivm.server.service.LoadView;
import pivm.server.service.LoadView.Chart;
import pivm.server.service.LoadView.Mark;
import pivm.server.service.LoadView.Span;

/**
 * Shows the load of a guest or node, with one row per metric and charts for the last hour, day and
 * week.
 */
final class LoadTable {
  private static final int HEIGHT = 1000;
  private static final Duration HOUR = Duration.ofHours(1);
  private static final Duration DAY = Duration.ofDays(1);
  private static final Duration WEEK = Duration.ofDays(7);

  /** Something that happened, which is drawn as a numbered line across the charts. */
  record Moment(Instant at, String label) {}

  private final Instant end;
  private final List<Moment> moments = new ArrayList<>();

  private LoadTable(LoadView load, List<Moment> changes) {
    end = load.charts().getFirst().end();
    Mark task = load.mark();
    if (task != null) {
      moments.add(
          new Moment(
              end.minus(HOUR.multipliedBy(1000L - task.at()).dividedBy(1000)), task.label()));
    }
    changes.stream().filter(one -> one.at().isAfter(end.minus(WEEK))).forEach(moments::add);
  }

  /**
   * @param changes newest first
   */
  static Html of(LoadView load, Html summary, List<Moment> changes) {
    return Html.of(
        "<section class=\"panel load-panel\"><header><h2>Load</h2></header>{}{}</section>",
        summary,
        load.charts().isEmpty() ? Html.NONE : new LoadTable(load, changes).table(load.charts()));
  }

  /** Highlights a shortage, followed by its remedy. */
  static Html summary(LoadView load, Html remedy) {
    return load.shortage() == null
        ? plainSummary(load)
        : Html.of("<div class=\"guest-notice\"><p>{}</p>{}</div>", load.summary(), remedy);
  }

  static Html plainSummary(LoadView load) {
    return Html.of("<p class=\"load-summary soft\">{}</p>", load.summary());
  }

  private Html table(List<Chart> charts) {
    return Html.of(
        """
        <table class="load-table"><thead><tr><td></td><th scope="col">Hour{}</th><th scope="col">Day{}</th><th scope="col">Week{}</th></tr></thead><tbody>{}</tbody><tfoot><tr><td></td>{}{}{}</tr></tfoot></table>{}
        """,
        flags(HOUR),
        flags(DAY),
        flags(WEEK),
        Html.each(charts, this::row),
        axis(HOUR, MomentText::clock),
        axis(DAY, MomentText::clock),
        axis(WEEK, at -> MomentText.weekday(LocalDate.ofInstant(at, ZoneId.systemDefault()))),
        Html.ifAny(
            "<ol class=\"load-key\" aria-label=\"Marked on the charts\">{}</ol>",
            Html.each(moments, one -> Html.of("<li>{}</li>", one.label()))));
  }

  private Html axis(Duration length, Function<Instant, String> text) {
    return Html.of(
        "<td><small class=\"load-axis\"><span>{}</span> <span>{}</span> <span>now</span></small></td>",
        text.apply(end.minus(length)),
        text.apply(end.minus(length.dividedBy(2))));
  }

  private Html flags(Duration length) {
    return Html.onlyIf(
        !moments.isEmpty(),
        "<svg class=\"load-flags\" aria-hidden=\"true\">{}</svg>",
        within(
            length,
            (number, x) ->
                Html.of(
                    "<circle cx=\"{}%\" cy=\"9\" r=\"9\"/><text x=\"{}%\" y=\"13\">{}</text>",
                    x, x, number)));
  }

  /**
   * Draws the moments of a period, the newest on top. The statistics lag, so a moment after their
   * end stands at the right edge.
   *
   * @param drawing gets a moment's number, and its position in percent
   */
  private Html within(Duration length, BiFunction<Integer, Double, Html> drawing) {
    List<Html> drawn = new ArrayList<>();
    for (int number = moments.size(); number > 0; number--) {
      long ago = Math.max(0, Duration.between(moments.get(number - 1).at(), end).toSeconds());
      if (ago <= length.toSeconds()) {
        drawn.add(
            drawing.apply(number, Math.round(1000 - 1000.0 * ago / length.toSeconds()) / 10.0));
      }
    }
    return Html.all(drawn);
  }

  private Html row(Chart chart) {
    return Html.of(
        "<tr{}><th scope=\"row\">{}<br><strong>{}</strong> <small>{}</small></th><td>{}</td><td><small class=\"load-scale\">{}</small>{}</td><td>{}</td></tr>",
        Html.onlyIf(chart.unusual(), " class=\"is-short\""),
        chart.title(),
        chart.now(),
        chart.note(),
        drawn(chart.title() + ", last hour", chart.hour(), HOUR),
        chart.top(),
        drawn(chart.title() + ", last 24 hours", chart.day(), DAY),
        drawn(chart.title() + ", last week", chart.week(), WEEK));
  }

  private Html drawn(String label, Span span, Duration length) {
    int count = span.values().size();
    int since = span.since() < 0 ? count : span.since();
    return Html.of(
        """
        <svg class="load-chart" role="img" aria-label="{}"><svg viewBox="0 0 {} {}" preserveAspectRatio="none">{}{}{}</svg>{}</svg>\
        """,
        label,
        2 * count,
        HEIGHT,
        series("ceiling", span.limits(), 0, span.limits().size()),
        series("usual", span.values(), 0, since),
        series("unusual", span.values(), since, count),
        within(
            length,
            (_, x) -> Html.of("<line x1=\"{}%\" x2=\"{}%\" y1=\"-16\" y2=\"100%\"/>", x, x)));
  }

  /** Draws a line and the area below it, two units for each value. Unread values leave a gap. */
  private static Html series(String style, List<Integer> values, int from, int to) {
    var area = new StringBuilder();
    var line = new StringBuilder();
    int start = 0;
    for (int i = from; i < to; i++) {
      if (values.get(i) < 0) {
        continue;
      }
      int y = HEIGHT - values.get(i);
      if (i == from || values.get(i - 1) < 0) {
        area.append('M').append(2 * i).append(' ').append(HEIGHT).append(' ');
        start = line.append('M').length();
        line.append(2 * i).append(' ').append(y);
      }
      line.append(' ').append(2 * i + 1).append(' ').append(y);
      if (i + 1 == to || values.get(i + 1) < 0) {
        line.append("h1");
        area.append(line, start, line.length()).append('V').append(HEIGHT).append('z');
      }
    }
    return Html.onlyIf(
        !line.isEmpty(), "<g class=\"{}\"><path d=\"{}\"/><path d=\"{}\"/></g>", style, area, line);
  }
}
