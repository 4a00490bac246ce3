package pivm.engine.model.firewall;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.proxmox.config.Subnet;

/**
 * Everything that decides which packets pass, apart from the guests' network cards.
 *
 * @param configs an owner that is neither here nor in {@code unread} has no configuration
 * @param unread why each of the unknown configurations is unknown
 * @param nodes by name, for the nodes whose addresses are known
 * @param partial the configurations that lack the parts which have no effect today
 */
public record FirewallState(
    Map<FirewallScope, FirewallConfig> configs,
    Map<FirewallScope, String> unread,
    Map<String, NodeAddresses> nodes,
    Sdn sdn,
    Set<FirewallScope> partial) {
  /** Variant for configurations that are complete. */
  public FirewallState(
      Map<FirewallScope, FirewallConfig> configs,
      Map<FirewallScope, String> unread,
      Map<String, NodeAddresses> nodes,
      Sdn sdn) {
    this(configs, unread, nodes, sdn, Set.of());
  }

  /**
   * @param address the address of the node's name, whose subnet is the default {@code
   *     local_network}
   * @param interfaces empty if the node's network wasn't read
   * @param links corosync's addresses or host names, by link number
   * @param multicast true if corosync uses the transport {@code udp}
   */
  public record NodeAddresses(
      String address, List<Interface> interfaces, Map<Integer, String> links, boolean multicast) {}

  /**
   * An address of a node.
   *
   * @param gateway true if the default route of the address's family uses the interface
   */
  public record Interface(String name, Subnet address, boolean gateway) {}

  /**
   * @param sets the networks in each IP set of the scope {@code sdn}; null if they are unknown
   * @param leases the addresses that IPAM hands out, by MAC address in lower case
   * @param routed the vnets whose gateway is the node itself
   * @param zones the zone of each vnet
   */
  public record Sdn(
      @Nullable Map<String, List<String>> sets,
      Map<String, List<Subnet>> leases,
      Set<String> routed,
      Map<String, String> zones) {
    public static final Sdn NONE = new Sdn(Map.of(), Map.of(), Set.of(), Map.of());
  }

  /** Returns an empty configuration for one that is unknown, too. */
  public FirewallConfig config(FirewallScope scope) {
    return configs.getOrDefault(scope, FirewallConfig.EMPTY);
  }

  public FirewallConfig cluster() {
    return config(FirewallScope.CLUSTER);
  }

  /** True if the cluster's switch is known to be off, so that nothing is filtered. */
  public boolean isOff() {
    return !unread.containsKey(FirewallScope.CLUSTER) && !cluster().isOn("enable", false);
  }

  public boolean usesNftables(String node) {
    return config(FirewallScope.node(node)).isOn("nftables", false);
  }

  /** Returns a copy in which some configurations are replaced, and others have become unknown. */
  public FirewallState with(
      Map<FirewallScope, FirewallConfig> known, Map<FirewallScope, String> unknown) {
    var all = new HashMap<>(configs);
    all.putAll(known);
    all.keySet().removeAll(unknown.keySet());
    var missing = new HashMap<>(unread);
    missing.keySet().removeAll(known.keySet());
    missing.putAll(unknown);
    var still = new HashSet<>(partial);
    still.removeAll(known.keySet());
    return new FirewallState(all, missing, nodes, sdn, still);
  }

  /** Returns a copy in which some cards without a static address have one, by MAC address. */
  public FirewallState withLeases(Map<String, List<Subnet>> more) {
    var leases = new HashMap<>(sdn.leases());
    more.forEach((mac, addresses) ->
        leases.merge(
            mac, addresses, (old, first) -> Stream.concat(first.stream(), old.stream()).toList()));
    return new FirewallState(
        configs, unread, nodes, new Sdn(sdn.sets(), leases, sdn.routed(), sdn.zones()), partial);
  }
}
