package pivm.server.page;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.model.action.Action;
import pivm.engine.model.plan.CountedNouns;
import pivm.engine.report.GuestState;
import pivm.proxmox.TimeSource;
import pivm.server.service.NetworksView;
import pivm.server.service.NetworksView.Card;
import pivm.server.service.NetworksView.Node;
import pivm.server.service.PageHeader.Unconfirmed;
import pivm.server.service.PageRequest;

/** The networks page, and the page for confirming a network change. */
public final class NetworksPage {
  private static final int WIDTH = 360;

  /** The default number of seconds that a user has to confirm a network change. */
  private static final int USUAL = 90;

  public static Html of(NetworksView seen) {
    List<Node> differ =
        seen.nodes().stream().filter(node -> !node.differences().isEmpty()).toList();
    return Html.of(
        """
        <header class="lead"><h1>{}</h1><p>{}</p></header>
        <div class="halves uneven"><section class="panel padded"><h2>Nodes</h2><table class="nets"><thead><tr><th scope="col">Node</th><th scope="col">Interfaces</th><th scope="col">Addresses</th><th scope="col">State</th><th scope="col" class="do">Actions</th></tr></thead><tbody>{}</tbody></table>
        {}</section>{}</div>
        """,
        title(seen, differ),
        seen.declared()
            ? "Nodes are changed one at a time. You have to confirm the change on each node before the next node is changed."
            : "To manage them with PIVM, declare them in " + ResourceKinds.NETWORK.path() + ".",
        Html.each(seen.nodes(), NetworksPage::row),
        Html.onlyIf(
            seen.nodes().stream().anyMatch(Node::reverts),
            "<p class=\"small soft after\"><strong>Revert</strong> restores the network configuration that was in place before the last confirmed change. A revert also has to be confirmed.</p>"),
        differ.isEmpty() ? Html.NONE : next(differ));
  }

  private static String title(NetworksView seen, List<Node> differ) {
    if (!seen.declared()) {
      return "No network is declared";
    }
    long unconfirmed = seen.nodes().stream().filter(node -> node.unconfirmed() != null).count();
    if (unconfirmed > 0) {
      return CountedNouns.of(unconfirmed, "network waits", "networks wait") + " to be confirmed";
    }
    long unknown = seen.nodes().stream().filter(node -> node.state() == GuestState.UNKNOWN).count();
    if (unknown > 0) {
      return CountedNouns.of(unknown, "network") + " could not be checked";
    }
    int here = seen.nodes().size();
    if (here == 0) {
      return "You don’t have permission to see the nodes’ networks";
    }
    return differ.isEmpty()
        ? here == seen.all()
            ? "The networks of all nodes are in sync with the manifests"
            : "The networks of the "
                + CountedNouns.of(here, "node")
                + " that you can see are in sync with the manifests"
        : CountedNouns.of(differ.size(), "network differs", "networks differ")
            + " from the manifests";
  }

  private static Html row(Node node) {
    Unconfirmed open = node.unconfirmed();
    return Html.of(
        "<tr{}><th scope=\"row\">{}</th><td>{}</td><td>{}</td><td>{}</td><td class=\"do"
            + " slim\">{}</td></tr>",
        Html.onlyIf(open != null, " class=\"hot\""),
        node.name(),
        String.join(", ", node.interfaces().stream().map(Card::name).toList()),
        String.join(
            ", ",
            node.interfaces().stream().map(Card::address).filter(one -> !one.isEmpty()).toList()),
        state(node),
        open != null
            ? Html.of(
                "<a class=\"button main\" href=\"/networks/{}\">Check and confirm</a>", node.name())
            : node.reverts()
                ? Controls.button(
                    new PageRequest(Action.REVERT_NETWORK, node.name(), "").address(), "Revert")
                : Html.NONE);
  }

