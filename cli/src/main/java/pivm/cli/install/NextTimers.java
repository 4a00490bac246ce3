package pivm.cli.install;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;
import pivm.cli.terminal.CommandCall;
import pivm.engine.PivmException;
import pivm.engine.procedures.install.InstallLayout;
import pivm.engine.procedures.install.InstalledTimers;
import pivm.engine.procedures.install.ScheduledJob;
import pivm.engine.procedures.install.TimerPart;
import pivm.engine.report.DateText;
import pivm.engine.text.calendar.CalendarExpression;
import pivm.proxmox.json.Json;

/**
 * The next runs of the enabled timers, calculated from their schedules.
 *
 * @param now the time of the calculation
 * @param next sorted by time
 * @param wrong the reason why the schedules can't be read; null if they can
 */
public record NextTimers(Instant now, List<NextRun> next, @Nullable String wrong) {

  /** An enabled timer. */
  public record NextRun(ScheduledJob job, Instant at) {}

  /**
   * Returns null if {@code pivm setup} hasn't been run, or if the user isn't allowed to read the
   * setup record.
   */
  public static @Nullable NextTimers of(CommandCall call) throws IOException {
    if (!Machine.isSetUp(call)) {
      return null;
    }
    Instant now = Instant.now();
    InstallLayout layout = Machine.unchecked(call).layout();
    try {
      List<ScheduledJob> on =
          Jobs.installed(call, layout).all().stream()
              .filter(job -> TimerPart.isOn(layout, job))
              .toList();
      ZoneId zone = on.isEmpty() ? null : InstalledTimers.zone(layout, on.getFirst().timer());
      return of(on, now, zone == null ? ZoneId.systemDefault() : zone);
    } catch (PivmException | IllegalArgumentException wrong) {
      return new NextTimers(
          now, List.of(), String.valueOf(wrong.getMessage()).lines().findFirst().orElse(""));
    }
  }

  /**
   * @param on the jobs with enabled timers
   */
  public static NextTimers of(List<ScheduledJob> on, Instant now, ZoneId zone) {
    var next = new ArrayList<NextRun>();
    for (ScheduledJob job : on) {
      Instant at = CalendarExpression.parse(job.calendar(), zone).next(now);
      if (at != null) {
        next.add(new NextRun(job, at));
      }
    }
    next.sort(Comparator.comparing(NextRun::at));
    return new NextTimers(now, List.copyOf(next), null);
  }

  private Duration left(NextRun one) {
    return Duration.between(now, one.at());
  }

  /** Lists the next runs on one line, sorted by time. */
  public String text(DateText dates) {
    if (wrong != null) {
      return wrong;
    }
    return next.isEmpty()
        ? "all off"
        : String.join(
            ", ", next.stream().map(one -> one.job().unit() + " " + dates.next(one.at())).toList());
  }

  public Json form() {
    return Json.object()
        .put(
            "next",
            Json.array(
                next,
                one ->
                    (Json)
                        Json.object()
                            .put("unit", one.job().unit())
                            .put("at", one.at().toString())
                            .put("in", left(one).toSeconds())
                            .build()))
        .putIfPresent("wrong", wrong)
        .build();
  }
}
