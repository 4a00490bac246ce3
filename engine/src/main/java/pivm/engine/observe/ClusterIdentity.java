package pivm.engine.observe;

import org.jspecify.annotations.Nullable;
import pivm.proxmox.NodeCertificates;
import pivm.proxmox.Proxmox;
import pivm.proxmox.ProxmoxException;

/**
 * Identifies a cluster by its certificate authority, because names such as {@code pve} are not
 * unique. The authority is created with the cluster and shared by its nodes (pve-cluster,
 * PVE/Cluster/Setup.pm), and every logged-in user may read its certificate.
 */
public final class ClusterIdentity {

  /**
   * Returns the fingerprint of the cluster's certificate authority; null if it isn't visible.
   *
   * @throws ProxmoxException if the cluster doesn't respond correctly, or refuses the credentials
   */
  public static @Nullable String of(Proxmox proxmox) {
    try {
      return NodeCertificates.read(proxmox, "localhost").authority().text("fingerprint");
    } catch (ProxmoxException.Forbidden | ProxmoxException.NotFound cannotBeSeen) {
      return null;
    } catch (ProxmoxException.Refused broken) {
      // Proxmox normally never refuses this call, so a refusal means that the server isn't working
      // correctly.
      throw new ProxmoxException.Unreachable(
          NodeCertificates.call("localhost"),
          "Proxmox VE cannot be reached: " + broken.status() + " " + broken.getMessage(),
          false,
          broken);
    }
  }

  private ClusterIdentity() {}
}
