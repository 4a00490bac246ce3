package pivm.engine.model.firewall;

import org.jspecify.annotations.Nullable;
import pivm.engine.text.Worded;
import pivm.proxmox.GuestType;

/**
 * The owner of a firewall configuration. Proxmox keeps one file for each.
 *
 * @param id the node, VMID or vnet; empty for the cluster
 */
public record FirewallScope(Level level, String id) {
  public static final FirewallScope CLUSTER = new FirewallScope(Level.CLUSTER, "");

  /** The kinds of owners. */
  public enum Level implements Worded {
    CLUSTER,
    NODE,
    GUEST,
    VNET
  }

  public static FirewallScope node(String name) {
    return new FirewallScope(Level.NODE, name);
  }

  public static FirewallScope guest(int vmid) {
    return new FirewallScope(Level.GUEST, Integer.toString(vmid));
  }

  public static FirewallScope vnet(String name) {
    return new FirewallScope(Level.VNET, name);
  }

  /** Parses the {@link #word} of an owner other than a guest; null if it is none. */
  public static @Nullable FirewallScope shared(String word) {
    return word.equals(CLUSTER.word())
        ? CLUSTER
        : word.startsWith("node:")
            ? node(word.substring(5))
            : word.startsWith("vnet:") ? vnet(word.substring(5)) : null;
  }

  /** Names the owner in commands and requests: {@code cluster}, {@code node:pve-1}. */
  public String word() {
    return level.word() + (id.isEmpty() ? "" : ":" + id);
  }

  /** Returns 0 unless the owner is a guest. */
  public int vmid() {
    return level == Level.GUEST ? Integer.parseInt(id) : 0;
  }

  /** {@code the cluster}, {@code node pve-1}. */
  @Override
  public String toString() {
    return level == Level.CLUSTER ? "the cluster" : level.word() + " " + id;
  }

  /** Returns the firewall's path in the API. The type and node only count for a guest. */
  public String path(GuestType type, String node) {
    return switch (level) {
          case CLUSTER -> "/cluster";
          case NODE -> "/nodes/" + id;
          case GUEST -> type.path(node, vmid());
          case VNET -> "/cluster/sdn/vnets/" + id;
        }
        + "/firewall";
  }

  /** Returns the file's path in the cluster file system. */
  public String file() {
    return switch (level) {
      case CLUSTER -> "firewall/cluster.fw";
      case NODE -> "nodes/" + id + "/host.fw";
      case GUEST -> "firewall/" + id + ".fw";
      case VNET -> "sdn/firewall/" + id + ".fw";
    };
  }
}
