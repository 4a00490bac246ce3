package pivm.simulator.state;

import java.nio.charset.StandardCharsets;
import java.util.Base64;
import pivm.simulator.config.Digests;

/** The certificate authority of a cluster. Its fingerprint identifies the cluster. */
public record CertificateAuthority(String content) {
  public String fingerprint() {
    return Digests.fingerprint(Digests.sha256(content));
  }

  /**
   * The content of {@code pve-root-ca.pem}. Not a real certificate; only its fingerprint is used.
   */
  public String file() {
    byte[] certificate = content.getBytes(StandardCharsets.UTF_8);
    return "-----BEGIN CERTIFICATE-----\n"
        + Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(certificate)
        + "\n-----END CERTIFICATE-----\n";
  }
}
