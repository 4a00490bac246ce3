package pivm.assistant;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import pivm.engine.orders.assistant.AssistantPolicy;
import pivm.engine.plan.stored.PlanRecords;

/** One server answers assistants for several clusters, each with tokens of its own. */
class AssistantsOfSeveralClustersTest {
  @TempDir Path folder;

  private static HttpResponse<String> start102(String address, String token) throws Exception {
    return call(address, token, "plan_task", "{'task': 'start', 'targets': ['102']}");
  }

  private static HttpResponse<String> call(
      String address, String token, String tool, String arguments) throws Exception {
    String call =
        "{'jsonrpc': '2.0', 'id': 1, 'method': 'tools/call', 'params': {'name': '%s', 'arguments': %s}}"
            .formatted(tool, arguments);
    try (HttpClient client = HttpClient.newHttpClient()) {
      return client.send(
          HttpRequest.newBuilder(URI.create(address))
              .header("Authorization", "Bearer " + token)
              .header("Accept", "application/json, text/event-stream")
              .POST(HttpRequest.BodyPublishers.ofString(call.replace('\'', '"')))
              .build(),
          HttpResponse.BodyHandlers.ofString());
    }
  }

  @Test
  void aTokenOpensItsOwnClusterAlone() throws Exception {
    try (var berlin = new Place(Files.createDirectory(folder.resolve("berlin")), false);
        var hamburg = new Place(Files.createDirectory(folder.resolve("hamburg")), false);
        var server = new TestServer(folder, Map.of("berlin", berlin, "hamburg", hamburg))) {
      String token = server.token("hamburg", "root@pam", Duration.ofDays(1));
      String own = server.root() + "/clusters/hamburg/mcp";
      assertThat(start102(own, token).body()).contains(server.root() + "/clusters/hamburg/plans/");
      assertThat(start102(server.root() + "/clusters/berlin/mcp", token).statusCode())
          .isEqualTo(401);
      assertThat(berlin.plans()).isZero();
      assertThat(start102(server.address(), token).body()).contains("/clusters/hamburg/plans/");
      assertThat(hamburg.plans()).isEqualTo(1);
      server.leave("hamburg");
      assertThat(start102(server.address(), token).statusCode()).isNotEqualTo(200);
    }
  }

  @Test
  void oneThatIsAwayKeepsNobodyFromTheOthers() throws Exception {
    try (var berlin = new Place(Files.createDirectory(folder.resolve("berlin")), false);
        var hamburg = new Place(Files.createDirectory(folder.resolve("hamburg")), false);
        var server = new TestServer(folder, Map.of("berlin", berlin, "hamburg", hamburg))) {
      String token = server.token("hamburg", "root@pam", Duration.ofDays(1));
      berlin.simulation.close();
      assertThat(start102(server.address(), token).body()).contains("/clusters/hamburg/plans/");
    }
  }

  @Test
  @Timeout(value = 10, unit = TimeUnit.MINUTES)
  void aClusterIsLeftWithoutWaitingForItsRuns() throws Exception {
    try (var berlin = new Place(Files.createDirectory(folder.resolve("berlin")), false);
        var hamburg = new Place(Files.createDirectory(folder.resolve("hamburg")), false);
        var server = new TestServer(folder, Map.of("berlin", berlin, "hamburg", hamburg))) {
      hamburg.allow(AssistantPolicy.Mode.OPERATE);
      String token = server.token("hamburg", "root@pam", Duration.ofDays(1));
      start102(server.address(), token);
      var run = new AtomicReference<Thread>();
      var call = new AtomicReference<Thread>();
      hamburg.person(store -> {
        String plan = new PlanRecords(store).assistantPlans().getFirst().id();
        call.set(Thread.startVirtualThread(() -> apply(server.address(), token, plan)));
        while (run.get() == null) {
          Thread.getAllStackTraces().keySet().stream()
              .filter(one -> one.getName().equals("run " + plan))
              .forEach(run::set);
        }
        // Its run can't end before this has.
        hamburg.simulation.cluster().change(_ -> server.leave("hamburg"));
      });
      assertThat(start102(server.root() + "/clusters/hamburg/mcp", token).statusCode())
          .isNotEqualTo(200);
      // The run and the log of calls still write to the folder that is deleted after the test.
      Objects.requireNonNull(run.get()).join();
      Objects.requireNonNull(call.get()).join();
    }
  }

  private static void apply(String address, String token, String plan) {
    try {
      call(address, token, "apply_plan", "{'plan': '" + plan + "'}");
    } catch (Exception left) {
      // Nobody waits for it.
    }
  }
}
