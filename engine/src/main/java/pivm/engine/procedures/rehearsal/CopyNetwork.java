package pivm.engine.procedures.rehearsal;

import java.io.IOException;
import java.time.Duration;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import pivm.engine.model.operation.RehearsalOperation;
import pivm.proxmox.command.NodeShell;
import pivm.proxmox.command.WriteAccess;
import pivm.proxmox.config.PropertyString;

/**
 * The network of one rehearsal. For each bridge and VLAN that the original guests use, the
 * rehearsal gets its own bridge, which has no ports. The copies keep their addresses, and can reach
 * each other but nothing else.
 */
final class CopyNetwork {

  private static final String SCRIPT = InsideCheck.script("bridge.sh");
  private static final int LETTERS = 26;

  private final NodeShell shell;
  private final String node;
  private final String prefix;
  private final Map<String, String> bridges = new LinkedHashMap<>();
  private final Set<String> opened = new HashSet<>();

  CopyNetwork(NodeShell shell, String node, String prefix) {
    this.shell = shell;
    this.node = node;
    this.prefix = prefix;
  }

  /**
   * A bridge name contains a VMID and a letter. Even with the longest VMID, the name stays within
   * Linux's limit of 15 characters.
   */
  static CopyNetwork of(NodeShell shell, String node, RehearsalOperation.Rehearse rehearsal) {
    return new CopyNetwork(shell, node, "pivmr" + rehearsal.members().getFirst().copy());
  }

  /**
   * Moves a network card to the rehearsal bridge that stands in for its original network. That
   * bridge has no DHCP server, so the copy must not wait for one.
   */
  PropertyString isolated(PropertyString card) {
    String segment = card.get("bridge") + "." + card.get("tag");
    bridges.putIfAbsent(segment, prefix + (char) ('a' + bridges.size() % LETTERS));
    PropertyString moved = card.with("bridge", bridges.get(segment));
    for (String part : List.of("tag", "trunks", "firewall", "mtu")) {
      moved = moved.with(part, null);
    }
    for (String part : List.of("ip", "ip6")) {
      moved = "dhcp".equals(moved.get(part)) ? moved.with(part, "manual") : moved;
    }
    return moved;
  }

  /**
   * Creates the bridges to which the copies' network cards are assigned, since Proxmox refuses to
   * connect a card to a bridge that doesn't exist. Fails if one of the bridges already exists.
   */
  void open() throws IOException, InterruptedException {
    for (String bridge : bridges.values()) {
      if (opened.add(bridge)) {
        run("open", bridge);
      }
    }
  }

  /** Removes the bridges to which no copy is connected. */
  void drop() throws IOException, InterruptedException {
    run("drop", prefix);
  }

  private void run(String verb, String name) throws IOException, InterruptedException {
    var command = List.of("sh", "-c", SCRIPT, "pivm-bridge", verb, name);
    NodeShell.Result result =
        shell.run(
            node,
            new NodeShell.Task(command, null, Duration.ofMinutes(1)).needing(WriteAccess.SYSTEM));
    if (!result.ok()) {
      throw new IOException("the bridge " + name + " on " + node + ": " + result.errors().strip());
    }
  }
}
