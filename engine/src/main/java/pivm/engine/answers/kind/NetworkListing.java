package pivm.engine.answers.kind;

import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.kinds.network.NodeNetwork;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.UnreadPart;
import pivm.engine.model.manifest.DesiredInterface;
import pivm.engine.model.manifest.DesiredNetwork;
import pivm.engine.plan.ClusterSession;
import pivm.proxmox.InterfaceEntry;
import pivm.proxmox.ProxmoxException;

/**
 * The interfaces of all nodes, and their entries.
 *
 * @param nodes the networks that could be read
 * @param declared each node's entries, with those for all nodes
 * @param unread also names the nodes of which only the pending network is known
 */
public record NetworkListing(
    SortedMap<String, NodeNetwork> nodes,
    SortedMap<String, List<DesiredInterface>> declared,
    List<UnreadPart> unread) {

  public static NetworkListing read(ClusterSession manager, Inventory seen) {
    var listing = new NetworkListing(new TreeMap<>(), new TreeMap<>(), new ArrayList<>());
    seen.nodes().keySet().forEach(node -> listing.add(manager, seen, node));
    // pve-manager, PVE/API2/Network.pm
    if (Stream.of("SDN.Audit", "SDN.Use")
        .noneMatch(one -> seen.rights().has("/sdn/zones/localnetwork", one))) {
      listing.unread.add(
          new UnreadPart(
              "bridges", "listing all of them requires SDN.Audit on /sdn/zones/localnetwork"));
    }
    return listing;
  }

  private void add(ClusterSession manager, Inventory seen, String node) {
    DesiredNetwork.OfNode entry =
        manager.declared().of(ResourceKinds.NETWORK).of(node, new TreeSet<>(seen.nodes().keySet()));
    declared.put(node, entry == null ? List.of() : entry.interfaces());
    if (!seen.online(node)) {
      unread.add(new UnreadPart(node, "the node is offline"));
      return;
    }
    try {
      NodeNetwork network =
          NodeNetwork.of(manager.connection().proxmox().answer(InterfaceEntry.call(node)));
      nodes.put(node, network);
      if (network.pending() != null) {
        unread.add(new UnreadPart(node, "Proxmox lists its pending network, not the active one"));
      }
    } catch (ProxmoxException failed) {
      failed.rethrowIfGeneral();
      unread.add(new UnreadPart(node, String.valueOf(failed.getMessage())));
    }
  }
}
