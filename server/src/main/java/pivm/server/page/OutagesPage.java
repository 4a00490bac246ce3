package pivm.server.page;

import java.util.List;
import java.util.Objects;
import pivm.server.service.OutagesView;
import pivm.server.service.OutagesView.OutcomeRow;
import pivm.server.service.OutagesView.Prediction;

/** The page that predicts what happens if a node fails or the power is cut. */
public final class OutagesPage {
  public static Html of(OutagesView seen) {
    return Html.of(
        """
        <header class="lead"><h1>{}</h1><p>This prediction is based on the cluster as it was {}. Nothing was actually switched off.</p></header>
        <div class="stack">{}{}{}</div>
        """,
        seen.answer(),
        MomentText.past(seen.seen()),
        Html.each(seen.events(), OutagesPage::section),
        Html.ifAny(
            "<section class=\"panel padded\"><h2>Not known</h2><ul class=\"list\">{}</ul></section>",
            Html.repeat("<li>{}</li>", seen.unread())),
        RebuildSection.of(seen.rebuild()));
  }

  private static Html section(Prediction event) {
    return Html.of(
        "<section id=\"{}\" class=\"panel padded\"><h2>{}</h2>{}<ul class=\"list outcomes\">{}</ul></section>",
        Objects.requireNonNullElse(event.node(), "power-cut"),
        event.headline(),
        Html.onlyIf(
            !event.remarks().isEmpty(),
            "<p class=\"soft\">{}</p>",
            String.join(" ", event.remarks())),
        Html.each(event.rows(), OutagesPage::row));
  }

  private static Html row(OutcomeRow row) {
    List<Html> links =
        row.guests().stream()
            .map(guest ->
                Html.of(
                    "<a href=\"/guests/{}\">{}</a> ",
                    guest.vmid(),
                    guest.name().isEmpty() ? guest.vmid() : guest.name()))
            .toList();
    int more = row.number() - links.size();
    return Html.of(
        "<li><strong>{} {}</strong><div>{}{}<small class=\"soft\">{}</small></div></li>",
        switch (row.fate()) {
          case STAYS_DOWN, NO_ROOM -> Icons.icon("no", "stir");
          case UNKNOWN -> Icons.icon("see", "stir");
          case STARTS -> Icons.icon("ok", "good");
        },
        row.outcome(),
        Html.all(links),
        more > 0 ? "and " + NumberText.of(more) + " more" : "",
        MessageText.of(row.reason()));
  }

  private OutagesPage() {}
}
