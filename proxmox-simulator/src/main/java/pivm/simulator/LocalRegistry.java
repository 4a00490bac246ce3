package pivm.simulator;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;
import pivm.simulator.config.Digests;

/**
 * A registry on loopback that demands tokens, and has an index of two architectures for each tag.
 */
public final class LocalRegistry implements AutoCloseable {
  private final HttpServer server;
  private final Map<String, String> indexes = new ConcurrentHashMap<>();
  private final List<String> requests = new CopyOnWriteArrayList<>();
  private volatile List<String> challenges = List.of("Bearer realm=\"REALM\",service=\"test\"");
  private volatile int refusal;
  private volatile @Nullable String login;

  public LocalRegistry() {
    try {
      server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
    server.createContext("/", this::answer);
    server.start();
  }

  public String host() {
    return "127.0.0.1:" + server.getAddress().getPort();
  }

  public String image(String tag) {
    return host() + "/team/web:" + tag;
  }

  /**
   * Publishes an image, also for a cluster's pulls.
   *
   * @param more further config lines of the image
   */
  public void push(
      SimulatedCluster cluster, String tag, String version, String entrypoint, String more) {
    cluster.change(all ->
        all.catalogue()
            .images()
            .put(
                image(tag),
                "entrypoint: %s\nlxc.environment.runtime: VERSION=%s\nlxc.environment.runtime: ONLY_%<s=1\nlxc.environment.runtime: TZ=UTC\n%s"
                    .formatted(entrypoint, version, more)));
    index(tag, version, "arm");
  }

  /** Returns the digest of the new index. */
  public String index(String tag, String amd, String arm) {
    String index =
        """
        {"manifests": [{"digest": "%s", "platform": {"os": "linux", "architecture": "arm64"}},
                       {"digest": "%s", "platform": {"os": "linux", "architecture": "amd64"}}]}
        """
            .formatted(digest(arm), digest(amd));
    indexes.put(digest(amd), "{\"layers\": []}");
    return publish(tag, index);
  }

  /** Publishes the text of an index, and returns its digest. */
  public String publish(String tag, String index) {
    indexes.put(tag, index);
    indexes.put(digest(index), index);
    return digest(index);
  }

  /**
   * Sets the {@code WWW-Authenticate} headers; {@code REALM} stands for the address of the tokens.
   */
  public void challenge(List<String> headers) {
    challenges = List.copyOf(headers);
  }

  public static String digest(String content) {
    return "sha256:" + Digests.sha256(content);
  }

  public void refuse(int status) {
    refusal = status;
  }

  public void demand(String authorization) {
    login = authorization;
  }

  /** The methods of the authorized requests for manifests. */
  public List<String> requests() {
    return requests;
  }

  private void answer(HttpExchange exchange) throws IOException {
    String name = exchange.getRequestURI().getPath().replaceFirst(".*/", "");
    String authorization = exchange.getRequestHeaders().getFirst("Authorization");
    if (refusal != 0) {
      send(exchange, refusal, "{}");
    } else if (name.equals("token")) {
      send(exchange, Objects.equals(login, authorization) ? 200 : 403, "{\"token\": \"granted\"}");
    } else if (!"Bearer granted".equals(authorization)) {
      challenges.forEach(one ->
          exchange
              .getResponseHeaders()
              .add("WWW-Authenticate", one.replace("REALM", "http://" + host() + "/token")));
      send(exchange, 401, "{}");
    } else {
      requests.add(exchange.getRequestMethod());
      String index = indexes.getOrDefault(name, "{}");
      exchange.getResponseHeaders().add("Docker-Content-Digest", digest(index));
      send(exchange, indexes.containsKey(name) ? 200 : 404, index);
    }
  }

  private static void send(HttpExchange exchange, int status, String body) throws IOException {
    try (exchange) {
      boolean head = exchange.getRequestMethod().equals("HEAD");
      exchange.sendResponseHeaders(status, head ? -1 : body.length());
      if (!head) {
        exchange.getResponseBody().write(body.getBytes(StandardCharsets.UTF_8));
      }
    }
  }

  @Override
  public void close() {
    server.stop(0);
  }
}
