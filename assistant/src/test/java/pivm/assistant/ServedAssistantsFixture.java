package pivm.assistant;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodySubscribers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;
import pivm.assistant.mcp.StdioServer;
import pivm.engine.manifests.Workspace;
import pivm.proxmox.json.Json;
import pivm.proxmox.json.JsonText;
import pivm.simulator.api.call.SimResponse;
import pivm.simulator.json.Doc;

/** A running server, and the requests of AI clients. */
abstract class ServedAssistantsFixture {
  static final String WHOLE =
      "'_meta': {'io.modelcontextprotocol/protocolVersion': '2026-07-28',"
          + " 'io.modelcontextprotocol/clientCapabilities': {}}";

  @TempDir Path folder;
  Place place;
  TestServer server;

  /** The output of the last client, as far as it has come. */
  private volatile ByteArrayOutputStream heard = new ByteArrayOutputStream();

  @BeforeEach
  void serve() throws Exception {
    place = new Place(folder, false);
    server = new TestServer(place);
  }

  @AfterEach
  void end() {
    server.close();
    place.close();
  }

  String token(String user, Duration time) {
    return server.token(user, time);
  }

  HttpResponse<String> post(String token, String message, String... headers)
      throws IOException, InterruptedException {
    HttpRequest.Builder request =
        HttpRequest.newBuilder(URI.create(server.address()))
            .header("Content-Type", "application/json")
            .header("Accept", "application/json, text/event-stream")
            .POST(HttpRequest.BodyPublishers.ofString(message.replace('\'', '"')));
    if (!token.isEmpty()) {
      request.header("Authorization", "Bearer " + token);
    }
    if (headers.length > 0) {
      request.headers(headers);
    }
    try (HttpClient client = HttpClient.newHttpClient()) {
      var out = listen();
      return client.send(
          request.build(),
          _ ->
              BodySubscribers.mapping(
                  BodySubscribers.ofByteArrayConsumer(part -> part.ifPresent(out::writeBytes)),
                  _ -> out.toString(StandardCharsets.UTF_8)));
    }
  }

  private ByteArrayOutputStream listen() {
    heard = new ByteArrayOutputStream();
    return heard;
  }

  /** Lets tasks run until the client has heard something, since a short run reports no progress. */
  void holdTasksUntilTheClientHears() {
    place
        .simulation
        .cluster()
        .intercept((request, answer) ->
            heard.size() == 0 && request.path().matches(".*/tasks/.*/status")
                ? SimResponse.ok(new Doc().put("status", "running"))
                : answer.apply(request));
  }

  static String request(String method, String params) {
    return "{'jsonrpc': '2.0', 'id': 1, 'method': '" + method + "', 'params': {" + params + "}}";
  }

  String tool(String token, String tool, String arguments) throws Exception {
    HttpResponse<String> answer =
        post(token, request("tools/call", "'name': '" + tool + "', 'arguments': " + arguments));
    assertThat(answer.statusCode()).as(answer.body()).isEqualTo(200);
    Json.Obj result = JsonText.read(answer.body()).asObject().get("result").asObject();
    return result.get("content").objects().getFirst().text("text", "");
  }

  /** In the revision without a handshake. */
  HttpResponse<String> whole(String token, String method, String params, String... headers)
      throws Exception {
    var all = new ArrayList<>(List.of("MCP-Protocol-Version", "2026-07-28", "Mcp-Method", method));
    all.addAll(List.of(headers));
    return post(token, request(method, params), all.toArray(String[]::new));
  }

  /** Plans a run of some length. */
  String snapshots(String token) throws Exception {
    String snapshot = "{'task': 'snapshot', 'targets': ['100', '101', '102', '103', '104']}";
    return Place.plan(new ToolAnswer(tool(token, "plan_task", snapshot), false));
  }

  static String applying(String plan) {
    return "'name': 'apply_plan', 'arguments': {'plan': '"
        + plan
        + "'}, '_meta': {'progressToken': 7}";
  }

  static void count(ServerSocket away, AtomicInteger asked) {
    while (!away.isClosed()) {
      try (Socket _ = away.accept()) {
        asked.incrementAndGet();
      } catch (IOException ended) {
        return;
      }
    }
  }

  String relayed(String token, String said) throws InterruptedException {
    return relayed(server.address(), token, said);
  }

  String relayed(String address, String token, String said) throws InterruptedException {
    var environment = Map.of("PIVM_ASSISTANT_URL", address, "PIVM_ASSISTANT_TOKEN", token);
    var site = new Workspace(folder, folder, folder, environment, Map.of(), _ -> {});
    var in = new ByteArrayInputStream(said.replace('\'', '"').getBytes(StandardCharsets.UTF_8));
    var out = listen();
    new StdioServer().serve(site, "test", false, in, out);
    return out.toString(StandardCharsets.UTF_8);
  }
}
