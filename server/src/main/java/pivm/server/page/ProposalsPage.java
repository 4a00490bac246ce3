package pivm.server.page;

import java.util.List;
import pivm.server.service.ProposalsView;
import pivm.server.service.ProposalsView.ProposalLine;

/** The list of open proposals. */
public final class ProposalsPage {

  public static Html of(ProposalsView seen) {
    List<ProposalLine> open = seen.proposals();
    return Html.of(
        """
        <header class="lead side"><div><h1>{}</h1><p>{}</p></div><a class="button main" href="/new">{}New guest</a></header>
        {}{}
        """,
        title(seen),
        seen.followed()
            ? "A proposal changes a manifest. Nothing changes on the cluster until the proposal is merged."
            : "To propose and review changes, connect a git repository by running: pivm gitops"
                + " enable",
        Icons.icon("add"),
        seen.problem().isEmpty()
            ? Html.NONE
            : Html.of("<p class=\"loss\" role=\"alert\">{}</p>", seen.problem()),
        open.isEmpty()
            ? Html.NONE
            : Html.of(
                "<ul class=\"list proposals\">{}</ul>",
                Html.all(open.stream().map(ProposalsPage::line).toList())));
  }

  private static String title(ProposalsView seen) {
    int number = seen.proposals().size();
    String whose = seen.all() ? "open " : "open, own ";
    return !seen.followed()
        ? "This cluster doesn’t follow a repository"
        : number == 0
            ? "No " + whose + "proposals"
            : number + " " + whose + (number == 1 ? "proposal" : "proposals");
  }

  private static Html line(ProposalLine one) {
    boolean page = one.merging().matches("https?://\\S+");
    return Html.of(
        "<li class=\"proposal\"><div><strong>{}</strong><small"
            + " class=\"soft\">{}{}</small></div><div>{}</div>{}</li>",
        one.title(),
        one.by(),
        one.at() == null ? "" : (one.by().isEmpty() ? "" : ", ") + MomentText.past(one.at()),
        one.plan().isEmpty() && !one.page().isEmpty()
            ? new Html("<span class=\"soft\">not planned yet</span>")
            : one.plan(),
        page
            ? Html.of(
                "<a href=\"{}\" rel=\"noopener\">{}</a>",
                one.merging(),
                one.page().isEmpty() ? "Open a pull request" : "Review")
            : Html.of("<code class=\"fold\">{}</code>", one.merging()));
  }

  private ProposalsPage() {}
}
