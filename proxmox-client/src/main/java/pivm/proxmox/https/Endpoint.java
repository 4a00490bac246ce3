package pivm.proxmox.https;

import java.net.URI;
import java.nio.file.Path;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The API address of a node.
 *
 * @param address {@code https://HOST:8006}
 * @param trusted fingerprints of the accepted certificates; empty to use this machine's trusted
 *     authorities
 * @param ownNode the folder with the node's certificates, if the node is this machine. They count
 *     as pinned too, so that a renewal doesn't break the connection
 * @param renewals what else is accepted, in place of the rule for empty fingerprints; null for
 *     nothing
 */
public record Endpoint(
    URI address,
    Set<CertificateFingerprint> trusted,
    @Nullable Path ownNode,
    @Nullable Renewals renewals) {
  private static final int PORT = 8006;

  public Endpoint {
    if (!"https".equals(address.getScheme()) || address.getHost() == null) {
      throw new IllegalArgumentException(
          "'" + address + "' is not an endpoint: expected https://HOST:8006");
    }
    trusted = Set.copyOf(trusted);
  }

  public Endpoint(URI address, Set<CertificateFingerprint> trusted) {
    this(address, trusted, null);
  }

  public Endpoint(URI address, Set<CertificateFingerprint> trusted, @Nullable Path ownNode) {
    this(address, trusted, ownNode, null);
  }

  /** Like a browser, omits the default port: a reverse proxy may compare the header literally. */
  String hostHeader() {
    return address.getPort() == 443 ? address.getHost() : address.getAuthority();
  }

  int port() {
    return address.getPort() < 0 ? PORT : address.getPort();
  }

  @Override
  public String toString() {
    return address.toString();
  }
}
