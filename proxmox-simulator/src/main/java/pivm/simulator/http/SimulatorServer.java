package pivm.simulator.http;

import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;
import org.apache.hc.core5.http.config.Http1Config;
import org.apache.hc.core5.http.impl.bootstrap.HttpServer;
import org.apache.hc.core5.http.impl.bootstrap.ServerBootstrap;
import org.apache.hc.core5.http.io.SocketConfig;
import org.apache.hc.core5.http.protocol.HttpProcessorBuilder;
import org.apache.hc.core5.http.protocol.ResponseConnControl;
import org.apache.hc.core5.http.protocol.ResponseContent;
import org.apache.hc.core5.http.protocol.ResponseDate;
import org.apache.hc.core5.io.CloseMode;
import org.apache.hc.core5.util.TimeValue;
import org.apache.hc.core5.util.Timeout;
import org.jspecify.annotations.Nullable;
import pivm.simulator.api.call.SimRequest;
import pivm.simulator.api.call.SimResponse;
import pivm.simulator.state.Certificate;

/** Serves a simulated cluster over HTTPS, like pveproxy. */
public final class SimulatorServer implements AutoCloseable {
  private static final int BACKLOG = 256;

  /** How long to wait for a server that is shutting down to release the port. */
  private static final Duration PORT_FREED = Duration.ofSeconds(3);

  private final HttpServer server;
  private final boolean tls;
  private final String host;
  private final String fingerprint;

  /**
   * The server's configuration.
   *
   * @param host address to listen on
   * @param port 0 for any free port
   * @param tls true for HTTPS
   * @param refusalDelay delay of a 401 answer; three seconds on a real Proxmox VE
   */
  public record Options(String host, int port, boolean tls, Duration refusalDelay) {

    /**
     * Returns the options for an HTTPS server that listens on a free local port and doesn't delay
     * any responses.
     */
    public static Options local() {
      return new Options("127.0.0.1", 0, true, Duration.ZERO);
    }
  }

  /**
   * The served content.
   *
   * @param api processes API calls
   * @param files static files by path, available without a login
   * @param extraHandlers handlers for other requests, by path prefix
   */
  public record Site(
      Function<SimRequest, SimResponse> api,
      Map<String, Supplier<String>> files,
      Map<String, Function<SimRequest, SimResponse>> extraHandlers) {}

  private SimulatorServer(HttpServer server, boolean tls, String host, String fingerprint) {
    this.server = server;
    this.tls = tls;
    this.host = host;
    this.fingerprint = fingerprint;
  }

  /**
   * Starts the server.
   *
   * @throws IOException if the address can't be used
   */
  public static SimulatorServer start(Options options, Function<SimRequest, SimResponse> cluster)
      throws IOException {
    return start(options, new Site(cluster, Map.of(), Map.of()));
  }

  /**
   * Starts the server.
   *
   * @throws IOException if the address can't be used
   */
  public static SimulatorServer start(Options options, Site site) throws IOException {
    return start(options, site, null);
  }

  /**
   * @param given the certificate to present; null for a new one
   */
  public static SimulatorServer start(Options options, Site site, @Nullable Certificate given)
      throws IOException {
    try {
      var certificate =
          given == null && options.tls() ? Certificate.selfSigned("pve-simulator") : given;
      return new SimulatorServer(
          listening(options, site, certificate == null ? null : certificate.context()),
          options.tls(),
          options.host(),
          certificate == null ? "" : certificate.fingerprint());
    } catch (GeneralSecurityException e) {
      throw new IOException("no certificate can be made", e);
    }
  }

  // Retries binding the port, because a closed server only releases its port once its listening
  // thread has returned from the system call.
  private static HttpServer listening(Options options, Site site, @Nullable SSLContext context)
      throws IOException {
    long began = System.nanoTime();
    while (true) {
      var server = unstarted(options, site, context);
      try {
        server.start();
        return server;
      } catch (BindException e) {
        boolean late = System.nanoTime() - began > PORT_FREED.toNanos();
        if (options.port() == 0 || late || Thread.currentThread().isInterrupted()) {
          throw e;
        }
        LockSupport.parkNanos(Duration.ofMillis(20).toNanos());
      }
    }
  }

  private static HttpServer unstarted(Options options, Site site, @Nullable SSLContext context)
      throws IOException {
    return ServerBootstrap.bootstrap()
        .setListenerPort(options.port())
        .setLocalAddress(InetAddress.getByName(options.host()))
        .setSslContext(context)
        .setHttpProcessor(
            HttpProcessorBuilder.create()
                .addAll(new ResponseDate(), new ResponseContent(), new ResponseConnControl())
                .build())
        .setHttp1Config(Http1Config.custom().setMaxLineLength(1 << 20).build())
        .setSocketConfig(
            SocketConfig.custom()
                .setSoTimeout(Timeout.ofMinutes(5))
                .setTcpNoDelay(true)
                .setSoReuseAddress(true)
                .setBacklogSize(BACKLOG)
                .build())
        .setCanonicalHostName("localhost")
        .setRequestRouter(
            (request, httpContext) -> new HttpApiHandler(site, options.refusalDelay()))
        .create();
  }

  /** True if only this machine can reach the server. */
  public boolean isOnLoopback() {
    return server.getInetAddress().isLoopbackAddress();
  }

  public int port() {
    return server.getLocalPort();
  }

  /** The API's URL without path. */
  public String endpoint() {
    return String.format(Locale.ROOT, "%s://%s:%d", tls ? "https" : "http", host, port());
  }

  /** The certificate's SHA-256 fingerprint in Proxmox's format; empty without TLS. */
  public String fingerprint() {
    return fingerprint;
  }

  @Override
  public void close() {
    server.initiateShutdown();
    server.close(CloseMode.IMMEDIATE);
    try {
      server.awaitTermination(TimeValue.ofSeconds(2));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
