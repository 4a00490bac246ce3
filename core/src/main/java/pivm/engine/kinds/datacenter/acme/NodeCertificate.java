package pivm.engine.kinds.datacenter.acme;

import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import pivm.engine.kinds.collection.ObjectReader;
import pivm.proxmox.ApiCall;
import pivm.proxmox.NodeCertificates;
import pivm.proxmox.json.Json;

/**
 * The certificate that a node's API presents.
 *
 * @param custom false for the one from the cluster's own authority
 */
public record NodeCertificate(
    boolean custom, Set<String> names, String fingerprint, boolean expired) {

  static NodeCertificate read(String nodePath, ObjectReader reader) {
    Json all = reader.call(ApiCall.get(nodePath + "/certificates/info"));
    Json.Obj shown = new NodeCertificates(all.objects()).presented();
    boolean custom = NodeCertificates.CUSTOM.equals(shown.text("filename"));
    return new NodeCertificate(
        custom,
        new TreeSet<>(
            shown.list("san").stream()
                .map(name -> String.valueOf(name.asText()).toLowerCase(Locale.ROOT))
                .toList()),
        shown.text("fingerprint", ""),
        custom && shown.integer("notafter", 0) < now(nodePath, reader));
  }

  /** Returns the node's time in seconds since 1970. */
  static long now(String nodePath, ObjectReader reader) {
    return reader.call(ApiCall.get(nodePath + "/time")).asObject().integer("time", 0);
  }

  /** True if ordering a certificate with these fields would gain nothing. */
  boolean isFor(Map<String, String> fields) {
    return custom && !expired && names.equals(AcmeDomain.names(fields));
  }
}
