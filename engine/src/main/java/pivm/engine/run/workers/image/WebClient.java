package pivm.engine.run.workers.image;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;
import pivm.engine.http.OutgoingHttp;
import pivm.engine.kinds.image.WebAddresses;

/**
 * HTTP client for web pages and downloads, with limits on the time, the size and the number of
 * redirects.
 */
public final class WebClient {
  private static final int REDIRECTS = 10;
  private static final int LARGEST_PAGE = 8 << 20;
  private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(5);

  /**
   * The time limit for loading a page or its headers, so that a slow source doesn't delay the other
   * sources.
   */
  public static final Duration TIMEOUT = Duration.ofSeconds(5);

  /** Maximum pause during a download. */
  private static final int STALL_MILLIS = 30_000;

  private final Map<String, String> environment;
  private final String agent;
  private final Duration timeout;
  private final Duration stall;

  /**
   * @param environment contains the proxy variables
   * @param version PIVM's version for the User-Agent header
   */
  public WebClient(Map<String, String> environment, String version) {
    this(environment, version, TIMEOUT, Duration.ofMillis(STALL_MILLIS));
  }

  /** Sets other time limits. */
  public WebClient(
      Map<String, String> environment, String version, Duration timeout, Duration stall) {
    this.environment = environment;
    this.agent = "pivm/" + version;
    this.timeout = timeout;
    this.stall = stall;
  }

  /** A web page with its final URL after redirects. */
  public record Page(URI address, String text) {}

  /**
   * The metadata of a file on a server.
   *
   * @param address final URL after redirects
   * @param length the length in bytes; null if not reported
   * @param mark the ETag, else the modification date; null if neither is sent
   * @param type the media type without parameters; empty if not reported
   */
  public record Head(URI address, @Nullable Long length, @Nullable String mark, String type) {}

  /**
   * Loads a page. Redirects from HTTPS to unencrypted URLs are refused.
   *
   * @throws WebException if the page can't be loaded in time
   */
  public Page page(URI address) throws WebException, InterruptedException {
    return bounded(
        address,
        holder -> {
          try (WebAnswer answer =
              open(address, new RequestOptions("GET", 0, null, false), holder)) {
            return new Page(answer.head().address(), text(answer.body(), address));
          }
        });
  }

  /**
   * Requests the metadata of a file.
   *
   * @throws WebException if the server doesn't respond in time
   */
  public Head head(URI address) throws WebException, InterruptedException {
    return bounded(
        address,
        holder -> {
          try (WebAnswer answer =
              open(address, new RequestOptions("HEAD", 0, null, true), holder)) {
            return answer.head();
          } catch (WebException refused) {
            if (!refused.lasting()) {
              throw refused;
            }
            return headOfFile(address, holder);
          }
        });
  }

  /** Some servers reject HEAD requests. A GET request returns the same headers. */
  private Head headOfFile(URI address, AtomicReference<@Nullable HttpURLConnection> holder)
      throws WebException {
    try (WebAnswer answer = open(address, new RequestOptions("GET", 0, null, true), holder)) {
      return answer.head();
    }
  }

  /**
   * Opens a file for download.
   *
   * @param from offset of the first byte to request
   * @param mark ETag or date of the partial download; if the file has changed since, the server
   *     sends all of it
   * @param plain true to allow redirects from HTTPS to unencrypted URLs
   */
  WebAnswer file(URI address, long from, @Nullable String mark, boolean plain) throws WebException {
    return open(address, new RequestOptions("GET", from, mark, plain), new AtomicReference<>());
  }

  private record RequestOptions(String method, long from, @Nullable String mark, boolean plain) {}

  @FunctionalInterface
  private interface ResponseReader<T> {
    T read(AtomicReference<@Nullable HttpURLConnection> holder) throws IOException;
  }

  /** Runs in a separate thread, since a DNS lookup can't be interrupted. */
  private <T> T bounded(URI address, ResponseReader<T> reading)
      throws WebException, InterruptedException {
    var holder = new AtomicReference<@Nullable HttpURLConnection>();
    var task = new FutureTask<T>(() -> reading.read(holder));
    Thread.ofVirtual().name("web").start(task);
    try {
      return task.get(timeout.toMillis(), TimeUnit.MILLISECONDS);
    } catch (TimeoutException slow) {
      throw new WebException(
          WebAddresses.shown(address.toString()) + " did not respond within " + seconds(),
          false,
          slow);
    } catch (ExecutionException failed) {
      if (failed.getCause() instanceof WebException known) {
        throw known;
      }
      throw failure(address, failed.getCause() == null ? failed : failed.getCause());
    } finally {
      HttpURLConnection open = holder.get();
      if (open != null) {
        Thread.ofVirtual().start(open::disconnect);
      }
    }
  }