  private static Html state(Node node) {
    Unconfirmed open = node.unconfirmed();
    if (open != null) {
      return Html.of(
          "<strong>Needs confirmation</strong> <span class=\"soft\">reverts automatically in {}"
              + " s</span>",
          left(open));
    }
    GuestState state = node.state();
    String title = GuestStateText.title(state);
    return state == GuestState.SYNC || state == GuestState.UNKNOWN
        ? Html.of("{}", title)
        : Html.of("{}{}", Icons.swatch(state), title);
  }

  private static Html next(List<Node> differ) {
    return Html.of(
        """
        <section class="panel padded"><h2>Differences</h2>{}
        <p class="with-note after"><a class="button" href="{}">Review and apply</a><small>Shows what could go wrong, and asks you to approve each node’s change.</small></p></section>
        """,
        Html.each(
            differ,
            node ->
                Html.of(
                    "<h3 class=\"after\">{}</h3><ul>{}</ul>",
                    node.name(),
                    Html.repeat("<li>{}</li>", node.differences()))),
        new PageRequest(Action.APPLY_NETWORK, "", "").address());
  }

  static long left(Unconfirmed open) {
    return Math.max(0, Duration.between(TimeSource.system().now(), open.until()).toSeconds());
  }

  /**
   * The page on which the user must confirm a new network configuration before time runs out. The
   * countdown works without JavaScript.
   */
  public static Html confirm(String node, @Nullable Unconfirmed open, PageFrame frame) {
    if (open == null) {
      return Html.of(
          "<header class=\"lead\"><h1>No network change is pending on {}</h1><p><a"
              + " href=\"/networks\">All networks</a></p></header>",
          node);
    }
    long left = left(open);
    return Html.of(
        """
        <form class="urgent" method="post" action="/settle">{}<input type="hidden" name="of" value="{}">{}<div>{}<div><h1><span class="hide">{} </span>seconds to confirm the new network of {}</h1>
        <p>Unless you confirm by <strong>{}</strong>, {} reverts automatically to its previous network. This happens even if you close this page.</p>
        <ul class="row big"><li><button name="do" value="keep">Confirm new network</button></li><li><button class="plain" name="do" value="revert">Revert now</button></li></ul></div></div></form>
        <section class="panel padded later"><h2>Check before you confirm</h2><p>Can guests on {} still reach their networks? PIVM has only checked that the node accepts a new connection.</p></section>
        """,
        frame.field(),
        node,
        fuse(left),
        clock(left),
        left,
        node,
        MomentText.exact(open.until()),
        node,
        node);
  }

  private static Html fuse(long seconds) {
    long left = Math.min(WIDTH, WIDTH * seconds / USUAL);
    return Html.of(
        "<svg class=\"fuse\" viewBox=\"0 0 {} 14\" preserveAspectRatio=\"none\""
            + " aria-hidden=\"true\"><rect width=\"{}\" height=\"14\"><animate"
            + " attributeName=\"width\" from=\"{}\" to=\"0\" dur=\"{}s\""
            + " fill=\"freeze\"/></rect></svg>",
        WIDTH,
        left,
        left,
        Math.max(1, seconds));
  }

  /**
   * Contains one label for each second of the countdown; each label is only visible during its
   * second.
   */
  private static Html clock(long seconds) {
    List<Html> texts = new ArrayList<>();
    for (long at = seconds; at >= 0; at--) {
      long begin = seconds - at;
      texts.add(
          Html.of(
              "<text x=\"122\" y=\"132\" visibility=\"{}\">{}{}</text>",
              begin == 0 ? "visible" : "hidden",
              at,
              at == 0
                  ? Html.of(
                      "<set attributeName=\"visibility\" to=\"visible\" begin=\"{}s\"/>", begin)
                  : Html.of(
                      "<set attributeName=\"visibility\" to=\"visible\" begin=\"{}s\""
                          + " dur=\"1s\"/>{}",
                      begin,
                      Html.onlyIf(
                          begin == 0,
                          "<set attributeName=\"visibility\" to=\"hidden\"" + " begin=\"1s\"/>"))));
    }
    return Html.of(
        "<svg class=\"clock\" viewBox=\"0 0 250 145\" aria-hidden=\"true\">{}</svg>",
        Html.all(texts));
  }

  private NetworksPage() {}
}
