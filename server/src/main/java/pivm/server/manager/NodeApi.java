package pivm.server.manager;

import java.util.List;
import org.jspecify.annotations.Nullable;
import pivm.engine.answers.viewer.Visibility;
import pivm.engine.model.action.Action;
import pivm.engine.model.inventory.AccessRights;
import pivm.engine.model.inventory.NodeConditions.RunningTask;
import pivm.engine.model.load.LoadSeries;
import pivm.engine.model.load.NodeLoad;
import pivm.engine.observe.LoadReader;
import pivm.engine.report.DateText;
import pivm.proxmox.ProxmoxException;
import pivm.server.manager.cache.ClusterCache;
import pivm.server.manager.cache.ClusterIndex;
import pivm.server.manager.plan.PageRequests;
import pivm.server.service.AccessRefused;
import pivm.server.service.ActionForm;
import pivm.server.service.GuestLine;
import pivm.server.service.LoggedInUser;
import pivm.server.service.NodeDetails;
import pivm.server.service.NodeService;
import pivm.server.service.Overview.NodeView;
import pivm.server.service.PageRequest;
import pivm.server.service.ServiceUnavailable;

/** The page of a node. */
record NodeApi(UserLookup visitors, ClusterCache cache, ClusterIndex index) implements NodeService {

  private record Loads(NodeLoad day, @Nullable LoadSeries week) {}

  @Override
  public NodeDetails node(LoggedInUser visitor, String name) {
    AccessRights rights = visitors.rights(visitor);
    GuestOverview all = index.guests();
    NodeView node = all.node(name, rights);
    if (node == null) {
      throw new AccessRefused(false, "There is no node " + name + ".");
    }
    List<GuestLine> guests =
        all.seenBy(rights).stream().filter(one -> one.node().equals(name)).toList();
    Loads loads = node.online() && rights.has("/nodes/" + name, "Sys.Audit") ? load(name) : null;
    boolean maintains = PageRequests.may(new PageRequest(Action.EMPTY_NODE, name, ""), rights);
    List<ActionForm> forms = node.online() ? new ActionForms(rights).of(name, guests) : List.of();
    if (loads == null) {
      return new NodeDetails(node, guests, null, maintains, forms);
    }
    NodeLoad load = loads.day();
    DateText dates = all.view().dates();
    // Tasks name their guests.
    List<RunningTask> tasks =
        load.tasks().stream()
            .filter(task -> task.id().isEmpty() || new Visibility(rights).seesGuest(task.vmid()))
            .toList();
    return new NodeDetails(
        node,
        guests,
        LoadCharts.of(
            new NodeLoad(name, load.series(), tasks, load.unread()),
            loads.week(),
            node.total(),
            dates),
        maintains,
        forms);
  }

  private @Nullable Loads load(String name) {
    try {
      return cache.get(
          "load of " + name,
          ClusterCache.FRESH,
          manager -> {
            var reader = new LoadReader(manager.connection().proxmox());
            return new Loads(reader.node(name), reader.weekOfNode(name));
          });
    } catch (ServiceUnavailable
        | ProxmoxException.Unreachable
        | ProxmoxException.NodeUnreachable away) {
      // The page shows the guests as they were last seen.
      return null;
    }
  }
}
