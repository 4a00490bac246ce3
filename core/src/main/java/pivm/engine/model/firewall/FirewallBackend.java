package pivm.engine.model.firewall;

import org.jspecify.annotations.Nullable;
import pivm.proxmox.schema.ProxmoxVersion;

/** What turns a node's firewall configuration into rules. */
public enum FirewallBackend {
  IPTABLES,
  /**
   * Before proxmox-firewall 1.2.0, names need their scope, the alias {@code local_network} has no
   * effect of its own, and a declared set {@code management} replaces the node's network (0d7d42d).
   */
  EARLY_NFTABLES,
  NFTABLES;

  /** A node whose version is unknown counts as up to date. */
  public static FirewallBackend nftables(@Nullable ProxmoxVersion version) {
    return version != null && version.isBefore(new ProxmoxVersion(9, 0, 11))
        ? EARLY_NFTABLES
        : NFTABLES;
  }
}
