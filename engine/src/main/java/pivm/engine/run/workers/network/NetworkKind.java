package pivm.engine.run.workers.network;

import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import org.jspecify.annotations.Nullable;
import pivm.engine.kinds.network.HostsFile;
import pivm.engine.kinds.network.NetworkOptions;
import pivm.engine.kinds.network.NetworkPlanner;
import pivm.engine.kinds.network.NetworkPlanner.NodeObservation;
import pivm.engine.kinds.network.NodeFacts;
import pivm.engine.kinds.network.NodeNetwork;
import pivm.engine.kinds.network.ObservedNetwork;
import pivm.engine.kinds.network.TouchedBridges;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.Reading;
import pivm.engine.model.inventory.UnreadPart;
import pivm.engine.model.manifest.DesiredNetwork;
import pivm.engine.model.operation.NetworkOperation;
import pivm.engine.model.plan.KindPlanner;
import pivm.engine.model.plan.ObjectKind;
import pivm.engine.observe.KindObserver;
import pivm.engine.observe.Observer;
import pivm.engine.observe.ParallelReads;
import pivm.engine.rails.review.HostPreflight;
import pivm.proxmox.ApiCall;
import pivm.proxmox.NodeDns;
import pivm.proxmox.Proxmox;
import pivm.proxmox.ProxmoxException;
import pivm.proxmox.config.Subnet;
import pivm.proxmox.json.Json;

/**
 * Reads the network configuration of each node that has a network declaration. A few nodes are read
 * at a time.
 */
public final class NetworkKind implements KindObserver {
  private static final int AT_ONCE = 4;

  private final DesiredNetwork desired;
  private final NetworkOptions options;
  private final NodeNetworks networks;
  private final StagedStore store;
  private final SortedSet<String> endpoints;
  private final Preflights preflights;

  /** Collects facts that the user should know before a node's network is changed. */
  @FunctionalInterface
  public interface Preflights {
    HostPreflight of(String node, Inventory inventory) throws InterruptedException;
  }

  /**
   * @param endpoints addresses that PIVM connects to
   */
  public NetworkKind(
      DesiredNetwork desired,
      NetworkOptions options,
      NodeNetworks networks,
      StagedStore store,
      SortedSet<String> endpoints,
      Preflights preflights) {
    this.desired = desired;
    this.options = options;
    this.networks = networks;
    this.store = store;
    this.endpoints = new TreeSet<>(endpoints);
    this.preflights = preflights;
  }

  @Override
  public ObjectKind kind() {
    return NetworkOperation.KIND;
  }

  @Override
  public KindPlanner observe(Inventory inventory) throws InterruptedException {
    SortedMap<String, DesiredNetwork.OfNode> declared = NetworkPlanner.declared(desired, inventory);
    SortedMap<String, NodeObservation> observations = new TreeMap<>();
    if (!declared.isEmpty()) {
      var cluster = Addresses.read(networks.proxmox(), inventory, endpoints);
      observations.putAll(observeNodes(declared, inventory, cluster));
    }
    return new NetworkPlanner(desired, observations, options);
  }

