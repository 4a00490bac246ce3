package pivm.proxmox.command;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.ReentrantLock;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.proxmox.command.NodeShell.Result;
import pivm.proxmox.command.NodeShell.Task;

/**
 * Root on a cluster's nodes from another machine, through the system's ssh. It only connects to the
 * machines in its settings, and reaches the other nodes through one of those, unless it {@linkplain
 * SshSettings#failsOver fails over}. No command runs before a machine has shown which node of which
 * cluster it is.
 */
public final class SshShell implements NodeShell, AutoCloseable {
  /** Sshd locks out clients whose logins keep failing. */
  private static final Duration AFTER_REFUSAL = Duration.ofSeconds(30);

  private static final Duration AFTER_FAILURE = Duration.ofSeconds(3);
  private static final int USUAL_PORT = 22;

  /** Each node that doesn't answer costs a timeout. */
  private static final int MOST_PEERS = 3;

  /**
   * A machine of the settings, and perhaps a node behind it.
   *
   * @param behind empty for the machine itself
   * @param address that node's, if the machine is bypassed; otherwise null
   */
  private record Route(SshHost host, String behind, @Nullable String address) {
    Route(SshHost host, String behind) {
      this(host, behind, null);
    }
  }

  private record Failure(IOException cause, long until) {}

  private final SshSettings settings;
  private final String authority;
  private final KnownNodes nodes;
  private final Map<Route, SshConnection> connections = new ConcurrentHashMap<>();
  private final Map<Route, Failure> failures = new ConcurrentHashMap<>();
  private final Map<Route, ReentrantLock> logins = new ConcurrentHashMap<>();
  private final Map<String, Route> routes = new ConcurrentHashMap<>();

  /**
   * @param authority the fingerprint of the cluster's certificate authority, according to its API
   */
  public SshShell(SshSettings settings, String authority) {
    this.settings = settings;
    this.authority = authority;
    this.nodes = new KnownNodes(settings.state(), authority);
  }

  @Override
  public boolean reaches(String node) {
    return true;
  }

  @Override
  public int stream(
      String node, Task task, @Nullable InputStream in, OutputStream out, OutputStream err)
      throws IOException, InterruptedException {
    return to(node).run(task.needing(null), in, out, err);
  }

  @Override
  public int interact(String node, List<String> command) throws IOException, InterruptedException {
    return to(node).interact(command);
  }

  /** A shared login outlives a lock-out, so this logs in anew, on the same route. */
  @Override
  public Result runAnew(String node, Task task) throws IOException, InterruptedException {
    Route route = routes.get(node);
    if (route == null) {
      return run(node, task);
    }
    try (var fresh = new SshShell(settings, authority)) {
      SshConnection login = checked(node, route, fresh.connection(route));
      return CommandText.of(
          _ -> {}, CommandText.USUAL, (out, err) -> login.run(task.needing(null), null, out, err));
    }
  }

  /** Connects to a node, and says how: {@code root@192.0.2.11}, {@code through 192.0.2.11}. */
  public String route(String node) throws IOException, InterruptedException {
    var _ = to(node);
    Route route = Objects.requireNonNull(routes.get(node));
    if (route.address() != null) {
      return settings.user() + "@" + route.address();
    }
    return (route.behind().isEmpty() ? settings.user() + "@" : "through ") + route.host();
  }

  /** Returns the name of a node that answers. */
  public String anyNode() throws IOException, InterruptedException {
    for (SshConnection known : connections.values()) {
      if (known.isOpen()) {
        return known.identity().node();
      }
    }
    return first(hosts().map(host -> new Route(host, "")).toList(), null).identity().node();
  }

  private Stream<SshHost> hosts() {
    return Stream.concat(settings.hosts().values().stream(), settings.others().stream()).distinct();
  }

  private SshConnection to(String node) throws IOException, InterruptedException {
    Route last = routes.get(node);
    SshConnection known = last == null ? null : connections.get(last);
    if (known != null && known.isOpen() && known.identity().node().equals(node)) {
      return known;
    }
    SshHost own = settings.hosts().get(node);
    Stream<SshHost> direct = own != null ? Stream.of(own) : settings.others().stream();
    return first(
        Stream.concat(
                direct.map(host -> new Route(host, "")), hosts().map(host -> new Route(host, node)))
            .toList(),
        node);
  }

  /**
   * A wrong machine ends the search, so that another route can't hide it.
   *
   * @param node null for any
   */
  private SshConnection first(List<Route> candidates, @Nullable String node)
      throws IOException, InterruptedException {
    IOException problem = null;
    for (Route route : candidates) {
      try {
        SshConnection found = connection(route);
        if (node == null || found.identity().node().equals(node)) {
          routes.put(found.identity().node(), route);
          return found;
        }
      } catch (WrongMachine wrong) {
        throw wrong;
      } catch (IOException away) {
        problem = problem == null ? away : problem;
      }
    }
    for (Route route : bypasses(node)) {
      try {
        SshConnection found = connection(route);
        routes.put(route.behind(), route);
        return found;
      } catch (IOException away) {
        // On another network, a stranger may have that address, so the first failure says more.
      }
    }
    throw problem == null ? new IOException("no ssh route to " + node) : problem;
  }

  /**
   * Returns the routes around the machines that are down. None leads to such a machine itself,
   * since that would hide a lock-out.
   *
   * @param node null for any
   */
  private List<Route> bypasses(@Nullable String node) {
    return hosts()
        .filter(host -> settings.failsOver() && isDown(host))
        .flatMap(host ->
            nodes.peers(host).entrySet().stream()
                .map(peer -> new Route(host, peer.getKey(), peer.getValue())))
        .filter(route -> node == null || node.equals(route.behind()))
        .limit(MOST_PEERS)
        .toList();
  }

