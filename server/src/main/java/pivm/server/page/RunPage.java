package pivm.server.page;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.action.Action;
import pivm.engine.model.plan.StepOmission;
import pivm.server.service.PageRequest;
import pivm.server.service.RunView;
import pivm.server.service.RunView.StepView;

/** The page of a current or past run: a timeline of its steps, and the progress of each guest. */
public final class RunPage {
  private static final int MOST_GUESTS = 40;
  private static final int SHOWN_GUESTS = 10;
  private static final int LONGEST_TITLE = 70;

  public static Html of(RunView run, PageFrame frame) {
    if (run.id().isEmpty() && run.steps().isEmpty() && !run.running()) {
      return Html.of(
          "<header class=\"lead\"><h1>{}</h1><p>This page shows the progress of changes as PIVM applies them."
              + " <a href=\"/plan\">See the plan</a></p></header>{}",
          run.title(),
          waiting(run, frame));
    }
    List<Html> open = new ArrayList<>();
    run.steps().stream()
        .filter(step -> step.status() == null || step.isFailed())
        .forEach(step -> open.add(step(step)));
    if (!run.running()) {
      open.addAll(left(run.steps()));
    }
    return Html.of(
        """
        <header class="lead side"><div>{}<p>{}{}</p></div>{}</header>
        {}{}{}
        <div class="halves uneven"><section class="panel padded"><h2>{}</h2>{}</section>
        <section class="panel padded">{}{}{}</section></div>
        """,
        title(run),
        start(run.start()),
        run.running() ? "The run continues if you close this page." : "",
        actions(run),
        waiting(run, frame),
        run.steps().isEmpty() ? Html.NONE : StepTimeline.of(run),
        Html.each(run.notes(), RunPage::note),
        run.running() ? "In progress" : open.isEmpty() ? "Done" : "Not done",
        open.isEmpty()
            ? new Html(
                run.running()
                    ? "<p class=\"soft\">The next steps start soon.</p>"
                    : run.steps().isEmpty()
                        ? "<p class=\"soft\">Nothing was changed.</p>"
                        : "<p class=\"soft\">All steps are done.</p>")
            : Html.all(open),
        guests(run.steps()),
        run.running() ? stop(run, frame) : Html.NONE,
        Html.ifAny("<p class=\"small soft after\">Run <code>{}</code></p>", run.id()));
  }

  /** Says what the run is for and how it ended. A list of changes is too long for a title. */
  private static Html title(RunView run) {
    RunView.Start start = run.start();
    if (start == null
        || (start.purpose().isEmpty()
            && (run.running() || run.title().length() <= LONGEST_TITLE))) {
      return Html.of("<h1>{}</h1>", run.title());
    }
    return Html.of(
        "<h1>{}: {}</h1><p><strong>{}</strong></p>",
        start.purpose().isEmpty() ? "Run of " + MomentText.past(start.at()) : start.purpose(),
        run.running() ? "in progress" : start.result().text(),
        run.title());
  }

  private static Html start(RunView.@Nullable Start start) {
    if (start == null) {
      return Html.NONE;
    }
    return Html.of(
        "Started {}{}{}{}. ",
        MomentText.past(start.at()),
        start.by().isEmpty() ? "" : " by " + start.by(),
        start.commit() == null
            ? Html.NONE
            : Html.of(" for commit {}", CommitText.of(start.commit())),
        start.approvedBy().isEmpty()
            ? ""
            : "; approved by " + String.join(", ", start.approvedBy()));
  }

  /** Returns the buttons that lead on from a run. */
  private static Html actions(RunView run) {
    RunView.Start start = run.start();
    if (start != null && start.drain() != null && !run.running()) {
      String node = start.drain().node();
      return Html.of(
          "<p class=\"with-note\">{}<a class=\"button\" href=\"/nodes/{}/back\">Bring the guests back</a></p>",
          Html.onlyIf(
              !start.drain().returns(),
              "<a class=\"button\" href=\"/nodes/{}/empty\">Go on</a> ",
              node),
          node);
    }
    if (start != null && start.undoneBy() != null) {
      return Html.of(
          "<p>Undone by <a href=\"/run/{}\">run {}</a></p>",
          start.undoneBy().id(),
          start.undoneBy().shortId());
    }
    return run.running() || start == null || !start.undoable()
        ? Html.NONE
        : Html.of(
            "<p class=\"with-note\"><small>shows the plan first</small><a class=\"button\" href=\"{}\">Undo</a></p>",
            new PageRequest(Action.UNDO, run.id(), "").address());
  }

  private static Html note(RunView.Note note) {
    int command = note.text().indexOf("pivm ");
    int end = command < 0 ? note.text().length() : command;
    return Html.of(
        "<p class=\"after\"><strong>{}</strong> {}<code>{}</code>{}</p>",
        note.name(),
        note.text().substring(0, end),
        note.text().substring(end),
        Html.onlyIf(
            note.text().contains("pivm guest restore " + note.vmid()),
            " or <a href=\"/guests/{}\">restore it here</a>",
            note.vmid()));
  }

