package pivm.proxmox.https;

import java.io.IOException;
import java.io.OutputStream;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Semaphore;
import org.apache.hc.core5.http.ClassicHttpRequest;
import org.apache.hc.core5.http.HttpException;
import org.jspecify.annotations.Nullable;
import pivm.proxmox.ApiCall;
import pivm.proxmox.FileUpload;
import pivm.proxmox.OpenConnections;
import pivm.proxmox.Proxmox;
import pivm.proxmox.ProxmoxException;
import pivm.proxmox.json.JsonText;

/**
 * Connects to Proxmox over its HTTPS API. Thread-safe; calls that exceed the configured concurrency
 * limit have to wait.
 *
 * <p>After a connection failure, a read is retried, using the next node if there is one. A write is
 * retried only if it definitely wasn't sent; otherwise the exception reports that the write may
 * have taken effect. Proxmox delays the answer to a failed login by 3 seconds.
 */
public final class HttpsProxmox implements Proxmox {
  private static final int ATTEMPTS = 3;
  private static final List<Duration> BACKOFF =
      List.of(Duration.ofMillis(150), Duration.ofMillis(600));

  private final HttpsSettings settings;
  private final NodeRoute route;
  private final Semaphore permits;
  private final ApiSession session;
  private final NewCertificates certificates = new NewCertificates();
  private volatile boolean answers;

  public HttpsProxmox(HttpsSettings settings) {
    this.settings = settings;
    route = new NodeRoute(settings);
    permits = new Semaphore(settings.concurrency());
    session =
        ApiSession.of(settings.credentials(), settings.time(), login -> attempts(login).data());
  }

  /**
   * Starts to connect in the background and returns immediately. The first read uses that
   * connection and reports the error if the connection failed.
   */
  public void connect() {
    route.first().openAhead();
  }

  /** Adds more nodes of the same cluster as a fallback, in case all configured nodes fail. */
  public void fallBackTo(List<Endpoint> nodes) {
    route.fallBackTo(nodes);
  }

  /** Returns true if the last call got an answer, so that another call is likely to work. */
  public boolean answers() {
    return answers;
  }

  @Override
  public Response answer(ApiCall call) {
    if (OpenConnections.reservation() != null) {
      // Calls that can't connect may hold all permits.
      return withSession(call);
    }
    try {
      permits.acquire();
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw new ProxmoxException.Unreachable(
          call, "interrupted before the call was sent", false, interrupted);
    }
    try {
      return withSession(call);
    } finally {
      permits.release();
    }
  }

  /**
   * The ticket may have expired, so it is worth retrying once with a new ticket. Status 401 means
   * that nothing was changed.
   */
  private Response withSession(ApiCall call) {
    try {
      return attempts(call);
    } catch (ProxmoxException.Unauthenticated refused) {
      if (!session.refused()) {
        throw failure(call, refused);
      }
    }
    try {
      return attempts(call);
    } catch (ProxmoxException.Unauthenticated refused) {
      throw failure(call, refused);
    }
  }

  private ProxmoxException failure(ApiCall call, ProxmoxException.Unauthenticated refused) {
    return new ProxmoxException.Unauthenticated(
        call,
        "Proxmox rejects "
            + (settings.credentials() instanceof Credentials.ApiToken ? "the token " : "")
            + settings.credentials().owner()
            + ": "
            + refused.getMessage());
  }

  private Response attempts(ApiCall call) {
    var tries = new Attempts(call);
    while (true) {
      try {
        Response response = exchange(tries.node, call, tries.deadline);
        answers = true;
        certificates.answered(call);
        return response;
      } catch (CallFailure failed) {
        answers = false;
        tries.next(failed);
      } catch (ProxmoxException.NodeUnreachable | ProxmoxException.Unreachable passing) {
        if (certificates.isAwaited(call, passing, settings.time().now())) {
          pause(call, NewCertificates.PAUSE);
          tries = new Attempts(call);
        } else {
          // Proxmox's own proxy occasionally loses an answer; reads are simply repeated.
          tries.next(passing);
        }
      }
    }
  }

  /** Tracks the attempts made for a call, and the node to try next. */
  private final class Attempts {
    private final ApiCall call;
    private final Deadline deadline = Deadline.in(settings.callTimeout());
    private ConnectionPool node = route.first();
    private @Nullable ProxmoxException first;
    private int attempts = 1;

    Attempts(ApiCall call) {
      this.call = call;
    }

