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
    Set<FirewallScope> partial,
    Unbridged unbridged) {

  /**
   * iptables only filters a card that is plugged into a firewall bridge, and a guest that starts
   * under nftables gets none (pve-firewall, src/PVE/Firewall/Helpers.pm {@code needs_fwbr}).
   *
   * @param cards those that were seen without one, by VMID
   * @param nodes those that a plan takes off nftables, so that any running guest may lack one
   */
  public record Unbridged(Map<Integer, Set<String>> cards, Set<String> nodes) {
    public static final Unbridged NONE = new Unbridged(Map.of(), Set.of());
  }

  /** Variant for configurations that are complete. */
  public FirewallState(
      Map<FirewallScope, FirewallConfig> configs,
      Map<FirewallScope, String> unread,
      Map<String, NodeAddresses> nodes,
      Sdn sdn) {
    this(configs, unread, nodes, sdn, Set.of(), Unbridged.NONE);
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
   */
  public record Sdn(
      @Nullable Map<String, List<String>> sets,
      Map<String, List<Subnet>> leases,
      Set<String> routed,
      SdnLayout layout) {
    public static final Sdn NONE = new Sdn(Map.of(), Map.of(), Set.of(), SdnLayout.NONE);

    /** Returns a copy with other objects, and with what follows from them. */
    public Sdn with(SdnLayout other) {
      Map<String, List<String>> all = sets == null ? null : new HashMap<>(sets);
      if (all != null) {
        all.keySet().removeAll(layout.sets().keySet());
        all.putAll(other.sets());
      }
      return new Sdn(all, leases, other.routed(), other);
    }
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
    return new FirewallState(all, missing, nodes, sdn, still, unbridged);
  }

  /** Returns a copy in which some cards without a static address have one, by MAC address. */
  public FirewallState withLeases(Map<String, List<Subnet>> more) {
    var leases = new HashMap<>(sdn.leases());
    more.forEach((mac, addresses) ->
        leases.merge(
            mac, addresses, (old, first) -> Stream.concat(first.stream(), old.stream()).toList()));
    return withAddresses(nodes, new Sdn(sdn.sets(), leases, sdn.routed(), sdn.layout()));
  }

  public FirewallState withAddresses(Map<String, NodeAddresses> ofNodes, Sdn ofSdn) {
    return new FirewallState(configs, unread, ofNodes, ofSdn, partial, unbridged);
  }

  public FirewallState withUnbridged(Unbridged other) {
    return new FirewallState(configs, unread, nodes, sdn, partial, other);
  }
}
