package pivm.engine.http;

import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.net.URL;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.time.Duration;
import java.util.Map;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;
import pivm.proxmox.https.MachineTrust;

/**
 * Sets up HTTP connections to servers other than Proxmox VE: proxy, trusted certificates and
 * timeouts.
 *
 * <p>Redirects are never followed, because the new address would receive the caller's credentials.
 * A caller that accepts redirects checks each address and opens it itself. Unless the caller pins a
 * certificate, the authorities of {@link MachineTrust} are trusted.
 */
public final class OutgoingHttp {
  private final Duration connectTimeout;
  private final Duration responseTimeout;
  private final @Nullable WebProxies proxies;
  private final MachineTrust machine;
  private final @Nullable SSLContext pinned;

  private OutgoingHttp(
      Duration connectTimeout,
      Duration responseTimeout,
      @Nullable WebProxies proxies,
      MachineTrust machine,
      @Nullable SSLContext pinned) {
    this.connectTimeout = connectTimeout;
    this.responseTimeout = responseTimeout;
    this.proxies = proxies;
    this.machine = machine;
    this.pinned = pinned;
  }

  /** Ignores the proxy variables. Use this for servers that may be on the local network. */
  public static OutgoingHttp direct(Duration connectTimeout, Duration responseTimeout) {
    return new OutgoingHttp(connectTimeout, responseTimeout, null, MachineTrust.ofProcess(), null);
  }

  /** Follows the variables {@code http_proxy}, {@code https_proxy} and {@code no_proxy}. */
  public static OutgoingHttp proxied(
      Map<String, String> environment, Duration connectTimeout, Duration responseTimeout) {
    return new OutgoingHttp(
        connectTimeout,
        responseTimeout,
        new WebProxies(environment),
        MachineTrust.of(environment),
        null);
  }

  /** Returns a copy that only trusts the certificates that the given context accepts. */
  public OutgoingHttp trusting(SSLContext context) {
    return new OutgoingHttp(connectTimeout, responseTimeout, proxies, machine, context);
  }

  /**
   * Prepares a single request. The response timeout applies to each read, including those of the
   * body.
   */
  public HttpURLConnection open(URI address) throws IOException {
    URL url = address.toURL();
    var connection =
        (HttpURLConnection)
            (proxies == null ? url.openConnection() : url.openConnection(proxies.of(address)));
    connection.setInstanceFollowRedirects(false);
    connection.setConnectTimeout(Math.toIntExact(connectTimeout.toMillis()));
    connection.setReadTimeout(Math.toIntExact(responseTimeout.toMillis()));
    if (connection instanceof HttpsURLConnection secure) {
      secure.setSSLSocketFactory(pinned == null ? machine.sockets() : pinned.getSocketFactory());
    }
    return connection;
  }

  /**
   * Prepares a client for many requests, each made with {@link #request}. Keep the client, because
   * it starts threads.
   */
  public HttpClient.Builder client() {
    HttpClient.Builder client =
        HttpClient.newBuilder()
            .followRedirects(HttpClient.Redirect.NEVER)
            .connectTimeout(connectTimeout);
    if (proxies != null) {
      client.proxy(proxies);
    }
    return client.sslContext(pinned == null ? machine.context() : pinned);
  }

  /** Prepares a request for a {@link #client}, with the response timeout. */
  public HttpRequest.Builder request(URI address) {
    return HttpRequest.newBuilder(address).timeout(responseTimeout);
  }
}
