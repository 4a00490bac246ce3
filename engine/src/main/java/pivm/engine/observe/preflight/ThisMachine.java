package pivm.engine.observe.preflight;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.lockout.Approver;
import pivm.engine.model.lockout.ConnectionUses;
import pivm.engine.observe.GuestRoles;
import pivm.proxmox.command.NodeShell;

/**
 * Reads the network information of the machine on which PIVM runs, and of nodes on which PIVM has a
 * shell. Each source is read only once, even if a plan restarts many guests.
 */
public final class ThisMachine implements GuestRoles.LocalNetwork {
  private static final String TABLE = "/proc/net/arp";
  private static final Duration TIMEOUT = Duration.ofSeconds(5);
  private static final long NAME_SECONDS = 3;

  private final NodeShell nodes;
  private final Map<String, Map<String, String>> neighbours = new ConcurrentHashMap<>();
  private final Map<String, Set<String>> addresses = new ConcurrentHashMap<>();

  /**
   * @param nodes shells on the nodes, whose ARP tables include their storage servers
   */
  public ThisMachine(NodeShell nodes) {
    this.nodes = nodes;
  }

  @Override
  public Set<String> cards() {
    var cards = new HashSet<String>();
    try {
      for (NetworkInterface card : NetworkInterface.networkInterfaces().toList()) {
        byte[] address = card.getHardwareAddress();
        if (address != null) {
          cards.add(HexFormat.ofDelimiter(":").formatHex(address));
        }
      }
    } catch (SocketException unreadable) {
      // Even without its MAC addresses, this machine may still be recognized by its IP addresses.
    }
    return cards;
  }

  @Override
  public Map<String, String> neighbours(String node) {
    return neighbours.computeIfAbsent(node, this::table);
  }

  private Map<String, String> table(String node) {
    var all = new HashMap<String, String>();
    try {
      read(Files.readString(Path.of(TABLE)), all);
    } catch (IOException notLinux) {
      // This machine has no readable ARP table, but the node's ARP table may be sufficient.
    }
    try {
      if (nodes.reaches(node)) {
        read(nodes.run(node, NodeShell.Task.of("cat", TABLE).within(TIMEOUT)).output(), all);
      }
    } catch (IOException away) {
      // Continue with the entries that are known.
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
    }
    return all;
  }

  /**
   * Parses lines such as {@code 10.0.0.8 0x1 0x2 bc:24:11:0a:0b:0c * vmbr0}, after a header line.
   */
  private static void read(String table, Map<String, String> into) {
    for (String line : table.lines().skip(1).toList()) {
      String[] parts = line.strip().split("\\s+");
      if (parts.length > 3 && !parts[3].equals("00:00:00:00:00:00")) {
        into.put(parts[0], parts[3].toLowerCase(Locale.ROOT));
      }
    }
  }

  @Override
  public Set<String> addresses(String host) {
    return addresses.computeIfAbsent(host, ThisMachine::named);
  }

  /** The time limit prevents an unreachable DNS server from blocking a plan. */
  private static Set<String> named(String host) {
    var asked =
        new FutureTask<>(() -> {
          var found = new HashSet<String>();
          for (InetAddress one : InetAddress.getAllByName(host)) {
            found.add(one.getHostAddress());
          }
          return Collections.unmodifiableSet(found);
        });
    Thread.ofVirtual().start(asked);
    try {
      return asked.get(NAME_SECONDS, TimeUnit.SECONDS);
    } catch (ExecutionException | TimeoutException unknown) {
      return Set.of();
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      return Set.of();
    }
  }

  /** Asks the routing table for the way to an endpoint. No packet is sent. */
  public List<ConnectionUses.Route> routes(URI endpoint) {
    return routes(endpoint.getHost(), endpoint.getPort() < 0 ? 8006 : endpoint.getPort());
  }

  public List<ConnectionUses.Route> routes(String host, int port) {
    List<ConnectionUses.Route> routes = new ArrayList<>();
    for (String address : new TreeSet<>(addresses(host))) {
      String local = addressTowards(address);
      String remote = Approver.plain(address);
      if (local != null && remote != null) {
        routes.add(new ConnectionUses.Route(local, remote, port));
      }
    }
    return routes;
  }

  /** Returns the address that this machine sends from; null if there is no route. */
  public static @Nullable String addressTowards(String address) {
    try (var socket = new DatagramSocket()) {
      socket.connect(new InetSocketAddress(address, 8006));
      return Approver.plain(socket.getLocalAddress().getHostAddress());
    } catch (IOException | UncheckedIOException noRoute) {
      return null;
    }
  }

  /** True inside a container of Docker or Podman. */
  public boolean isContainer() {
    return Files.exists(Path.of("/.dockerenv")) || Files.exists(Path.of("/run/.containerenv"));
  }

  /** True if one of this machine's cards has an IP address. */
  public boolean has(String address) {
    try {
      InetAddress one = InetAddress.ofLiteral(address);
      return !one.isLoopbackAddress() && NetworkInterface.getByInetAddress(one) != null;
    } catch (SocketException unreadable) {
      return false;
    }
  }
}
