package pivm.proxmox.https;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.ReentrantLock;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSocket;
import org.apache.hc.core5.http.config.Http1Config;
import org.apache.hc.core5.http.impl.io.DefaultBHttpClientConnection;
import org.apache.hc.core5.io.CloseMode;
import org.apache.hc.core5.util.Timeout;
import org.jspecify.annotations.Nullable;

/**
 * The connections to one endpoint.
 *
 * <p>The server closes a connection after 5 s without a request, after 100 requests, or when its
 * worker ends (pve-http-server, src/PVE/APIServer/AnyEvent.pm). A request sent at that moment is
 * lost silently. A connection is therefore only reused for reads, which are safe to repeat (but see
 * {@code OpenConnections}), and only if it hasn't been idle for long.
 */
final class ConnectionPool implements AutoCloseable {
  private static final long KEEP_NANOS = Duration.ofSeconds(4).toNanos();
  private static final int REQUESTS = 99;

  /** A reserved connection is replaced this early, so that it has requests left for a lock-out. */
  private static final int RESERVED_REQUESTS = 20;

  /**
   * An answer has about ten short header lines; the reason phrase may contain a long error message.
   */
  private static final Http1Config BOUNDS =
      Http1Config.custom().setMaxLineLength(1 << 16).setMaxHeaderCount(200).build();

  /** A connection and its usage. */
  static final class Connection {
    final DefaultBHttpClientConnection http;
    private final TimedSocket socket;
    private long idleSince = System.nanoTime();
    private int requests;

    Connection(DefaultBHttpClientConnection http, TimedSocket socket) {
      this.http = http;
      this.socket = socket;
    }

    /**
     * Sets the time by which the response to the next request must have arrived in full; null means
     * no limit.
     */
    void until(@Nullable Deadline deadline) {
      socket.until(deadline);
    }

    /**
     * Returns true if the connection has been used before, which means that the server may be
     * closing it.
     */
    boolean isReused() {
      return requests > 0;
    }

    /** Returns true if the connection hasn't been idle long enough for the server to close it. */
    private boolean isFresh() {
      return System.nanoTime() - idleSince < KEEP_NANOS;
    }

    void close() {
      http.close(CloseMode.IMMEDIATE);
    }
  }

  private final Endpoint endpoint;
  private final TlsConnector tls;
  private final HttpsSettings settings;
  private final ReentrantLock lock = new ReentrantLock();
  private final Deque<Connection> idle = new ArrayDeque<>();
  private final AtomicReference<@Nullable FutureTask<Connection>> ahead = new AtomicReference<>();
  private volatile boolean quickExchange = true;
  private boolean reserved;

  ConnectionPool(Endpoint endpoint, TlsConnector tls, HttpsSettings settings) {
    this.endpoint = endpoint;
    this.tls = tls;
    this.settings = settings;
  }

  /** Returns an empty pool for the same endpoint, for a single thread. */
  ConnectionPool reserved() {
    var own = new ConnectionPool(endpoint, tls, settings);
    own.quickExchange = quickExchange;
    own.reserved = true;
    return own;
  }

  Endpoint endpoint() {
    return endpoint;
  }

  int largestAnswer() {
    return settings.largestAnswer();
  }

  /**
   * Returns an open connection that can still be used for a read, or a new connection if there is
   * none.
   */
  Connection forRead() throws IOException {
    for (Connection pooled = poll(); pooled != null; pooled = poll()) {
      if (pooled.isFresh()) {
        return reserved && pooled.requests >= RESERVED_REQUESTS ? renewed(pooled) : pooled;
      }
      pooled.close();
    }
    FutureTask<Connection> begun = ahead.getAndSet(null);
    if (begun != null) {
      Connection opened = awaitConnection(begun);
      if (opened.isFresh()) {
        return opened;
      }
      opened.close();
    }
    return open();
  }

