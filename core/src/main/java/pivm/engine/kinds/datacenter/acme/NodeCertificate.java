package pivm.engine.kinds.datacenter.acme;

import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import pivm.engine.kinds.collection.ObjectReader;
import pivm.proxmox.ApiCall;
import pivm.proxmox.json.Json;

/**
 * The certificate that a node's API presents.
 *
 * @param custom false for the one from the cluster's own authority
 */
record NodeCertificate(boolean custom, Set<String> names, String fingerprint, boolean expired) {

  static NodeCertificate read(String nodePath, ObjectReader reader) {
    var files = new TreeMap<String, Json.Obj>();
    reader
        .call(ApiCall.get(nodePath + "/certificates/info"))
        .objects()
        .forEach(one -> files.put(one.text("filename", ""), one));
    Json.Obj custom = files.get("pveproxy-ssl.pem");
    Json.Obj shown =
        custom == null ? files.getOrDefault("pve-ssl.pem", Json.object().build()) : custom;
    return new NodeCertificate(
        custom != null,
        new TreeSet<>(
            shown.list("san").stream()
                .map(name -> String.valueOf(name.asText()).toLowerCase(Locale.ROOT))
                .toList()),
        shown.text("fingerprint", ""),
        custom != null && custom.integer("notafter", 0) < now(nodePath, reader));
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