  private String seconds() {
    return timeout.toSeconds() > 0 ? timeout.toSeconds() + " s" : timeout.toMillis() + " ms";
  }

  private WebAnswer open(
      URI address, RequestOptions options, AtomicReference<@Nullable HttpURLConnection> holder)
      throws WebException {
    Set<URI> seen = new HashSet<>();
    URI at = address;
    while (seen.add(at) && seen.size() <= REDIRECTS) {
      HttpURLConnection connection = null;
      try {
        connection = connect(at, at.getHost().equalsIgnoreCase(address.getHost()), options);
        holder.set(connection);
        int status = connection.getResponseCode();
        if (!redirects(status)) {
          return WebAnswer.of(at, status, connection, options.from());
        }
        URI next = next(at, connection.getHeaderField("Location"), options);
        connection.disconnect();
        at = next;
      } catch (WebException known) {
        close(connection);
        throw known;
      } catch (IOException failed) {
        close(connection);
        throw failure(at, failed);
      }
    }
    throw new WebException(
        WebAddresses.shown(address.toString()) + " redirects in a loop", true, null);
  }

  private static void close(@Nullable HttpURLConnection connection) {
    if (connection != null) {
      connection.disconnect();
    }
  }

  private static boolean redirects(int status) {
    return status == 301 || status == 302 || status == 303 || status == 307 || status == 308;
  }

  private static URI next(URI at, @Nullable String location, RequestOptions options)
      throws WebException {
    String shown = WebAddresses.shown(at.toString());
    if (location == null) {
      throw new WebException(shown + " returned a redirect without a target address", true, null);
    }
    URI next = WebAddresses.parse(at.resolve(location.strip().replace(" ", "%20")).toString());
    if (next == null) {
      throw new WebException(
          shown + " redirects to " + WebAddresses.shown(location) + ", which is not a web address",
          true,
          null);
    }
    if (WebAddresses.losesEncryption(at, next) && !options.plain()) {
      throw unencrypted(at);
    }
    return next;
  }

  static WebException unencrypted(URI address) {
    return new WebException(
        WebAddresses.shown(address.toString())
            + " redirects to an unencrypted address, so others could tamper with the file;"
            + " set a checksum or use another address",
        true,
        null);
  }

  private HttpURLConnection connect(URI at, boolean ownHost, RequestOptions options)
      throws IOException {
    HttpURLConnection connection =
        OutgoingHttp.proxied(environment, CONNECT_TIMEOUT, stall).open(withoutUser(at));
    connection.setUseCaches(false);
    connection.setRequestMethod(options.method());
    connection.setRequestProperty("User-Agent", agent);
    connection.setRequestProperty("Accept", "*/*");
    connection.setRequestProperty("Accept-Encoding", "identity");
    if (at.getRawUserInfo() != null && ownHost) {
      byte[] user = at.getUserInfo().getBytes(StandardCharsets.UTF_8);
      connection.setRequestProperty(
          "Authorization", "Basic " + Base64.getEncoder().encodeToString(user));
    }
    if (options.from() > 0 && options.mark() != null) {
      connection.setRequestProperty("Range", "bytes=" + options.from() + "-");
      connection.setRequestProperty("If-Range", options.mark());
    }
    return connection;
  }

  private static URI withoutUser(URI at) {
    String user = at.getRawUserInfo();
    return user == null ? at : URI.create(at.toString().replaceFirst("//[^/?#]*@", "//"));
  }

  private String text(InputStream body, URI address) throws IOException {
    long deadline = System.nanoTime() + timeout.toNanos();
    var read = new ByteArrayOutputStream();
    var piece = new byte[16_384];
    for (int n = body.read(piece); n >= 0; n = body.read(piece)) {
      read.write(piece, 0, n);
      if (read.size() > LARGEST_PAGE) {
        throw new WebException(
            WebAddresses.shown(address.toString())
                + " is larger than 8 MiB, which is too large for a directory listing",
            true,
            null);
      }
      if (System.nanoTime() > deadline) {
        throw new WebException(
            WebAddresses.shown(address.toString()) + " did not finish within " + seconds(),
            false,
            null);
      }
    }
    return read.toString(StandardCharsets.UTF_8);
  }

  static WebException failure(URI address, Throwable failed) {
    String shown = WebAddresses.shown(address.toString());
    return switch (failed) {
      case UnknownHostException _ ->
          new WebException(shown + ": unknown host " + address.getHost(), false, failed);
      case SocketTimeoutException _ ->
          new WebException(shown + " did not respond in time", false, failed);
      case SSLException _ ->
          new WebException(
              shown + ": the connection can't be trusted: " + failed.getMessage(), true, failed);
      default -> new WebException(shown + ": " + why(failed), false, failed);
    };
  }

  private static String why(Throwable failed) {
    String message = failed.getMessage();
    return message == null ? failed.getClass().getSimpleName() : message;
  }
}
