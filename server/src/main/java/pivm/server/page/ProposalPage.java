package pivm.server.page;

import org.jspecify.annotations.Nullable;
import pivm.server.service.DraftView;
import pivm.server.service.PlanView;
import pivm.server.service.ProposalView;
import pivm.server.service.ProposalsView.Merge;
import pivm.server.service.ProposalsView.ProposalLine;

/** The page of a proposal: its author, its conflicts, its plan and its diff. */
public final class ProposalPage {
  /**
   * @param plan null if the user can't merge it here
   */
  public static Html of(ProposalView seen, @Nullable PlanView plan, PageFrame frame) {
    ProposalLine line = seen.line();
    if (line == null) {
      return new Html(
          "<header class=\"lead\"><h1>This proposal isn’t open</h1><p>It was merged or closed, or you don’t have permission to see it. <a href=\"/proposals\">Open proposals</a></p></header>");
    }
    DraftView changes = seen.changes();
    return Html.of(
        """
        <header class="lead"><h1>{}</h1><p>{}</p></header>{}{}
        <div class="halves"><div class="stack">{}{}</div>
        <section class="panel padded"><h2>Changes in git</h2>{}{}</section></div>
        """,
        line.title(),
        origin(line),
        line.conflicts()
            ? Html.of(
                "<div class=\"conflict\">{}<p>{}</p></div>",
                conflicts(line),
                line.merge() == Merge.CONFLICT
                    ? "Resolve the conflict in git, or propose the change again."
                    : "They change the same lines. After one is merged, git can’t merge the other by itself.")
            : conflicts(line),
        Html.when(plan == null, ConnectionFigure.ofPlan(changes.connections())),
        plan != null
            ? Html.of(
                "<div class=\"preview\">{}</div>{}",
                PlanPage.ofEdit(plan, frame, FormValues.NOTHING),
                Html.onlyIf(
                    line.page().matches("https?://\\S+"),
                    "<p><a href=\"{}\" rel=\"noopener\">Go to the pull request</a></p>",
                    line.page()))
            : Html.of(
                "<section class=\"panel padded\"><h2>After the merge</h2><p>{}</p>{}</section><section class=\"panel padded\"><h2>Merge it</h2>{}{}</section>",
                line.plan(),
                changes.problems().isEmpty()
                    ? DraftPreview.plan(changes)
                    : DraftPreview.problems(changes),
                merging(line),
                ActionControls.obstacle(seen.mergeObstacle())),
        Html.onlyIf(
            seen.mayDiscard(),
            "<form class=\"with-note\" method=\"post\" action=\"/discard\">{}{}{}<button>Discard</button><small>{}</small></form>",
            frame.field(),
            FieldInputs.hidden("with", seen.head()),
            FieldInputs.hidden("of", line.id()),
            line.page().isEmpty() ? "Deletes its branch." : "Closes its pull request."),
        DraftPreview.diff(changes.lines()),
        ActionControls.obstacle(seen.omitted()));
  }

  /** {@code by anna@pve, 5 min ago}. */
  static String origin(ProposalLine line) {
    return (line.by().isEmpty() ? "author unknown" : "by " + line.by())
        + (line.at() == null ? "" : ", " + MomentText.past(line.at()));
  }

  static Html conflicts(ProposalLine line) {
    return switch (line.merge()) {
      case CONFLICT ->
          new Html("<p class=\"loss\">Conflicts with changes that were merged since</p>");
      case UNKNOWN -> new Html("<p class=\"soft\">Not checked for conflicts</p>");
      case CLEAN ->
          Html.each(
              line.rivals(),
              one ->
                  Html.of(
                      "<p class=\"stir\">Conflicts with <a href=\"/proposals/{}\">{}</a></p>",
                      one.id(),
                      one.title()));
    };
  }

  private static Html merging(ProposalLine line) {
    return line.merging().matches("https?://\\S+")
        ? Html.of(
            "<a class=\"button main\" href=\"{}\" rel=\"noopener\">{}</a>",
            line.merging(),
            line.page().isEmpty() ? "Open a pull request" : "Go to the pull request")
        : Html.of("<pre class=\"fold\">{}</pre>", line.merging());
  }

  private ProposalPage() {}
}
