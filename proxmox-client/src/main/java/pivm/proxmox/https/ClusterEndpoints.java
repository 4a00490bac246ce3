package pivm.proxmox.https;

import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import pivm.proxmox.ApiCall;
import pivm.proxmox.ClusterStatus;
import pivm.proxmox.Proxmox;
import pivm.proxmox.ProxmoxException;
import pivm.proxmox.json.Json;

/**
 * Reads the API endpoints of all nodes in a cluster, so that another node can be used if one is
 * down.
 */
public final class ClusterEndpoints {
  /** If a custom certificate exists, pveproxy uses it (pve-manager, pveproxy.pm). */
  static final List<String> CERTIFICATES = List.of("pveproxy-ssl.pem", "pve-ssl.pem");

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
      List<Json.Obj> shown =
          proxmox.call(ApiCall.get("/nodes/" + node + "/certificates/info")).objects();
      for (String file : CERTIFICATES) {
        for (Json.Obj certificate : shown) {
          @Nullable String fingerprint = certificate.text("fingerprint");
          if (certificate.text("filename", "").equals(file) && fingerprint != null) {
            return CertificateFingerprint.parse(fingerprint);
          }
        }
      }
      return null;
    } catch (ProxmoxException.NodeUnreachable away) {
      return null;
    }
  }

  private ClusterEndpoints() {}
}
