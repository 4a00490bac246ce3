package pivm.proxmox.https;

import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import pivm.proxmox.TimeSource;

/**
 * Connection settings of the HTTPS client.
 *
 * @param endpoints nodes of one cluster; the first reachable one is used until it fails
 * @param connectTimeout the time limit for connecting and the TLS handshake
 * @param readTimeout maximum time without data on a connection
 * @param callTimeout the time limit for a whole call, including retries
 * @param largestAnswer maximum size of an answer in bytes
 * @param concurrency maximum number of concurrent calls; further calls wait
 */
public record HttpsSettings(
    List<Endpoint> endpoints,
    Credentials credentials,
    Duration connectTimeout,
    Duration readTimeout,
    Duration callTimeout,
    int largestAnswer,
    int concurrency,
    TimeSource time) {

  /** This limit is three times the size of the resource list for a cluster with 100,000 guests. */
  private static final int LARGEST = 64 << 20;

  public HttpsSettings {
    endpoints = List.copyOf(endpoints);
    if (endpoints.isEmpty()) {
      throw new IllegalArgumentException("no endpoint to connect to");
    }
  }

  /**
   * Uses the default limits: 5 s to connect, 40 s without data, 50 s for a call, 8 concurrent
   * calls. A node waits at most 30 s for its own worker process or for another node
   * (pve-http-server, src/PVE/APIServer/AnyEvent.pm, proxy_request), so a node that takes longer to
   * respond is considered down.
   */
  public static HttpsSettings of(List<Endpoint> endpoints, Credentials credentials) {
    return new HttpsSettings(
        endpoints,
        credentials,
        Duration.ofSeconds(5),
        Duration.ofSeconds(40),
        Duration.ofSeconds(50),
        LARGEST,
        8,
        TimeSource.system());
  }

  /**
   * Settings for a single endpoint.
   *
   * @param fingerprint the fingerprint of the server's certificate; null to use this machine's
   *     trusted authorities
   */
  public static HttpsSettings of(
      URI endpoint, Credentials credentials, @Nullable CertificateFingerprint fingerprint) {
    Set<CertificateFingerprint> trusted = fingerprint == null ? Set.of() : Set.of(fingerprint);
    return of(List.of(new Endpoint(endpoint, trusted)), credentials);
  }

  public HttpsSettings withEndpoints(List<Endpoint> others) {
    return copy(others, largestAnswer, concurrency, time);
  }

  /** Returns a copy with these timeouts; the limit for a whole call is their sum. */
  public HttpsSettings withTimeouts(Duration connect, Duration read) {
    return new HttpsSettings(
        endpoints,
        credentials,
        connect,
        read,
        connect.plus(read),
        largestAnswer,
        concurrency,
        time);
  }

  public HttpsSettings withConcurrency(int calls) {
    return copy(endpoints, largestAnswer, calls, time);
  }

  public HttpsSettings withTime(TimeSource other) {
    return copy(endpoints, largestAnswer, concurrency, other);
  }

  public HttpsSettings withLargestAnswer(int bytes) {
    return copy(endpoints, bytes, concurrency, time);
  }

  private HttpsSettings copy(
      List<Endpoint> endpoints, int largestAnswer, int concurrency, TimeSource time) {
    return new HttpsSettings(
        endpoints,
        credentials,
        connectTimeout,
        readTimeout,
        callTimeout,
        largestAnswer,
        concurrency,
        time);
  }
}
