package pivm.proxmox.https;

import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import pivm.proxmox.ClusterStatus;
import pivm.proxmox.NodeCertificates;
import pivm.proxmox.Proxmox;
import pivm.proxmox.ProxmoxException;

/**
 * Reads the API endpoints of all nodes in a cluster, so that another node can be used if one is
 * down.
 */
public final class ClusterEndpoints {

  /**
   * Returns the nodes that are online, along with their certificates. Any authenticated user may
   * read this information.
   *
   * @throws ProxmoxException if the cluster doesn't answer; an unreachable node may be omitted
   */
  public static List<Endpoint> read(Proxmox proxmox) {
    var found = new ArrayList<Endpoint>();
    for (ClusterStatus.Member node : ClusterStatus.read(proxmox).online()) {
      String address = node.address();
      if (!address.isEmpty()) {
        @Nullable CertificateFingerprint certificate = certificate(proxmox, node.name());
        if (certificate != null) {
          found.add(new Endpoint(uri(address), Set.of(certificate)));
        }
      }
    }
    return found;
  }

  private static URI uri(String address) {
    return URI.create(
        "https://" + (address.contains(":") ? "[" + address + "]" : address) + ":8006");
  }

  private static @Nullable CertificateFingerprint certificate(Proxmox proxmox, String node) {
    try {
      String shown = NodeCertificates.read(proxmox, node).presented().text("fingerprint");
      return shown == null ? null : CertificateFingerprint.parse(shown);
    } catch (ProxmoxException.NodeUnreachable away) {
      return null;
    }
  }

  private ClusterEndpoints() {}
}