  private SortedMap<String, NodeObservation> observeNodes(
      SortedMap<String, DesiredNetwork.OfNode> declared, Inventory inventory, Addresses cluster)
      throws InterruptedException {
    var places = new Semaphore(AT_ONCE);
    SortedMap<String, Future<NodeObservation>> begun = new TreeMap<>();
    SortedMap<String, NodeObservation> observations = new TreeMap<>();
    try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
      declared.forEach((node, of) ->
          begun.put(
              node,
              threads.submit(() -> {
                places.acquire();
                try {
                  return observeNode(node, of, inventory, cluster);
                } finally {
                  places.release();
                }
              })));
      for (Map.Entry<String, Future<NodeObservation>> one : begun.entrySet()) {
        observations.put(one.getKey(), ParallelReads.result(one.getValue()));
      }
      return observations;
    }
  }

  private NodeObservation observeNode(
      String node, DesiredNetwork.OfNode declared, Inventory inventory, Addresses cluster)
      throws InterruptedException {
    if (!inventory.online(node)) {
      return new NodeObservation.Offline();
    }
    try {
      return new NodeObservation.Observed(read(node, declared, inventory, cluster));
    } catch (ProxmoxException | UncheckedIOException unreadable) {
      return new NodeObservation.Unreadable(String.valueOf(unreadable.getMessage()));
    }
  }

  private ObservedNetwork read(
      String node, DesiredNetwork.OfNode declared, Inventory inventory, Addresses cluster)
      throws InterruptedException {
    NodeNetwork now = networks.read(node);
    String pending = now.pending();
    StagedStore.Staged staged = pending == null ? null : store.of(node);
    boolean ours = staged != null && staged.is(pending);
    NodeNetwork inUse = ours && staged != null ? staged.before() : now;
    Proxmox proxmox = networks.proxmox();
    NodeDns dns = declared.dns() == null ? null : NodeDns.read(proxmox, node);
    HostsFile hosts = declared.hosts().isEmpty() ? null : hosts(proxmox, node);
    GuestBridges bridges =
        TouchedBridges.of(node, declared, inUse).isEmpty()
            ? GuestBridges.none()
            : GuestBridges.of(node, inventory, proxmox);
    NodeFacts facts = facts(node, cluster, bridges);
    var observed =
        new ObservedNetwork(
            inUse, ours ? null : pending, ours ? pending : null, dns, hosts, facts, null);
    return NetworkPlanner.applies(node, declared, observed)
        ? observed.withPreflight(preflights.of(node, inventory))
        : observed;
  }

  /**
   * Reads a node's network in preparation for replacing all of its interfaces.
   *
   * @throws ProxmoxException if the node can't be read
   */
  ObservedNetwork observeForReplacement(String node, Inventory inventory)
      throws InterruptedException {
    NodeNetwork now = networks.read(node);
    var cluster = Addresses.read(networks.proxmox(), inventory, endpoints);
    GuestBridges bridges = GuestBridges.of(node, inventory, networks.proxmox());
    NodeFacts facts = facts(node, cluster, bridges);
    return new ObservedNetwork(now, now.pending(), null, null, null, facts, null)
        .withPreflight(preflights.of(node, inventory));
  }

  private static NodeFacts facts(String node, Addresses cluster, GuestBridges bridges) {
    return new NodeFacts(
        cluster.needed(node),
        cluster.links(node),
        bridges.guests(),
        bridges.tagged(),
        bridges.unseen(),
        cluster.unread());
  }

  private static HostsFile hosts(Proxmox proxmox, String node) {
    return HostsFile.of(proxmox.call(ApiCall.get("/nodes/" + node + "/hosts")));
  }

  /** The nodes' addresses, and what each address is used for. */
  private record Addresses(
      SortedMap<String, SortedMap<String, String>> byNode,
      SortedMap<String, SortedSet<String>> corosync,
      SortedSet<String> endpoints,
      List<UnreadPart> unread) {
    static Addresses read(Proxmox proxmox, Inventory inventory, SortedSet<String> endpoints) {
      var found = new Addresses(new TreeMap<>(), new TreeMap<>(), endpoints, new ArrayList<>());
      Observer.members(proxmox, inventory)
          .orReport("the cluster's address of the node", found.unread::add, List.of())
          .forEach(
              one -> found.put(one.name(), one.address(), "the cluster's address of the node"));
      // A standalone node has no links.
      for (Json.Obj one :
          Reading.attempt(() -> proxmox.call(ApiCall.get("/cluster/config/nodes")).objects())
              .orReport(
                  "corosync's links",
                  inventory.nodes().size() > 1 ? found.unread::add : _ -> {},
                  List.of())) {
        for (String key : one.members().keySet()) {
          String node = one.text("name", one.text("node", ""));
          String address = one.text(key, "");
          if (key.matches("ring\\d_addr") && Subnet.address(address) != null) {
            found.put(node, address, "corosync uses it");
            found.corosync.computeIfAbsent(node, _ -> new TreeSet<>()).add(address);
          }
        }
      }
      return found;
    }

    private void put(@Nullable String node, @Nullable String address, String use) {
      String normal = address == null ? null : Subnet.address(address);
      if (node != null && normal != null) {
        byNode.computeIfAbsent(node, _ -> new TreeMap<>()).putIfAbsent(normal, use);
      }
    }

    SortedMap<String, String> needed(String node) {
      var needed = new TreeMap<>(byNode.getOrDefault(node, new TreeMap<>()));
      endpoints.forEach(one -> needed.put(one, "PIVM connects to it"));
      return needed;
    }

    SortedSet<String> links(String node) {
      return corosync.getOrDefault(node, new TreeSet<>());
    }
  }
}
