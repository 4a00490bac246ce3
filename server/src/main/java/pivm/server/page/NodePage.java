package pivm.server.page;

import java.util.List;
import pivm.server.service.GuestLine;
import pivm.server.service.NodeDetails;
import pivm.server.service.Overview.NodeView;

/** The page of a node: its load and its guests. */
public final class NodePage {
  private static final int MOST_GUESTS = 15;

  public static Html of(NodeDetails seen) {
    NodeView node = seen.node();
    return Html.of(
        """
        <header class="lead"><h1>{}</h1><p>{}</p></header>
        <div class="split"><div class="stack">{}{}</div><aside class="stack facts"><div class="panel padded stack">{}{}{}</div><div class="panel padded">{}</div></aside></div>
        """,
        title(seen),
        count(seen),
        seen.load() == null
            ? Html.NONE
            : LoadTable.of(seen.load(), LoadTable.summary(seen.load(), Html.NONE), List.of()),
        guests(seen),
        Html.when(seen.maintains(), MaintenancePage.button(node)),
        ActionControls.section(seen.forms()),
        Html.onlyIf(
            node.online() && seen.predicts(),
            "<p><a href=\"/outages#{}\">What if {} fails?</a></p>",
            node.name(),
            node.name()),
        NodeMap.singleNode(node, seen.guests()));
  }

  private static String title(NodeDetails seen) {
    NodeView node = seen.node();
    if (node.outOfService()) {
      return node.name() + " is out of service" + (node.online() ? "" : ", and offline");
    }
    return node.name()
        + (!node.online()
            ? " is offline"
            : seen.load() == null || seen.load().shortage() == null
                ? ""
                : " " + seen.load().shortage());
  }

  private static String count(NodeDetails seen) {
    String all = NumberText.of(seen.guests().size(), "guest");
    if (seen.guests().stream().anyMatch(guest -> guest.unseen() != null)) {
      return all + " when it was last seen";
    }
    NodeView node = seen.node();
    return all
        + ", "
        + NumberText.of(seen.guests().stream().filter(GuestLine::running).count())
        + " running"
        + (node.total() == 0
            ? ""
            : "; "
                + MemoryText.of(node.allocated())
                + " of "
                + MemoryText.of(node.total())
                + " allocated");
  }

  /** Guests that need attention are listed first. */
  private static Html guests(NodeDetails seen) {
    List<GuestLine> guests = seen.guests();
    return Html.onlyIf(
        !guests.isEmpty(),
        "<section class=\"panel padded\"><h2>Guests</h2>{}<p class=\"after\"><a href=\"/guests?q=node:{}\">List all {}</a></p></section>",
        GuestTable.of(guests.stream().limit(MOST_GUESTS).toList()),
        seen.node().name(),
        NumberText.of(guests.size()));
  }

  private NodePage() {}
}
