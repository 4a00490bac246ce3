package pivm.server.page;

import org.jspecify.annotations.Nullable;
import pivm.server.service.CommitLine;
import pivm.server.service.Overview;
import pivm.server.service.RunLine;
import pivm.server.service.RunView;

/** The current or last run on the start page. */
final class RecentRun {
  /** Summarizes the last run, unless a timeline is shown. */
  static Html summary(Overview seen) {
    return Html.onlyIf(
        !showsRun(seen) && seen.last() != null,
        "<section><h2>Last run</h2><p>{}</p></section>",
        last(seen.last()));
  }

  /** A finished run is only shown if no other process has started a run since. */
  private static boolean showsRun(Overview seen) {
    RunView run = seen.recent();
    return run != null
        && (run.running() || (seen.last() != null && seen.last().id().equals(run.id())));
  }

  /** Shows the steps of the run in progress, or of a run that has just ended. */
  static Html timeline(Overview seen) {
    RunView run = seen.recent();
    if (run == null || !showsRun(seen)) {
      return Html.NONE;
    }
    // A person may have approved the change of an earlier commit, which the newest one doesn't
    // describe.
    CommitLine commit =
        run.start() == null || !run.start().by().isEmpty() ? null : run.start().commit();
    return Html.of(
        "<section class=\"recent panel\"><h2>{}{}</h2><p>{}</p>{}{}</section>",
        run.running() ? "In progress" : "Last run",
        commit == null || commit.title().isEmpty() ? "" : ": “" + commit.title() + "”",
        run.running() ? Html.of("<a href=\"/run\">{}</a>", run.title()) : last(seen.last()),
        StepTimeline.narrow(run),
        Html.each(
            run.waiting(), one -> Html.of("<p>Next: <a href=\"/run\">{}</a></p>", one.what())));
  }

  private static Html last(@Nullable RunLine last) {
    return last == null
        ? new Html("none yet")
        : Html.of(
            "<a href=\"/run/{}\">{}</a>: {}<br><span class=\"soft\">{}</span>",
            last.id(),
            MomentText.past(last.at()),
            last.result().text(),
            last.what());
  }

  private RecentRun() {}
}
