package pivm.engine.manifests;

import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import pivm.proxmox.https.CertificateFingerprint;
import pivm.proxmox.https.Endpoint;
import pivm.proxmox.https.MachineTrust;
import pivm.proxmox.https.Renewals;

/**
 * How a saved login recognizes its cluster.
 *
 * @param fingerprint null if an authority that this machine trusts has signed the certificate
 * @param authority the certificate of the cluster's authority in PEM format; null if it is unknown
 * @param names see {@link Renewals#names}
 * @param proxy true if the address is that of a reverse proxy
 */
public record LoginTrust(
    @Nullable String fingerprint, @Nullable String authority, List<String> names, boolean proxy) {
  public Endpoint endpoint(String address, Map<String, String> environment) {
    return new Endpoint(
        URI.create(address),
        fingerprint == null ? Set.of() : Set.of(CertificateFingerprint.parse(fingerprint)),
        null,
        new Renewals(
            authority,
            MachineTrust.of(environment),
            Set.copyOf(names),
            "To check and accept it: pivm login"));
  }
}
