package pivm.proxmox;

import java.util.List;
import pivm.proxmox.json.Json;

/** A node's certificates, which every user may read (pve-manager, PVE/API2/Certificates.pm). */
public record NodeCertificates(List<Json.Obj> all) {
  public static final String CUSTOM = "pveproxy-ssl.pem";

  /** The API presents the first of these that exists (pve-manager, PVE/Service/pveproxy.pm). */
  public static final List<String> PRESENTED = List.of(CUSTOM, "pve-ssl.pem");

  /** For {@code localhost}, Proxmox only returns the cluster's authority. */
  public static ApiCall call(String node) {
    return ApiCall.get("/nodes/" + node + "/certificates/info");
  }

  public static NodeCertificates read(Proxmox proxmox, String node) {
    return new NodeCertificates(proxmox.call(call(node)).objects());
  }

  /** Returns the one that the API presents; an empty object if there is none. */
  public Json.Obj presented() {
    return first(PRESENTED);
  }

  /** Returns that of the cluster's authority; an empty object if there is none. */
  public Json.Obj authority() {
    return first(List.of("pve-root-ca.pem"));
  }

  private Json.Obj first(List<String> files) {
    return files.stream()
        .flatMap(file -> all.stream().filter(one -> file.equals(one.text("filename"))))
        .findFirst()
        .orElse(Json.object().build());
  }
}