  private boolean isDown(SshHost host) {
    Failure last = failures.get(new Route(host, ""));
    return last != null && !(last.cause() instanceof Refused);
  }

  private SshConnection connection(Route route) throws IOException, InterruptedException {
    ReentrantLock login = logins.computeIfAbsent(route, _ -> new ReentrantLock());
    login.lockInterruptibly();
    try {
      SshConnection known = connections.get(route);
      if (known != null && known.isOpen()) {
        return known;
      }
      Failure failure = failures.get(route);
      if (failure != null && failure.until() - System.nanoTime() > 0) {
        throw failure.cause();
      }
      return logIn(route);
    } finally {
      login.unlock();
    }
  }

  private SshConnection logIn(Route route) throws IOException, InterruptedException {
    try {
      String node =
          !route.behind().isEmpty()
              ? route.behind()
              : settings.hosts().entrySet().stream()
                  .filter(one -> one.getValue().equals(route.host()))
                  .map(Map.Entry::getKey)
                  .findFirst()
                  .orElse("");
      SshConnection opened = checked(node, route, open(route, node));
      connections.put(route, opened);
      failures.remove(route);
      nodes.learnKeys(opened.identity());
      if (route.behind().isEmpty()) {
        nodes.learnPeers(route.host(), opened.identity());
      }
      return opened;
    } catch (IOException failed) {
      boolean refused = failed instanceof Refused && !(failed instanceof SshErrors.UnknownHost);
      failures.put(
          route,
          new Failure(
              failed, System.nanoTime() + (refused ? AFTER_REFUSAL : AFTER_FAILURE).toNanos()));
      throw failed;
    }
  }

  /**
   * @param node empty if any node will do
   */
  private SshConnection checked(String node, Route route, SshConnection opened) throws Refused {
    SshConnection.Identity found = opened.identity();
    boolean ours = found.authority().equalsIgnoreCase(authority);
    if (ours && (node.isEmpty() || node.equals(found.node()))) {
      return opened;
    }
    opened.close();
    throw new WrongMachine(
        "ssh to "
            + route.host()
            + " leads to "
            + found.node()
            + (ours ? " instead of " + node : " of another cluster than the API's")
            + "; correct the setting ssh.hosts");
  }

  private SshConnection open(Route route, String node) throws IOException, InterruptedException {
    if (route.address() == null) {
      return route.behind().isEmpty() ? direct(route.host(), node) : passing(route);
    }
    // The user's configuration for the machine still chooses the key, port and jump host.
    return SshConnection.open(
        settings,
        route.host(),
        Stream.concat(pinned(node).stream(), Stream.of("-o", "HostName=" + route.address()))
            .toList());
  }

  private SshConnection direct(SshHost host, String node) throws IOException, InterruptedException {
    try {
      return SshConnection.open(settings, host, List.of());
    } catch (SshErrors.UnknownHost unknown) {
      if (!Files.exists(nodes.hostKeys())) {
        throw unknown;
      }
      try {
        return SshConnection.open(
            settings, host, pinned(node.isEmpty() ? KnownNodes.ANY_NODE : node));
      } catch (WrongMachine other) {
        throw unknown;
      }
    }
  }

  /**
   * Logs in under the first machine's name, so that the user's configuration for that one chooses
   * the key.
   */
  private SshConnection passing(Route route) throws IOException, InterruptedException {
    SshConnection hop = connection(new Route(route.host(), ""));
    String address = hop.identity().addresses().get(route.behind());
    if (address == null) {
      throw new IOException(
          hop.identity().node() + " doesn't know the address of " + route.behind());
    }
    // Sudo hides the port from the node's own answer.
    int port = hop.identity().port() != 0 ? hop.identity().port() : route.host().port();
    var target = new SshHost(address, port == 0 ? USUAL_PORT : port);
    if (!Files.exists(nodes.hostKeys())) {
      nodes.learnKeys(hop.identity());
    }
    try {
      return SshConnection.open(
          settings,
          route.host(),
          Stream.concat(pinned(route.behind()).stream(), hop.passingTo(target).stream()).toList());
    } catch (WrongMachine | SshErrors.UnknownHost wrong) {
      throw new WrongMachine(
          "the ssh host key of "
              + route.behind()
              + " isn't one that the cluster knows; on that node, run pvecm updatecerts");
    } catch (Refused refused) {
      throw new Refused(
          route.behind()
              + " doesn't let "
              + settings.user()
              + " work as root over ssh through "
              + hop.identity().node());
    } catch (IOException away) {
      throw new IOException(
          route.behind()
              + " doesn't answer ssh at "
              + target
              + " through "
              + hop.identity().node()
              + "; if it is up, check AllowTcpForwarding there, or name its address and port in the setting ssh.hosts",
          away);
    }
  }

  /** The cluster has each node's key under the node's name (pve-cluster, src/PVE/SSHInfo.pm). */
  private List<String> pinned(String node) {
    return List.of(
        "-o",
        "HostKeyAlias=" + node,
        "-o",
        "UserKnownHostsFile=\"" + nodes.hostKeys().toString().replace("%", "%%") + "\"",
        "-o",
        "GlobalKnownHostsFile=none",
        "-o",
        "UpdateHostKeys=no",
        "-o",
        "CheckHostIP=no");
  }

  @Override
  public void close() {
    connections.values().forEach(SshConnection::close);
  }
}