  private static Html waiting(RunView run, PageFrame frame) {
    return Html.ifAny(
        "<section class=\"panel padded\"><h2>Waiting for the run in progress</h2>{}</section>",
        Html.each(
            run.waiting(),
            one ->
                Html.of(
                    "<form class=\"side\" method=\"post\" action=\"/stop\">{}<p><strong>{}</strong>, approved by {}</p><button name=\"waiting\" value=\"{}\">Cancel</button></form>",
                    frame.field(),
                    one.what(),
                    one.by(),
                    one.id())));
  }

  private static Html stop(RunView run, PageFrame frame) {
    return Html.of(
        "<form class=\"with-note after\" method=\"post\" action=\"/stop\">{}<button>Stop the"
            + " run</button><small>Running steps will finish, but no new ones will start.{}</small></form>",
        frame.field(),
        run.waiting().isEmpty() ? "" : " What is waiting is cancelled.");
  }

  private static Html step(StepView step) {
    boolean works = step.status() == null;
    return Html.of(
        "<details class=\"task\" open><summary><strong>{}</strong> {} <span"
            + " class=\"{}\">{}</span></summary>{}{}</details>",
        step.name(),
        step.action(),
        works ? "calm" : "loss",
        works ? step.detail() : "failed",
        works ? Html.NONE : Html.of("<p>{}</p>", step.detail()),
        Html.onlyIf(!step.log().isEmpty(), "<pre>{}</pre>", String.join("\n", step.log())));
  }

  /**
   * Returns one line for the guests that were skipped for each reason. The line gives the root
   * cause where possible, rather than saying that one step depended on another.
   */
  private static List<Html> left(List<StepView> steps) {
    Map<String, StepView> reasons = new LinkedHashMap<>();
    for (StepView step : steps) {
      if (step.isLeftOut()) {
        reasons.merge(
            step.name(),
            step,
            (first, next) -> first.omission() == StepOmission.DEPENDENT ? next : first);
      }
    }
    Map<Html, List<String>> names = new LinkedHashMap<>();
    reasons.forEach((name, step) ->
        names
            .computeIfAbsent(
                step.omission() == StepOmission.UNAPPROVED
                    ? new Html("it needs approval: <a href=\"/plan\">see the plan</a>")
                    : Html.of("{}", step.detail()),
                _ -> new ArrayList<>())
            .add(name));
    List<Html> left = new ArrayList<>();
    names.forEach((reason, all) ->
        left.add(
            Html.of(
                "<div class=\"task\"><p><strong>{}</strong> <span class=\"stir\">left out</span></p><p>{}</p></div>",
                String.join(", ", all),
                reason)));
    return left;
  }

  /**
   * Lists the guests with their status. A guest is done when all of its steps are done; otherwise
   * it is shown with the worst status of any of its steps.
   */
  private static Html guests(List<StepView> steps) {
    Map<String, List<StepView>> guests = new LinkedHashMap<>();
    steps.forEach(step -> guests.computeIfAbsent(step.name(), _ -> new ArrayList<>()).add(step));
    if (guests.isEmpty()) {
      return Html.NONE;
    }
    List<Html> lines =
        guests.values().stream()
            .sorted(Comparator.comparingInt(RunPage::rank))
            .limit(MOST_GUESTS)
            .map(own -> guest(own.getFirst().name(), own))
            .toList();
    return Html.of(
        "<h2>Changes</h2>{}{}",
        FoldedList.of("list tight", lines, SHOWN_GUESTS),
        guests.size() > MOST_GUESTS
            ? Html.of("<p class=\"soft\">and {} more</p>", guests.size() - MOST_GUESTS)
            : Html.NONE);
  }

  /** Failures come first, and what is done comes last. */
  private static int rank(List<StepView> steps) {
    return steps.stream().anyMatch(StepView::isFailed)
        ? 0
        : steps.stream().anyMatch(step -> step.status() == null || step.isLeftOut()) ? 1 : 2;
  }

  private static Html guest(String name, List<StepView> steps) {
    Html sign = Icons.icon("ok", "good");
    String state = "done";
    if (steps.stream().anyMatch(StepView::isFailed)) {
      sign = Icons.icon("no", "loss");
      state = "failed";
    } else if (steps.stream().anyMatch(step -> step.status() == null)) {
      sign = Icons.icon("wait", "calm");
      state = "in progress";
    } else if (steps.stream().anyMatch(StepView::isLeftOut)) {
      sign = Icons.icon("wait", "stir");
      state = "left out";
    }
    int vmid = steps.getFirst().vmid();
    return Html.of(
        "<li class=\"done\">{}<div>{} <span class=\"soft\">{}</span></div><span"
            + " class=\"soft\">{}</span></li>",
        sign,
        vmid == 0
            ? Html.of("<strong>{}</strong>", name)
            : Html.of("<a href=\"/guests/{}\"><strong>{}</strong></a>", vmid, name),
        steps.getLast().change().isEmpty()
            ? steps.getLast().action().replaceFirst(state.equals("done") ? "^being " : "^", "")
            : steps.getLast().change(),
        state);
  }

  private RunPage() {}
}
