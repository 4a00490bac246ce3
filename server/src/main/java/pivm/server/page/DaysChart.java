package pivm.server.page;

import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import pivm.server.service.HistoryView;
import pivm.server.service.HistoryView.Manual;
import pivm.server.service.HistoryView.Span;
import pivm.server.service.RunLine;

/**
 * A chart of the changes made in the last ten days. Each day with a change is drawn as a line from
 * midnight to midnight.
 */
final class DaysChart {
  private static final int DAYS = 10;
  private static final int LEFT = 70;
  private static final double HOUR = 1450 / 24.0;
  private static final int TOP = 14;
  private static final int LANE = 22;

  private static final Html LEGEND =
      new Html(
          """
          <p class="legend"><span><svg viewBox="0 0 22 12" width="22" height="12" aria-hidden="true"><rect class="g" y="3" width="6" height="6" rx="1"/><rect class="g" x="10" width="12" height="12" rx="1"/></svg>run; its area represents the number of guests</span>
          <span><svg viewBox="0 0 12 12" width="12" height="12" aria-hidden="true"><circle class="off approval" cx="6" cy="6" r="5"/></svg>changed manually</span>
          <span><svg viewBox="0 0 12 12" width="12" height="12" aria-hidden="true"><rect class="bad" width="12" height="12" rx="1.5"/></svg>run with a failure</span>
          <span><svg viewBox="0 0 24 12" width="24" height="12" aria-hidden="true"><rect class="keep" width="24" height="12"/></svg>maintenance window</span></p>
          """);

  private final ZoneId zone;
  private final List<LocalDate> days;

  private DaysChart(ZoneId zone, List<LocalDate> days) {
    this.zone = zone;
    this.days = days;
  }

  static Html of(HistoryView seen, Instant now, ZoneId zone) {
    LocalDate before = LocalDate.ofInstant(now, zone).minusDays(DAYS);
    List<LocalDate> days =
        Stream.concat(seen.runs().stream().map(RunLine::at), seen.manual().stream().map(Manual::at))
            .map(at -> LocalDate.ofInstant(at, zone))
            .filter(before::isBefore)
            .distinct()
            .sorted(Comparator.reverseOrder())
            .toList();
    return days.isEmpty() ? Html.NONE : new DaysChart(zone, days).drawn(seen);
  }

  private Html drawn(HistoryView seen) {
    List<Html> marks = new ArrayList<>();
    seen.windows().forEach(span -> marks.addAll(window(span)));
    for (int day = 0; day < days.size(); day++) {
      int top = TOP + day * LANE;
      marks.add(
          Html.of(
              "<path class=\"wall\" d=\"M{} {}H1520\"/><text class=\"lane\" x=\"0\""
                  + " y=\"{}\">{}</text>",
              LEFT,
              top + LANE,
              top + 15,
              MomentText.weekday(days.get(day))));
    }
    for (int hour = 0; hour <= 24; hour += 3) {
      marks.add(
          Html.of(
              "<text class=\"tick\" x=\"{}\" y=\"6\">{}:00</text>",
              Math.round(LEFT + hour * HOUR) - (hour == 24 ? 34 : 0),
              (hour < 10 ? "0" : "") + hour));
    }
    seen.runs().stream().filter(run -> lane(run.at()) >= 0).forEach(run -> marks.add(run(run)));
    seen.manual().stream()
        .filter(one -> lane(one.at()) >= 0)
        .forEach(one -> marks.add(manual(one)));
    return Html.of(
        "<div class=\"wide\"><section class=\"slide\" tabindex=\"0\" aria-label=\"The last ten days\"><svg"
            + " class=\"time\" viewBox=\"0 -4 1520 {}\">{}</svg></section>{}</div>",
        TOP + days.size() * LANE + 6,
        Html.all(marks),
        LEGEND);
  }

  /** Returns the chart row for a day; negative if the day isn't shown. */
  private int lane(Instant at) {
    return days.indexOf(LocalDate.ofInstant(at, zone));
  }

  private double x(Instant at) {
    ZonedDateTime local = at.atZone(zone);
    return LEFT + local.toLocalTime().toSecondOfDay() / 3600.0 * HOUR;
  }

  /** A maintenance window that spans midnight is drawn on both days. */
  private List<Html> window(Span span) {
    List<Html> parts = new ArrayList<>();
    Instant from = span.from();
    while (from.isBefore(span.to())) {
      Instant midnight = from.atZone(zone).toLocalDate().plusDays(1).atStartOfDay(zone).toInstant();
      Instant to = midnight.isBefore(span.to()) ? midnight : span.to();
      if (lane(from) >= 0) {
        parts.add(
            Html.of(
                "<rect class=\"keep\" x=\"{}\" y=\"{}\" width=\"{}\" height=\"{}\"/>",
                NodeMap.f(x(from)),
                TOP + lane(from) * LANE,
                NodeMap.f(Duration.between(from, to).toSeconds() / 3600.0 * HOUR),
                LANE));
      }
      from = to;
    }
    return parts;
  }

  private Html run(RunLine run) {
    double side = Math.clamp(2.7 * Math.sqrt(run.guests()), 6, 18);
    return Html.of(
        "<a href=\"/run/{}\" tabindex=\"-1\"><title>{}: {}</title><rect class=\"{}\" x=\"{}\""
            + " y=\"{}\" width=\"{}\" height=\"{}\" rx=\"1\"/></a>",
        run.id(),
        MomentText.clock(run.at()),
        run.what(),
        HistoryPage.failed(run) ? "bad" : "g",
        NodeMap.f(x(run.at()) + 1),
        NodeMap.f(TOP + (lane(run.at()) + .5) * LANE - side / 2),
        NodeMap.f(side),
        NodeMap.f(side));
  }

  private Html manual(Manual one) {
    return Html.of(
        "<g><title>{}: {}, {}</title><circle class=\"off approval\" cx=\"{}\" cy=\"{}\""
            + " r=\"5\"/></g>",
        MomentText.clock(one.at()),
        one.what(),
        one.by(),
        NodeMap.f(x(one.at())),
        NodeMap.f(TOP + lane(one.at()) * LANE + 11.5));
  }
}
