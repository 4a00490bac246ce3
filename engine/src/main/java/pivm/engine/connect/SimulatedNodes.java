package pivm.engine.connect;

import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.manifests.Workspace;
import pivm.engine.store.secret.FileTrust;
import pivm.proxmox.Proxmox;
import pivm.proxmox.command.CommandProxmox;
import pivm.proxmox.command.CommandRunner;
import pivm.proxmox.command.NodeShell;
import pivm.proxmox.https.CertificateFingerprint;
import pivm.proxmox.https.Endpoint;
import pivm.proxmox.json.Json;
import pivm.proxmox.json.JsonText;

/**
 * Root access to the nodes of {@code pivm sim} or the demo. Unlike {@link NodeAccess}, it doesn't
 * mean that this machine is a node.
 *
 * @param first the node that serves the API
 * @param authority the fingerprint of the simulated cluster's certificate authority
 * @param password the password of {@code root@pam}, which is no secret
 */
public record SimulatedNodes(
    String first, CertificateFingerprint authority, String password, NodeShell shell) {
  /** The environment variable that names the simulator's folder. */
  public static final String VARIABLE = "PIVM_SIMULATOR";

  /**
   * Returns the nodes of the simulator that {@link #VARIABLE} names, but only if the connection
   * can't reach anything else: it has a single endpoint, on the loopback interface, and trusts only
   * the simulator's certificate. Returns null otherwise, so the variable has no effect if it is
   * still set in a shell that now connects to a real cluster.
   */
  static @Nullable SimulatedNodes of(Workspace workspace) {
    String named = workspace.environment().getOrDefault(VARIABLE, "");
    List<Endpoint> endpoints = named.isEmpty() ? List.of() : ConfiguredEndpoints.named(workspace);
    if (endpoints.size() != 1) {
      return null;
    }
    Endpoint endpoint = endpoints.getFirst();
    Path description = workspace.directory().resolve(named).resolve(".simulator.json");
    Path socket = description.resolveSibling(".socket");
    // Once the simulator has ended, any user can create a folder with the same name.
    var trust = new FileTrust(List.of());
    if (trust.problem(description) != null || trust.problem(socket) != null) {
      return null;
    }
    try {
      Json.Obj simulator = JsonText.read(Files.readString(description)).asObject();
      var certificate = CertificateFingerprint.parse(simulator.text("fingerprint", ""));
      return endpoint.trusted().equals(Set.of(certificate))
              // On a node, the default port also trusts the node's own certificate.
              && (endpoint.ownNode() == null || !Files.exists(endpoint.ownNode()))
              && InetAddress.getByName(endpoint.address().getHost()).isLoopbackAddress()
          ? new SimulatedNodes(
              simulator.text("node", ""),
              CertificateFingerprint.parse(simulator.text("authority", "")),
              simulator.text("password", ""),
              NodeShell.ofSimulator(socket))
          : null;
    } catch (IOException | RuntimeException noSimulator) {
      return null;
    }
  }

  /** Runs commands on the first node. */
  CommandRunner runner() {
    return new CommandRunner() {
      @Override
      public NodeShell.Result run(
          List<String> command, @Nullable String input, Consumer<String> lines)
          throws IOException, InterruptedException {
        return shell.run(first, new NodeShell.Task(command, input, null), lines);
      }

      // The arguments travel over a socket, and no process has them.
      @Override
      public NodeShell.Result runHiding(
          List<String> command, List<String> hidden, Consumer<String> lines)
          throws IOException, InterruptedException {
        return run(Stream.concat(command.stream(), hidden.stream()).toList(), null, lines);
      }
    };
  }

  /** Connects as root, by the first node's commands. */
  Proxmox commands() {
    return new CommandProxmox(runner(), first, shell, null);
  }
}
