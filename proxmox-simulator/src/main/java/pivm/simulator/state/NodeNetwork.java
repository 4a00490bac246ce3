package pivm.simulator.state;

import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import pivm.simulator.json.Doc;

/**
 * A node's {@code /etc/network/interfaces} and {@code interfaces.new}, the active network
 * configuration, and {@code /etc/hosts}.
 */
public final class NodeNetwork {
  private static final DateTimeFormatter TIMES =
      DateTimeFormatter.ofPattern("yyyy-MM-dd HH:mm:ss.SSSSSSSSS Z").withZone(ZoneOffset.UTC);

  private final Set<String> cards = new TreeSet<>(Set.of("eth0"));
  private final Set<String> plugged = new TreeSet<>(Set.of("eth0"));
  private String file;
  private @Nullable String pending;
  private String running;
  private String hosts;
  private final Frr frr = new Frr();
  private @Nullable String reloadError;
  private final NetworkRollbackTimer back = new NetworkRollbackTimer();

  NodeNetwork(String node, String address) {
    int dot = address.lastIndexOf('.');
    file =
        """
        auto lo
        iface lo inet loopback

        iface eth0 inet manual

        auto vmbr0
        iface vmbr0 inet static
        \taddress %s/24
        \tgateway %s.1
        \tbridge-ports eth0
        \tbridge-stp off
        \tbridge-fd 0

        source /etc/network/interfaces.d/*
        """
            .formatted(address, address.substring(0, dot));
    running = file;
    hosts =
        "127.0.0.1 localhost.localdomain localhost\n"
            + address
            + " "
            + node
            + ".lab.example "
            + node
            + "\n::1 ip6-localhost ip6-loopback\n";
  }

  public String file() {
    return file;
  }

  /**
   * Writes the file and activates it without side effects. This is used to set up the initial
   * state.
   */
  public void file(String text) {
    file = text;
    running = text;
  }

  /** Writes the file without activating it, as a manual edit would. */
  public void write(String text) {
    file = text;
  }

  public @Nullable String pending() {
    return pending;
  }

  public void pending(@Nullable String text) {
    pending = text;
  }

  /** The node's network cards. */
  public Set<String> cards() {
    return cards;
  }

  /** The cards that are connected to the cluster's network. */
  public Set<String> plugged() {
    return plugged;
  }

  /** The automatic rollback of changes. */
  public NetworkRollbackTimer back() {
    return back;
  }

  public Frr frr() {
    return frr;
  }

  public String hosts() {
    return hosts;
  }

  public void hosts(String text) {
    hosts = text;
  }

  /**
   * Returns the configured interfaces, including pending changes, and marks the interfaces that are
   * active.
   */
  public InterfacesFile configured() {
    return marked(InterfacesFile.read(pending == null ? file : pending, cards));
  }

  /** Returns the active interfaces. */
  public InterfacesFile inUse() {
    return marked(InterfacesFile.read(running, cards));
  }

  private InterfacesFile marked(InterfacesFile read) {
    var active = new HashSet<>(plugged);
    active.addAll(cards);
    InterfacesFile.read(running, cards)
        .interfaces()
        .forEach((name, iface) -> {
          if ("1".equals(iface.text("autostart"))) {
            active.add(name);
          }
        });
    read.interfaces()
        .forEach((name, iface) -> {
          if (active.contains(name)) {
            iface.put("active", 1);
          }
        });
    return read;
  }

  /** Stages interfaces as pending changes. */
  public void stage(Map<String, Doc> interfaces) {
    String text = InterfacesText.write(interfaces, configured().lines());
    pending = text;
  }

  /**
   * Returns Proxmox's diff of the pending changes; null if there are no pending changes, or if they
   * only affect white space.
   */
  public @Nullable String changes(long nowMillis) {
    if (pending == null) {
      return null;
    }
    String time = TIMES.format(Instant.ofEpochMilli(nowMillis));
    return UnifiedDiff.of(
        "--- /etc/network/interfaces\t"
            + time
            + "\n+++ /etc/network/interfaces.new\t"
            + time
            + "\n",
        file,
        pending);
  }

  /** Makes every reload fail with this error; pass null to let reloads succeed again. */
  public void reloadError(@Nullable String error) {
    reloadError = error;
  }

  /** Replaces the interfaces file with the version that contains the pending changes. */
  public void commit() {
    if (pending != null) {
      file = pending;
      pending = null;
    }
  }

  /**
   * Activates the file.
   *
   * @throws ApiError if a reload error was configured
   */
  public void reload() {
    running = file;
    if (reloadError != null) {
      throw ApiError.die(reloadError);
    }
  }

  /**
   * Returns true if one of the node's addresses is on an interface that is connected to the
   * cluster's network.
   */
  public boolean answersAt(String address) {
    Map<String, Doc> all = InterfacesFile.read(running, cards).interfaces();
    for (Map.Entry<String, Doc> entry : all.entrySet()) {
      if (address.equals(entry.getValue().text("address")) && leadsOut(all, entry.getKey(), 0)) {
        return true;
      }
    }
    return false;
  }

  /** The cluster's network is untagged, so a VLAN interface isn't connected to it. */
  private boolean leadsOut(Map<String, Doc> all, String name, int depth) {
    if (plugged.contains(name)) {
      return true;
    }
    Doc iface = all.get(name);
    if (iface == null || depth > 8 || "vlan".equals(iface.text("type"))) {
      return false;
    }
    return InterfacesText.members(iface).stream().anyMatch(one -> leadsOut(all, one, depth + 1));
  }
}
