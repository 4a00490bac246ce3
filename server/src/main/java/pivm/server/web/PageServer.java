package pivm.server.web;

import static java.util.stream.Collectors.toSet;

import java.net.InetSocketAddress;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.Executors;
import java.util.function.Function;
import org.eclipse.jetty.alpn.server.ALPNServerConnectionFactory;
import org.eclipse.jetty.http2.server.HTTP2ServerConnectionFactory;
import org.eclipse.jetty.server.HttpConfiguration;
import org.eclipse.jetty.server.HttpConnectionFactory;
import org.eclipse.jetty.server.SecureRequestCustomizer;
import org.eclipse.jetty.server.Server;
import org.eclipse.jetty.server.ServerConnector;
import org.eclipse.jetty.server.SslConnectionFactory;
import org.eclipse.jetty.util.ssl.SslContextFactory;
import org.eclipse.jetty.util.thread.QueuedThreadPool;
import org.jspecify.annotations.Nullable;
import pivm.proxmox.TimeSource;
import pivm.server.service.AssistantService;
import pivm.server.service.ClusterList;
import pivm.server.service.ClusterService;

/**
 * The web server. It uses HTTP/2 if it has a certificate, so that many open tabs share one
 * connection.
 */
public final class PageServer implements AutoCloseable {
  private static final String PASSWORD = "";

  private final Server server;
  private final ServerConnector connector;
  private final SslContextFactory.@Nullable Server ssl;
  private final Set<String> named;
  private volatile Set<String> hosts = Set.of();

  private PageServer(
      Server server,
      ServerConnector connector,
      SslContextFactory.@Nullable Server ssl,
      Set<String> named) {
    this.server = server;
    this.connector = connector;
    this.ssl = ssl;
    this.named = named.stream().map(name -> name.toLowerCase(Locale.ROOT)).collect(toSet());
  }

  /**
   * Starts the server.
   *
   * @param keys the certificate with its key; null for plain HTTP, which is only available to
   *     clients on this machine
   * @param names host names in addition to those in the certificate
   */
  public static PageServer start(
      InetSocketAddress address, @Nullable KeyStore keys, Set<String> names, ClusterService service)
      throws Exception {
    return start(address, keys, names, ClusterList.one(service), null);
  }

  /**
   * Starts a server for several clusters and for AI assistants.
   *
   * @param assistants returns the tools by the cluster's name, which is empty for clients whose
   *     token identifies the cluster; null if AI assistants are disabled
   */
  public static PageServer start(
      InetSocketAddress address,
      @Nullable KeyStore keys,
      Set<String> names,
      ClusterList clusters,
      @Nullable Function<String, AssistantService> assistants)
      throws Exception {
    if (keys == null && !address.getAddress().isLoopbackAddress()) {
      throw new IllegalArgumentException(
          "without a certificate, pages are only served on this machine, because passwords would otherwise cross the network unencrypted");
    }
    var threads = new QueuedThreadPool(16, 2);
    threads.setName("pages");
    threads.setVirtualThreadsExecutor(Executors.newVirtualThreadPerTaskExecutor());
    var server = new Server(threads);
    SslContextFactory.Server ssl = keys == null ? null : ssl(keys);
    ServerConnector connector = ssl == null ? plain(server) : secure(server, ssl);
    connector.setHost(address.getAddress().getHostAddress());
    connector.setPort(address.getPort());
    server.addConnector(connector);
    var pages = new PageServer(server, connector, ssl, names);
    pages.know(keys);
    server.setHandler(
        new ClusterRouter(
            clusters, assistants, new CrossSiteGuard(() -> pages.hosts), TimeSource.system()));
    server.setErrorHandler(new ErrorPages());
    server.start();
    return pages;
  }

  private void know(@Nullable KeyStore keys) throws GeneralSecurityException {
    var all = new HashSet<>(named);
    if (keys != null) {
      all.addAll(PemKeys.names(keys));
    }
    hosts = Set.copyOf(all);
  }

  /** Replaces the certificate; open connections are kept. */
  public void renew(KeyStore keys) throws Exception {
    if (ssl != null) {
      ssl.reload(factory -> factory.setKeyStore(keys));
      know(keys);
    }
  }

  private static HttpConfiguration configuration() {
    var configuration = new HttpConfiguration();
    configuration.setSendServerVersion(false);
    return configuration;
  }

  private static ServerConnector plain(Server server) {
    return new ServerConnector(server, new HttpConnectionFactory(configuration()));
  }

  private static SslContextFactory.Server ssl(KeyStore keys) {
    var ssl = new SslContextFactory.Server();
    ssl.setKeyStore(keys);
    ssl.setKeyStorePassword(PASSWORD);
    ssl.setSniRequired(false);
    return ssl;
  }

  private static ServerConnector secure(Server server, SslContextFactory.Server ssl) {
    HttpConfiguration configuration = configuration();
    // A node can be reached under several names and addresses; {@link CrossSiteGuard} checks the
    // name in each request.
    configuration.addCustomizer(new SecureRequestCustomizer(false));
    var alpn = new ALPNServerConnectionFactory();
    alpn.setDefaultProtocol("http/1.1");
    return new ServerConnector(
        server,
        new SslConnectionFactory(ssl, alpn.getProtocol()),
        alpn,
        new HTTP2ServerConnectionFactory(configuration),
        new HttpConnectionFactory(configuration));
  }

  public int port() {
    return connector.getLocalPort();
  }

  public void join() throws InterruptedException {
    server.join();
  }

  @Override
  public void close() {
    try {
      server.stop();
    } catch (Exception stuck) {
      throw new IllegalStateException("the web server did not stop", stuck);
    }
  }

  /** Returns the paths of all pages for logged-in users, such as {@code /guests/{vmid}}. */
  public static List<String> pages() {
    return PageViews.PAGES.stream().map(Route::path).toList();
  }
}