  /**
   * Opens a connection in the background, ready for the first read. If the connection fails, that
   * read reports the error.
   */
  void openAhead() {
    var begun = new FutureTask<>(this::open);
    if (ahead.compareAndSet(null, begun)) {
      Thread.ofPlatform().daemon().name("connecting").start(begun);
    }
  }

  /** Never waits for the replacement, because a firewall may drop it. */
  private Connection renewed(Connection old) {
    FutureTask<Connection> begun = ahead.get();
    if (begun == null) {
      openAhead();
    } else if (begun.isDone()) {
      ahead.set(null);
      if (begun.state() == Future.State.SUCCESS && begun.resultNow().isFresh()) {
        old.close();
        return begun.resultNow();
      }
      discard(begun);
    }
    return old;
  }

  private static Connection awaitConnection(FutureTask<Connection> begun) throws IOException {
    try {
      return begun.get();
    } catch (ExecutionException failed) {
      switch (failed.getCause()) {
        case IOException broken -> throw broken;
        case RuntimeException refused -> throw refused;
        case null, default -> throw new IllegalStateException(failed);
      }
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("interrupted while connecting");
    }
  }

  private @Nullable Connection poll() {
    lock.lock();
    try {
      return idle.pollFirst();
    } finally {
      lock.unlock();
    }
  }

  /**
   * Puts a connection back into the pool. The answer must have been read completely, and must not
   * have asked for the connection to be closed.
   */
  void giveBack(Connection connection) {
    connection.requests++;
    connection.idleSince = System.nanoTime();
    if (connection.requests >= REQUESTS) {
      connection.close();
      return;
    }
    lock.lock();
    try {
      idle.addFirst(connection);
    } finally {
      lock.unlock();
    }
  }

  /** Opens a new connection. */
  Connection open() throws IOException {
    boolean quick = quickExchange;
    try {
      return open(quick);
    } catch (SSLException refused) {
      if (!quick || TlsConnector.refusal(refused) != null) {
        throw refused;
      }
      Connection connection = open(false);
      quickExchange = false;
      return connection;
    }
  }

  private Connection open(boolean quick) throws IOException {
    TimedSocket plain = connect();
    try {
      plain.setTcpNoDelay(true);
      plain.until(Deadline.in(settings.connectTimeout()));
      SSLSocket encrypted = tls.wrap(plain, endpoint.address().getHost(), endpoint.port(), quick);
      encrypted.startHandshake();
      plain.until(null);
      var http = new DefaultBHttpClientConnection(BOUNDS);
      http.bind(encrypted, plain);
      http.setSocketTimeout(Timeout.of(settings.readTimeout()));
      return new Connection(http, plain);
    } catch (IOException | RuntimeException failed) {
      plain.close();
      throw failed;
    }
  }

  /**
   * Tries every address of the host, so that an unreachable IPv6 address doesn't prevent a
   * connection.
   */
  private TimedSocket connect() throws IOException {
    String host = endpoint.address().getHost();
    IOException last = new UnknownHostException(host);
    for (InetAddress address : InetAddress.getAllByName(host)) {
      var socket = new TimedSocket();
      try {
        socket.connect(
            new InetSocketAddress(address, endpoint.port()),
            Math.toIntExact(settings.connectTimeout().toMillis()));
        return socket;
      } catch (IOException failed) {
        socket.close();
        last = failed;
      }
    }
    throw last;
  }

  @Override
  public void close() {
    FutureTask<Connection> begun = ahead.getAndSet(null);
    if (begun != null) {
      discard(begun);
    }
    for (Connection pooled = poll(); pooled != null; pooled = poll()) {
      pooled.close();
    }
  }

  /**
   * Closes the connection in the background, because it may still be in the process of connecting.
   */
  private static void discard(FutureTask<Connection> begun) {
    Thread.startVirtualThread(() -> {
      try {
        awaitConnection(begun).close();
      } catch (IOException | RuntimeException failed) {
        // The connection failed, so there is nothing to close.
      }
    });
  }
}
