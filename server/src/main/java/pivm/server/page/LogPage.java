package pivm.server.page;

import java.util.List;
import pivm.server.service.InsideOffer;
import pivm.server.service.LogView;

/** The end of a log in a guest. */
public final class LogPage {
  public static final int USUAL_HOURS = 30 * 24;

  public static Html of(InsideOffer guest, LogView.Asked asked, Html answer) {
    Html form =
        Html.of(
            """
            <form class="panel padded reach-form" action="{}"><label>Service or docker:NAME<input name="unit" value="{}" placeholder="the whole system" spellcheck="false"></label><label>Lines with<input name="find" value="{}" placeholder="error|denied"></label><label>Of the last<select name="hours">{}{}{}{}</select></label><button class="main">Read</button></form>
            """,
            guest.logAddress(""),
            asked.unit(),
            asked.find(),
            Controls.option(1, "hour", asked.hours()),
            Controls.option(24, "day", asked.hours()),
            Controls.option(7 * 24, "week", asked.hours()),
            Controls.option(USUAL_HOURS, "30 days", asked.hours()));
    return InsidePage.frame(
        guest,
        guest.logAddress(""),
        "Logs of " + guest.name(),
        Html.all(Html.when(guest.logsObstacle().isEmpty(), form), answer));
  }

  public static Html answer(LogView log) {
    return Html.of(
        "<section class=\"panel padded\"><p class=\"small soft\">{} Read {}, newest first. What looks like a secret is hidden.</p>{}</section>",
        String.join(" ", log.notes()),
        MomentText.past(log.at()),
        lines(log.lines().reversed()));
  }

  static Html lines(List<String> lines) {
    return Html.ifAny("<pre>{}</pre>", Html.repeat("{}\n", lines));
  }

  private LogPage() {}
}
