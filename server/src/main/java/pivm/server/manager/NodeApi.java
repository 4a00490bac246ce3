package pivm.server.manager;

import java.util.List;
import org.jspecify.annotations.Nullable;
import pivm.engine.answers.cluster.NodeQuery;
import pivm.engine.answers.cluster.NodeReport;
import pivm.engine.answers.viewer.Visibility;
import pivm.engine.model.action.Action;
import pivm.engine.model.inventory.AccessRights;
import pivm.proxmox.ProxmoxException;
import pivm.server.manager.cache.ClusterCache;
import pivm.server.manager.cache.ClusterIndex;
import pivm.server.manager.plan.PageRequests;
import pivm.server.service.AccessRefused;
import pivm.server.service.ActionForm;
import pivm.server.service.GuestLine;
import pivm.server.service.LoadView;
import pivm.server.service.NodeDetails;
import pivm.server.service.Overview.NodeView;
import pivm.server.service.PageRequest;
import pivm.server.service.ServiceUnavailable;

/** The page of a node. */
record NodeApi(ClusterCache cache, ClusterIndex index) {

  NodeDetails node(AccessRights rights, String name) {
    GuestOverview all = index.guests();
    NodeView node = all.node(name, rights);
    if (node == null) {
      throw new AccessRefused(false, "There is no node " + name + ".");
    }
    List<GuestLine> guests =
        all.seenBy(rights).stream().filter(one -> one.node().equals(name)).toList();
    var viewer = new Visibility(rights);
    NodeReport loads = node.online() && viewer.seesFigures(name) ? load(all.view(), name) : null;
    boolean maintains = PageRequests.may(new PageRequest(Action.EMPTY_NODE, name, ""), rights);
    List<ActionForm> forms = node.online() ? new ActionForms(rights).of(name, guests) : List.of();
    LoadView charts =
        loads == null || loads.load() == null
            ? null
            : LoadCharts.of(
                NodeQuery.seenBy(loads.load(), viewer),
                loads.week(),
                node.total(),
                all.view().dates());
    return new NodeDetails(node, guests, charts, maintains, OutageApi.may(rights), forms);
  }

  private @Nullable NodeReport load(ClusterCache.View view, String name) {
    var query =
        new NodeQuery(
            view.planned().inventory(), List.of(name), NodeQuery.Part.DAY, NodeQuery.Part.WEEK);
    try {
      return cache.get(
          "load of " + name, ClusterCache.FRESH, manager -> manager.ask(query).getFirst());
    } catch (ServiceUnavailable
        | ProxmoxException.Unreachable
        | ProxmoxException.NodeUnreachable away) {
      // The page shows the guests as they were last seen.
      return null;
    }
  }
}
