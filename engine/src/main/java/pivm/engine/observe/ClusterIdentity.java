package pivm.engine.observe;

import org.jspecify.annotations.Nullable;
import pivm.proxmox.ApiCall;
import pivm.proxmox.Proxmox;
import pivm.proxmox.ProxmoxException;
import pivm.proxmox.json.Json;

/**
 * Identifies a cluster by its certificate authority, because names such as {@code pve} are not
 * unique. The authority is created with the cluster and shared by its nodes (pve-cluster,
 * PVE/Cluster/Setup.pm), and every logged-in user may read its certificate.
 */
public final class ClusterIdentity {
  private static final ApiCall CERTIFICATES = ApiCall.get("/nodes/localhost/certificates/info");
  private static final String AUTHORITY = "pve-root-ca.pem";

  /**
   * Returns the fingerprint of the cluster's certificate authority; null if it isn't visible.
   *
   * @throws ProxmoxException if the cluster doesn't respond correctly, or refuses the credentials
   */
  public static @Nullable String of(Proxmox proxmox) {
    try {
      for (Json.Obj certificate : proxmox.call(CERTIFICATES).objects()) {
        if (certificate.text("filename", "").equals(AUTHORITY)) {
          return certificate.text("fingerprint");
        }
      }
      return null;
    } catch (ProxmoxException.Forbidden | ProxmoxException.NotFound cannotBeSeen) {
      return null;
    } catch (ProxmoxException.Refused broken) {
      // Proxmox normally never refuses this call, so a refusal means that the server isn't working
      // correctly.
      throw new ProxmoxException.Unreachable(
          CERTIFICATES,
          "Proxmox VE cannot be reached: " + broken.status() + " " + broken.getMessage(),
          false,
          broken);
    }
  }

  private ClusterIdentity() {}
}
