package pivm.engine.run.workers.firewall;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.firewall.Addresses;
import pivm.engine.model.firewall.FirewallConfig;
import pivm.engine.model.firewall.FirewallState;
import pivm.engine.model.firewall.Services;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.Subject;
import pivm.engine.model.operation.FirewallOperation;
import pivm.engine.model.reach.ClusterNetwork;
import pivm.engine.model.reach.Endpoint;
import pivm.engine.model.reach.Host;
import pivm.engine.model.reach.Reach;
import pivm.engine.observe.FirewallReader;
import pivm.engine.observe.Observer;
import pivm.engine.observe.preflight.ThisMachine;
import pivm.proxmox.Proxmox;
import pivm.proxmox.ProxmoxException;

/**
 * Tells whether an operation is meant to close a connection, by the evaluator that its plan used.
 */
record PlannedClosings(FirewallOperation operation, Proxmox proxmox, Observer observer) {
  /**
   * Returns false if that can't be told.
   *
   * @param node where the connection starts; null for this machine
   */
  boolean closes(@Nullable String node, Subject host, Collection<Integer> ports) {
    try {
      Inventory seen =
          FirewallReader.completed(
              proxmox,
              observer,
              observer.outline(),
              guest -> guest.vmid() == host.address().vmid());
      ClusterNetwork before = network(seen, operation.before());
      ClusterNetwork after = network(seen, operation.after());
      Host target = after.host(host.address());
      for (Endpoint to : target == null ? List.<Endpoint>of() : target.endpoints()) {
        Endpoint from = source(node, to, after);
        if (from != null
            && ports.stream()
                .anyMatch(
                    port -> isClosed(after, from, to, port) && !isClosed(before, from, to, port))) {
          return true;
        }
      }
      return false;
    } catch (ProxmoxException unread) {
      return false;
    }
  }

  private ClusterNetwork network(Inventory seen, FirewallConfig config) {
    return new ClusterNetwork(
        seen,
        Objects.requireNonNull(seen.firewall()).with(Map.of(operation.scope(), config), Map.of()));
  }

  private static boolean isClosed(ClusterNetwork network, Endpoint from, Endpoint to, int port) {
    return network
            .trace(
                from, to, Services.of("tcp", Integer.toString(port)), Services.USUAL_SOURCE_PORTS)
            .reach()
        == Reach.CLOSED;
  }

  private static @Nullable Endpoint source(
      @Nullable String node, Endpoint to, ClusterNetwork network) {
    if (node != null) {
      Host host = network.host(Subject.node(node).address());
      return host == null ? null : host.towards(to);
    }
    FirewallState.NodeAddresses near = network.state().nodes().get(to.node());
    String towards =
        to.address() != null
            ? Addresses.text(to.address().first())
            : near == null ? null : near.address();
    String own = towards == null ? null : ThisMachine.addressTowards(towards);
    return own == null ? null : Endpoint.outside("PIVM", Addresses.parse(own));
  }
}