    /** Returns normally if the call should be retried, and throws an exception otherwise. */
    void next(CallFailure failed) {
      ProxmoxException failure = failed.asException(call, node.endpoint());
      boolean another = route.size() > 1 && (!failed.untrusted() || !route.isNamed(node));
      if (failed.sent && !call.isRead()) {
        throw failure;
      }
      again(failure, another || !failed.hopeless());
      node = route.after(node);
    }

    void next(ProxmoxException passing) {
      again(passing, call.isRead());
    }

    private void again(ProxmoxException failure, boolean worthIt) {
      ProxmoxException known = first == null ? failure : first;
      first = known;
      int most = Math.max(ATTEMPTS, route.size());
      Duration pause = BACKOFF.get(Math.min(attempts, BACKOFF.size()) - 1);
      if (!worthIt || attempts == most || !deadline.leaves(pause)) {
        throw known;
      }
      attempts++;
      pause(call, pause);
    }
  }

  private void pause(ApiCall call, Duration duration) {
    try {
      settings.time().sleep(duration);
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw new ProxmoxException.Unreachable(
          call, "interrupted while waiting to retry the call", false, interrupted);
    }
  }

  private Response exchange(ConnectionPool node, ApiCall call, Deadline deadline)
      throws CallFailure {
    ClassicHttpRequest request = HttpExchange.request(node.endpoint(), call);
    session.sign(request, call);
    ConnectionPool.Connection connection = connect(node, call);
    boolean reused = connection.isReused();
    try {
      return exchange(node, connection, request, call, deadline);
    } catch (CallFailure failed) {
      if (reused && call.isRead() && !(failed.getCause() instanceof SocketTimeoutException)) {
        // The server closed a reused connection just as the request was sent. This is normal, so
        // the call is retried immediately.
        return exchange(node, open(node), request, call, deadline);
      }
      throw failed;
    }
  }

  private static Response exchange(
      ConnectionPool node,
      ConnectionPool.Connection connection,
      ClassicHttpRequest request,
      ApiCall call,
      @Nullable Deadline deadline)
      throws CallFailure {
    connection.until(deadline);
    try {
      return HttpExchange.of(node, connection, request, call);
    } catch (IOException | HttpException | JsonText.Malformed broken) {
      connection.close();
      throw new CallFailure(broken, true);
    }
  }

  private static ConnectionPool.Connection connect(ConnectionPool node, ApiCall call)
      throws CallFailure {
    if (!call.isRead() && !OpenConnections.arePreferred()) {
      return open(node);
    }
    try {
      return node.forRead();
    } catch (IOException failed) {
      throw new CallFailure(failed, false);
    }
  }

  private static ConnectionPool.Connection open(ConnectionPool node) throws CallFailure {
    try {
      return node.open();
    } catch (IOException failed) {
      throw new CallFailure(failed, false);
    }
  }

  @Override
  public void download(ApiCall call, OutputStream to) throws IOException {
    ConnectionPool node = route.first();
    ClassicHttpRequest request = HttpExchange.request(node.endpoint(), call);
    session.sign(request, call);
    ConnectionPool.Connection connection = node.open();
    try {
      connection.until(null);
      HttpExchange.download(node.endpoint(), connection, request, call, to);
    } catch (HttpException broken) {
      throw new IOException(broken.getMessage(), broken);
    } finally {
      connection.close();
    }
  }

  @Override
  public Response upload(ApiCall call, FileUpload file) {
    var tries = new Attempts(call);
    boolean renewed = false;
    while (true) {
      try {
        return upload(tries.node, call, MultipartEntity.of(call, file));
      } catch (CallFailure failed) {
        tries.next(failed);
      } catch (ProxmoxException.Unauthenticated refused) {
        if (renewed || !session.refused()) {
          throw failure(call, refused);
        }
        renewed = true;
      }
    }
  }

  /**
   * Proxmox only acts on an upload once the file is complete, so an interrupted upload has no
   * effect.
   */
  private Response upload(ConnectionPool node, ApiCall call, MultipartEntity body)
      throws CallFailure {
    ClassicHttpRequest request = HttpExchange.request(node.endpoint(), call, body);
    session.sign(request, call);
    ConnectionPool.Connection connection = open(node);
    try (var _ = UploadStallTimer.watch(body, connection)) {
      return exchange(node, connection, request, call, null);
    } catch (CallFailure broken) {
      throw broken.ofUpload(body.isFullyWritten());
    }
  }

  @Override
  public void close() {
    route.close();
  }

  @Override
  public String toString() {
    return "Proxmox at " + settings.endpoints() + " as " + settings.credentials();
  }
}
