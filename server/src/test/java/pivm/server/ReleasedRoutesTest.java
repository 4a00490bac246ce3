package pivm.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import pivm.server.service.ClusterList;
import pivm.server.service.ClusterService;
import pivm.server.socket.SocketCaller;
import pivm.server.web.PageServer;

/**
 * The addresses that the last release's docs name still answer. An unknown one would show the login
 * page with status 200.
 */
class ReleasedRoutesTest {
  @TempDir Path folder;

  @Test
  void theAddressesOfOneClusterAnswer() throws Exception {
    try (var site =
        new Site(folder, "{\"type\": \"vm\", \"vmid\": 101, \"template\": \"EXISTING\"}")) {
      assertThat(site.root().get("/").statusCode()).isEqualTo(200);
      Visitor stranger = new Visitor(site);
      assertThat(stranger.get("/livez").body()).isEqualTo("ok\n");
      assertThat(stranger.get("/readyz").body()).isEqualTo("ok\n");
      assertThat(
              stranger.get("/metrics", "Authorization", "Bearer " + site.simulation.token()).body())
          .contains("# TYPE pivm_");
      assertThat(stranger.post("/hook", "").statusCode()).isBetween(200, 299);
      assertThat(stranger.get("/openid?code=1&state=1").statusCode()).isEqualTo(401);
      checkMcp(get(site.address() + "/mcp?structured=1"));
    }
  }

  /** Without the assistant module, whose tests cover the protocol, the route gives an empty 404. */
  private static void checkMcp(HttpResponse<String> answer) {
    assertThat(answer.statusCode()).isEqualTo(404);
    assertThat(answer.body()).isEmpty();
  }

  /** No manager answers for these clusters. */
  @Test
  void eachOfSeveralClustersHasItsAddresses() throws Exception {
    var two =
        new ClusterList() {
          @Override
          public List<String> names() {
            return List.of("berlin", "hamburg");
          }

          @Override
          public ClusterService of(String name) {
            return SocketCaller.of(folder.resolve("s"), ClusterService.class);
          }
        };
    var address = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    try (PageServer server = PageServer.start(address, null, Set.of(), two, null)) {
      String berlin = "http://127.0.0.1:" + server.port() + "/clusters/berlin";
      assertThat(get(berlin + "/readyz").statusCode()).isEqualTo(503);
      assertThat(get(berlin + "/metrics").statusCode()).isEqualTo(401);
      assertThat(get(berlin + "/openid?code=1&state=1").statusCode()).isEqualTo(401);
      checkMcp(get(berlin + "/mcp"));
    }
  }

  private static HttpResponse<String> get(String address) throws Exception {
    try (var client = HttpClient.newHttpClient()) {
      return client.send(
          HttpRequest.newBuilder(URI.create(address)).build(),
          HttpResponse.BodyHandlers.ofString());
    }
  }
}
