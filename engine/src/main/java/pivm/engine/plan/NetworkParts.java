package pivm.engine.plan;

import java.io.IOException;
import java.net.InetAddress;
import java.net.URI;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import pivm.engine.connect.ClusterConnection;
import pivm.engine.connect.ConfiguredEndpoints;
import pivm.engine.connect.DeclaredResources;
import pivm.engine.connect.NodeAccess;
import pivm.engine.connect.SshNodes;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.kinds.network.NetworkOptions;
import pivm.engine.kinds.network.RollbackScript;
import pivm.engine.manifests.Workspace;
import pivm.engine.model.manifest.DesiredNetwork;
import pivm.engine.model.settings.SettingKeys;
import pivm.engine.observe.KindObserver;
import pivm.engine.observe.preflight.ThisMachine;
import pivm.engine.plan.observed.Readings;
import pivm.engine.procedures.node.HostReader;
import pivm.engine.request.Request;
import pivm.engine.run.workers.network.NetworkConfirmation;
import pivm.engine.run.workers.network.NetworkKind;
import pivm.engine.run.workers.network.NetworkWorker;
import pivm.engine.run.workers.network.NodeNetworks;
import pivm.engine.run.workers.network.NodeRollback;
import pivm.engine.run.workers.network.ReachabilityCheck;
import pivm.engine.run.workers.network.StagedStore;
import pivm.engine.store.Store;
import pivm.proxmox.InterfaceEntry;
import pivm.proxmox.Proxmox;
import pivm.proxmox.ProxmoxException;
import pivm.proxmox.TimeSource;
import pivm.proxmox.command.NodeShell;
import pivm.proxmox.https.HttpsProxmox;

/** The components that read, change and revert networks. */
public record NetworkParts(
    Workspace workspace,
    NodeNetworks networks,
    StagedStore store,
    NodeRollback back,
    ReachabilityCheck reach,
    HostReader hosts) {
  private static final Duration CONNECT = Duration.ofSeconds(3);
  private static final Duration ANSWER = Duration.ofSeconds(5);

  /**
   * Pings the default router first. If the router doesn't answer pings, it still counts as
   * reachable if it has an entry in the ARP table.
   */
  private static final String OUTSIDE =
      """
      router=$(ip -o route show default | sed -n 's/.* via \\([^ ]*\\) .*/\\1/p' | head -n 1)
      [ -n "$router" ] || exit 0
      ping -c 1 -W 2 "$router" >/dev/null 2>&1 && exit 0
      ip neigh show "$router" | grep -q lladdr && exit 0
      echo "the router $router does not answer"
      exit 1
      """;

  static NetworkParts of(Workspace workspace, ClusterConnection connection, Store store) {
    NodeShell shell = connection.shell();
    boolean commands = connection.hasRoot();
    ReachabilityCheck api = newConnection(workspace);
    ReachabilityCheck root = byShell(connection, shell);
    ReachabilityCheck reach =
        !commands
            ? api
            : connection.ssh() == null
                ? root
                : node -> {
                  String problem = api.problem(node);
                  return problem != null ? problem : root.problem(node);
                };
    return new NetworkParts(
        workspace,
        new NodeNetworks(connection.proxmox(), shell, commands)
            .telling(Readings.of(connection)::network),
        new StagedStore(store),
        new NodeRollback(shell, RollbackScript.NETWORK),
        reach,
        new HostReader(connection.proxmox(), shell));
  }

  NetworkWorker worker(NetworkConfirmation confirmation) {
    return new NetworkWorker(networks, store, back, reach, confirmation);
  }

  KindObserver observer(Request.Reconcile request, DeclaredResources declared) {
    DesiredNetwork network =
        request.isSingleKind()
            ? declared.loadSingleKind(ResourceKinds.NETWORK)
            : declared.of(ResourceKinds.NETWORK);
    return kind(network, request.network());
  }

  NetworkKind kind(DesiredNetwork desired, NetworkOptions options) {
    return new NetworkKind(
        desired,
        options,
        networks,
        store,
        endpoints(),
        (node, inventory) -> hosts.read(node, inventory, TimeSource.system().now()));
  }

  /** The addresses of the endpoints, and of the hosts for ssh. */
  private SortedSet<String> endpoints() {
    var addresses = new TreeSet<String>();
    for (URI endpoint : ConfiguredEndpoints.addresses(workspace.settings())) {
      String host = endpoint.getHost();
      try {
        for (InetAddress address : InetAddress.getAllByName(host)) {
          addresses.add(address.getHostAddress());
        }
      } catch (UnknownHostException notKnown) {
        workspace.remark(
            "warning: the addresses of " + host + " are unknown: " + notKnown.getMessage());
      }
    }
    SshNodes.hosts(workspace)
        .forEach(
            host -> addresses.addAll(new ThisMachine(NodeShell.none()).addresses(host.name())));
    return addresses;
  }

  /** Uses a new connection for each attempt. */
  private static ReachabilityCheck newConnection(Workspace workspace) {
    return node -> {
      if (workspace.settings().text(SettingKeys.ENDPOINT) == null) {
        return "no endpoint is set";
      }
      var settings = ClusterConnection.settings(workspace).withTimeouts(CONNECT, ANSWER);
      try (Proxmox once = new HttpsProxmox(settings)) {
        once.call(InterfaceEntry.call(node));
        return null;
      } catch (ProxmoxException unreachable) {
        return String.valueOf(unreachable.getMessage());
      }
    };
  }

  /**
   * Checks that a node is reachable. For another node, it opens a new ssh connection; for the local
   * node, it tests the network connection.
   */
  private static ReachabilityCheck byShell(ClusterConnection connection, NodeShell shell) {
    NodeAccess here = connection.node();
    return node -> {
      boolean local = here != null && here.node().equals(node);
      List<String> command = local ? List.of("sh", "-s", "--", "outside") : List.of("true");
      var task = new NodeShell.Task(command, local ? OUTSIDE : null, Duration.ofSeconds(20));
      try {
        NodeShell.Result result = shell.runAnew(node, task);
        return result.ok() ? null : describe(result);
      } catch (IOException noShell) {
        return String.valueOf(noShell.getMessage());
      }
    };
  }

  private static @Nullable String describe(NodeShell.Result result) {
    String output = (result.output() + result.errors()).strip();
    return output.isEmpty() ? "exit code " + result.exitCode() : output;
  }
}
