package pivm.server.page;

import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.action.Action;
import pivm.engine.model.plan.CountedNouns;
import pivm.engine.report.UpdateStatus.LastUpdate;
import pivm.engine.report.UpdateStatus.NodeUpdates;
import pivm.server.service.PageRequest;
import pivm.server.service.UpdatesView;

/** Updates of nodes and containers. */
public final class UpdatesPage {
  private static final int SHOWN = 8;
  private static final int SHOWN_GUESTS = 5;

  public static Html of(UpdatesView seen) {
    if (seen.nodes().isEmpty()) {
      return new Html(
          "<header class=\"lead\"><h1>You don’t have permission to see the nodes’"
              + " updates</h1><p>This requires <code>Sys.Audit</code> on the nodes. A container’s updates are listed in that container’s history.</p></header>");
    }
    long bad = seen.guests().stream().filter(one -> !one.good()).count();
    long good = seen.guests().size() - bad;
    return Html.of(
        """
        <header class="lead"><h1>{}</h1><p>Nodes are updated one at a time: the next update only starts once the previous node is back online, healthy and part of the quorum.</p></header>
        <ol class="tiles turns">{}</ol>
        {}{}
        <div class="split"><section class="panel padded"><h2>{}</h2>{}
        {}</section>
        <aside class="stack facts"><section class="panel padded"><h2>Next node update</h2><p>{}</p></section><section class="panel padded"><h2>Next container update</h2><p>{}</p></section>
        <section class="panel padded"><h2>Packages on hold</h2><p>{}</p></section><section class="panel padded"><h2>Waiting in guests</h2>{}</section></aside></div>
        """,
        title(seen.nodes()),
        Html.each(seen.nodes(), UpdatesPage::node),
        ActionControls.obstacle(seen.obstacle()),
        Html.onlyIf(
            seen.nodesToo(),
            "<p class=\"with-note\"><a class=\"button\" href=\"{}\">Update nodes"
                + " now</a><small>Refreshes the package lists, shows what would restart, and asks for your approval before updating.</small></p>",
            new PageRequest(Action.UPDATE_NODES, "", "").address()),
        seen.guests().isEmpty()
            ? "Guests"
            : "Last guest updates: "
                + good
                + " of "
                + seen.guests().size()
                + " updated successfully",
        results(seen.guests()),
        Html.onlyIf(
            seen.containersToo(),
            "<p class=\"with-note after\"><a class=\"button\" href=\"{}\">Update"
                + " containers now</a><small>Lists the containers first. PIVM takes a snapshot of each container before updating it.</small></p>",
            new PageRequest(Action.UPDATE_CONTAINERS, "", "").address()),
        next(seen.nodesNext()),
        next(seen.containersNext()),
        seen.held().isEmpty() ? "none" : String.join(", ", seen.held()),
        waiting(seen.waiting()));
  }

  private static String title(List<NodeUpdates> nodes) {
    long waiting = nodes.stream().filter(node -> !node.packages().isEmpty()).count();
    long kernels = nodes.stream().filter(NodeUpdates::kernel).count();
    if (waiting == 0) {
      return nodes.stream().allMatch(NodeUpdates::known)
          ? "No node has pending updates"
          : "Updates of nodes";
    }
    return "Updates pending for "
        + CountedNouns.of(waiting, "node")
        + (kernels == 0 ? "" : "; " + kernels + (kernels == 1 ? " restarts" : " restart"));
  }

  /** Returns the next scheduled time. The timer itself may be disabled. */
  private static String next(@Nullable Instant at) {
    return at == null ? "not scheduled" : MomentText.next(at) + ", if the timer is enabled";
  }

  private static Html node(NodeUpdates node) {
    List<String> packages = node.packages();
    String which =
        String.join(", ", packages.stream().limit(SHOWN).toList())
            + (packages.size() > SHOWN ? " and " + (packages.size() - SHOWN) + " more" : "");
    return Html.of(
        "<li class=\"panel padded\"><h2>{}</h2><p>{}</p>{}{}<p class=\"soft\">{}</p></li>",
        node.name(),
        node.known()
            ? packages.isEmpty() ? "Up to date" : CountedNouns.of(packages.size(), "package")
            : "Proxmox didn’t report the pending packages",
        Html.onlyIf(
            node.kernel(), "<p><strong class=\"stir\">Restarts</strong> for a new kernel</p>"),
        Html.ifAny("<p class=\"small soft\">{}</p>", which),
        node.at() == null
            ? "Never updated by PIVM"
            : "Last update " + MomentText.past(node.at()) + ": " + node.last());
  }

  private static Html results(List<LastUpdate> all) {
    if (all.isEmpty()) {
      return new Html("<p class=\"soft\">PIVM hasn’t updated any guests yet.</p>");
    }
    return Html.of("<ul class=\"list after\">{}</ul>", Html.each(all, UpdatesPage::result));
  }

  private static Html result(LastUpdate one) {
    return Html.of(
        "<li class=\"patch\">{}<a href=\"/guests/{}\"><strong>{}</strong></a><span"
            + " class=\"soft\">{}</span><span>{} <span class=\"soft\">{}</span></span>{}</li>",
        one.good() ? Icons.icon("ok", "good") : Icons.icon("no", "loss"),
        one.vmid(),
        one.name(),
        one.node(),
        one.what(),
        MomentText.past(one.at()),
        one.good() || !one.container()
            ? Html.NONE
            : Html.of(
                "<span class=\"slim\"><a class=\"button\" href=\"{}\">Try again</a></span>",
                new PageRequest(Action.UPDATE_CONTAINERS, one.vmid()).address()));
  }

  private UpdatesPage() {}

  private static Html waiting(UpdatesView.@Nullable Waiting guests) {
    if (guests == null) {
      return new Html("<p>Asking the guests …</p>");
    }
    return Html.of(
        "{}<p class=\"soft\">{} up to date by their own package lists{}</p>",
        FoldedList.of(
            "",
            guests.behind().stream()
                .map(one ->
                    Html.of(
                        "<li><a href=\"/guests/{}\">{}</a>: {}</li>",
                        one.vmid(),
                        one.name(),
                        one.words()))
                .toList(),
            SHOWN_GUESTS),
        guests.upToDate(),
        guests.unknown() == 0 ? "" : ", " + guests.unknown() + " not counted");
  }
}
