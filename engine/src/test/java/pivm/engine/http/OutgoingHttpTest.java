package pivm.engine.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("user")
class OutgoingHttpTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  private final List<String> requested = new CopyOnWriteArrayList<>();
  private final HttpServer server;
  private final String address;

  /** Starts a server that redirects every request. It also acts as the proxy. */
  OutgoingHttpTest() throws IOException {
    server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    address = "http://127.0.0.1:" + server.getAddress().getPort();
    server.createContext(
        "/",
        exchange -> {
          requested.add(exchange.getRequestURI().toString());
          exchange.getResponseHeaders().set("Location", address + "/moved");
          exchange.sendResponseHeaders(302, -1);
          exchange.close();
        });
    server.start();
  }

  @AfterEach
  void stop() {
    server.stop(0);
  }

  @Test
  void redirectsAreNotFollowed() throws Exception {
    assertThat(statuses(OutgoingHttp.direct(TIMEOUT, TIMEOUT), address + "/hook"))
        .containsExactly(302, 302);
    assertThat(requested).containsExactly("/hook", "/hook");
  }

  @Test
  void theProxyIsUsedExceptForLocalAddresses() throws Exception {
    OutgoingHttp http = OutgoingHttp.proxied(Map.of("http_proxy", address), TIMEOUT, TIMEOUT);
    statuses(http, "http://images.invalid/a");
    statuses(http, address + "/b");
    assertThat(requested)
        .containsExactly("http://images.invalid/a", "http://images.invalid/a", "/b", "/b");
  }

  /** Sends one request through a connection and one through a client. */
  private static List<Integer> statuses(OutgoingHttp http, String target) throws Exception {
    URI uri = URI.create(target);
    HttpURLConnection connection = http.open(uri);
    try (HttpClient client = http.client().version(HttpClient.Version.HTTP_1_1).build()) {
      return List.of(
          connection.getResponseCode(),
          client
              .send(http.request(uri).build(), HttpResponse.BodyHandlers.discarding())
              .statusCode());
    } finally {
      connection.disconnect();
    }
  }
}
