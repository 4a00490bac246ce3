package pivm.assistant;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import pivm.assistant.mcp.StdioServer;
import pivm.engine.manifests.Workspace;
import pivm.engine.orders.ClusterManager;
import pivm.engine.orders.assistant.AssistantPolicy.Mode;
import pivm.engine.orders.assistant.ClientTokens;
import pivm.engine.plan.ManagerCaller;
import pivm.engine.rails.Actor;
import pivm.engine.run.workers.network.NetworkConfirmation;
import pivm.proxmox.ApiCall;
import pivm.proxmox.json.Json;
import pivm.proxmox.json.JsonText;
import pivm.server.manager.AssistantProvider;
import pivm.simulator.state.Access;

/** AI clients that speak to the server, over both of its halves. */
@Tag("long")
class ServedAssistantsTest extends ServedAssistantsFixture {

  @Test
  void nobodyLearnsAnythingWithoutATokenThatHolds() throws Exception {
    String list = request("tools/list", "");
    assertThat(post("", list).statusCode()).isEqualTo(401);
    assertThat(post("pivm_x", list).statusCode()).isEqualTo(401);
    assertThat(post(token("root@pam", Duration.ofDays(-1)), list).statusCode()).isEqualTo(401);
    String token = token("root@pam", Duration.ofDays(1));
    assertThat(post(token, list).body()).contains("plan_change");
    assertThat(post(token, list, "Origin", "https://evil.example.org").statusCode()).isEqualTo(403);
    assertThat(post(token, list, "MCP-Protocol-Version", "1999-01-01").statusCode()).isEqualTo(400);
    assertThat(post(token, "{").statusCode()).isEqualTo(400);
    HttpResponse<String> batch = post(token, "[" + list + "," + list + "]");
    assertThat(batch.statusCode()).isEqualTo(200);
    assertThat(JsonText.read(batch.body()).elements()).hasSize(2);
    place.person(store -> new ClientTokens(store).end("gemini"));
    assertThat(post(token, list).statusCode()).isEqualTo(401);
  }

  @Test
  void whoHasNoTokenIsRefusedBeforeTheirMessageIsRead() throws Exception {
    URI address = URI.create(server.address());
    try (var socket = new Socket(address.getHost(), address.getPort())) {
      socket.setSoTimeout(10_000);
      String head = "POST /mcp HTTP/1.1\r\nHost: 127.0.0.1\r\nContent-Length: 1000000\r\n\r\n{";
      socket.getOutputStream().write(head.getBytes(StandardCharsets.US_ASCII));
      String status = new String(socket.getInputStream().readNBytes(12), StandardCharsets.US_ASCII);
      assertThat(status).isEqualTo("HTTP/1.1 401");
    }
  }

  @Test
  void clientsWithAHandshakeAndWithoutOneAreAnswered() throws Exception {
    String token = token("root@pam", Duration.ofDays(1));
    String hello =
        "'protocolVersion': '2025-06-18', 'capabilities': {}, 'clientInfo': {'name': 'x',"
            + " 'version': '1'}";
    assertThat(post(token, request("initialize", hello)).body())
        .contains("2025-06-18", "only a person can approve");
    String initialized = "{'jsonrpc': '2.0', 'method': 'notifications/initialized'}";
    assertThat(post(token, initialized).statusCode()).isEqualTo(202);
    assertThat(tool(token, "cluster_status", "{}")).contains("| pve-1 |");

    assertThat(whole(token, "server/discover", WHOLE).body())
        .contains("2026-07-28", "only a person can approve");
    assertThat(whole(token, "tools/list", WHOLE).body()).contains("plan_change");
  }

  /** Others on the way may have gone by the headers. */
  @Test
  void headersThatSayOtherwiseThanTheMessageAreRefused() throws Exception {
    String token = token("root@pam", Duration.ofDays(1));
    String call = "'name': 'list_guests', 'arguments': {}, " + WHOLE;
    String coded =
        Base64.getEncoder().encodeToString("list_guests".getBytes(StandardCharsets.UTF_8));
    for (String name : List.of("list_guests", "=?base64?" + coded + "?=")) {
      assertThat(whole(token, "tools/call", call, "Mcp-Name", name).body()).contains("6 guests");
    }
    for (HttpResponse<String> refused :
        List.of(
            whole(token, "tools/call", call),
            whole(token, "tools/call", call, "Mcp-Name", "apply_plan"),
            whole(token, "tools/call", call, "Mcp-Name", "=?base64?%?="),
            post(token, request("tools/list", WHOLE), "Mcp-Method", "tools/list"),
            whole(token, "tools/list", WHOLE.replace("2026-07-28", "2025-11-25")),
            post(
                token,
                request("tools/list", WHOLE),
                "MCP-Protocol-Version",
                "2026-07-28",
                "Mcp-Method",
                "ping"))) {
      assertThat(refused.statusCode()).isEqualTo(400);
      assertThat(refused.body()).contains("-32020");
    }
  }

  @Test
  void whatAMessageWithoutAHandshakeLacksIsTold() throws Exception {
    String token = token("root@pam", Duration.ofDays(1));
    HttpResponse<String> bare = whole(token, "tools/list", "");
    assertThat(bare.statusCode()).isEqualTo(400);
    assertThat(bare.body()).contains("-32602", "_meta");
    HttpResponse<String> later =
        post(
            token,
            request("tools/list", WHOLE.replace("2026", "2036")),
            "MCP-Protocol-Version",
            "2036-07-28",
            "Mcp-Method",
            "tools/list");
    assertThat(later.statusCode()).isEqualTo(400);
    assertThat(later.body()).contains("-32022", "\"supported\":[\"2026-07-28\"]");
  }

  @Test
  void whoWaitsForARunHearsHowFarItHasCome() throws Exception {
    place.allow(Mode.OPERATE);
    String token = token("root@pam", Duration.ofDays(1));
    String plan = snapshots(token);
    holdTasksUntilTheClientHears();
    HttpResponse<String> answer = post(token, request("tools/call", applying(plan)));
    assertThat(answer.headers().firstValue("Content-Type")).contains("text/event-stream");
    assertThat(answer.body())
        .startsWith("event: message\ndata: {")
        .containsSubsequence(
            "notifications/progress", "\"progressToken\":7", "Plan " + plan + ": done");
  }

  @Test
  void aProcessThatPassesThingsOnTellsThatToo() throws Exception {
    place.allow(Mode.OPERATE);
    String token = token("root@pam", Duration.ofDays(1));
    String plan = snapshots(token);
    holdTasksUntilTheClientHears();
    List<String> said =
        relayed(token, request("tools/call", applying(plan)) + "\n").lines().toList();
    assertThat(said).hasSizeGreaterThan(1).allMatch(line -> line.startsWith("{"));
    assertThat(said.getFirst()).contains("notifications/progress");
    assertThat(said.getLast()).contains("Plan " + plan + ": done");
  }

  /** It doesn't wait for the protocol's library, which answers over HTTP. */
  @Test
  void aProcessGreetsAsTheServerDoes() throws Exception {
    String token = token("root@pam", Duration.ofDays(1));
    for (String version : List.of("2025-03-26", "2025-06-18", "2025-11-25", "1999-01-01")) {
      String hello =
          request(
              "initialize",
              "'protocolVersion': '%s', 'capabilities': {}, 'clientInfo': {'name': 'x', 'version': '1'}"
                  .formatted(version));
      var out = new ByteArrayOutputStream();
      var in =
          new ByteArrayInputStream(
              (hello.replace('\'', '"') + "\n").getBytes(StandardCharsets.UTF_8));
      new StdioServer().serve(place.workspace(), "null", false, in, out);
      assertThat(JsonText.read(out.toString(StandardCharsets.UTF_8)))
          .isEqualTo(JsonText.read(post(token, hello).body()));
    }
  }

  @Test
  void aClientThatStartsAProcessSpeaksToTheServerToo() throws Exception {
    String said = request("tools/call", "'name': 'list_guests', 'arguments': {}") + "\n";
    assertThat(relayed(token("root@pam", Duration.ofDays(1)), said)).contains("6 guests");
    String whole = request("tools/call", "'name': 'list_guests', 'arguments': {}, " + WHOLE) + "\n";
    assertThat(relayed(token("root@pam", Duration.ofDays(1)), whole)).contains("6 guests");
    assertThat(relayed("pivm_x", said)).contains("rejected this token");
  }

  @Test
  void whoWasConnectedToAClusterByNameStillIsWhenItIsTheOnlyOne() throws Exception {
    String said = request("tools/call", "'name': 'list_guests', 'arguments': {}") + "\n";
    String address = server.root() + "/clusters/berlin/mcp";
    assertThat(relayed(address, token("root@pam", Duration.ofDays(1)), said)).contains("6 guests");
  }

  @Test
  void aClientHearsThatTheManagerIsAway() throws Exception {
    String token = token("root@pam", Duration.ofDays(1));
    String said = request("tools/call", "'name': 'list_guests', 'arguments': {}");
    server.killManager();
    assertThat(post(token, said).statusCode()).isEqualTo(503);
    assertThat(relayed(token, said + "\n")).contains("\"id\":", "\"error\":", "answers with 503");
  }

  @Test
  void nobodyTakesTheServerFromOthers() throws Exception {
    String token = token("root@pam", Duration.ofDays(1));
    String status = request("tools/call", "'name': 'cluster_status', 'arguments': {}");
    assertThat(post(token, status).statusCode()).isEqualTo(200);
    var answers = new LinkedBlockingQueue<String>();
    // Proxmox answers nobody meanwhile.
    place
        .simulation
        .cluster()
        .change(_ -> {
          for (int i = 0; i < 17; i++) {
            Thread.startVirtualThread(() -> {
              try {
                answers.add(post(token, status).body());
              } catch (Exception gone) {
                answers.add(gone.toString());
              }
            });
          }
          try {
            assertThat(answers.poll(30, TimeUnit.SECONDS)).contains("calls are still running");
          } catch (InterruptedException ended) {
            throw new IllegalStateException(ended);
          }
        });
    for (int i = 0; i < 16; i++) {
      assertThat(answers.poll(60, TimeUnit.SECONDS)).contains("| pve-1 |");
    }
  }

  @Test
  void noTokenIsPassedOnUnencrypted() {
    assertThatThrownBy(() -> relayed("http://pve-1:8007", "pivm_x", "{}"))
        .hasMessageContaining("unencrypted");
  }

  @Test
  void aClusterThatIsAwayIsNotAskedForEachStranger() throws Exception {
    var asked = new AtomicInteger();
    try (var away = new ServerSocket(0, 0, InetAddress.getLoopbackAddress())) {
      Thread.startVirtualThread(() -> count(away, asked));
      var environment = new HashMap<>(place.environment());
      environment.put("PIVM_ENDPOINT", "https://127.0.0.1:" + away.getLocalPort());
      var site = new Workspace(folder, folder, folder, environment, Map.of(), _ -> {});
      try (AssistantProvider.Session open = new ServedAssistants().open(site, "test")) {
        assertThatThrownBy(() -> open.client("pivm_x")).isInstanceOf(RuntimeException.class);
        int first = asked.get();
        assertThat(first).isPositive();
        assertThatThrownBy(() -> open.client("pivm_x")).isInstanceOf(RuntimeException.class);
        assertThat(asked.get()).isEqualTo(first);
      }
    }
  }

  @Test
  void aTokenHasNoMoreRightsThanItsUser() throws Exception {
    var person = new ManagerCaller(new Actor.Human("mara"), "test", NetworkConfirmation.NOBODY);
    try (ClusterManager manager = ClusterManager.open(place.workspace(), person)) {
      var proxmox = manager.connection().proxmox();
      proxmox.call(ApiCall.post("/access/users").with("userid", "ops@pve"));
      proxmox.call(ApiCall.post("/access/users").with("userid", "guest@pve"));
      proxmox.call(
          ApiCall.put("/access/acl")
              .with("path", "/")
              .with("roles", "PVEAuditor")
              .with("users", "ops@pve"));
      // Storages are in the answers too.
      for (String path : List.of("/vms", "/nodes")) {
        proxmox.call(
            ApiCall.put("/access/acl")
                .with("path", path)
                .with("roles", "PVEAuditor")
                .with("users", "guest@pve"));
      }
    }
    place.allow(Mode.OPERATE);
    String start = "{'task': 'start', 'targets': ['102']}";
    assertThat(tool(token("guest@pve", Duration.ofDays(1)), "cluster_status", "{}"))
        .contains("needs: right", "PVEAuditor");
    String ops = token("ops@pve", Duration.ofDays(1));
    assertThat(tool(ops, "cluster_status", "{}")).contains("| pve-1 |");
    assertThat(tool(ops, "plan_task", start)).contains("needs: right", "ops@pve may not");
    String adopt = "{'changes': [{'action': 'update_git', 'kind': 'guest', 'id': '102'}]}";
    assertThat(tool(ops, "plan_change", adopt))
        .contains("needs: right", "ops@pve isn't allowed to");

    String root = token("root@pam", Duration.ofDays(1));
    String plan = Place.plan(new ToolAnswer(tool(root, "plan_task", start), false));
    assertThat(tool(ops, "apply_plan", "{'plan': '" + plan + "'}")).contains("needs: right");
    assertThat(place.runs(102)).isFalse();
    assertThat(tool(root, "apply_plan", "{'plan': '" + plan + "'}")).contains(": done");
    assertThat(place.runs(102)).isTrue();
  }

  @Test
  void whoHasRightsOnOneGuestLearnsNothingOfOthersFromAnyTool() throws Exception {
    place
        .simulation
        .cluster()
        .change(cluster -> {
          cluster.access().addUser("mara@pve");
          cluster.access().roles().put("Watcher", Set.of("Sys.Audit", "Datastore.Audit"));
          cluster.access().grant(new Access.Entry("/", "user", "mara@pve", "Watcher", true));
          cluster
              .access()
              .grant(new Access.Entry("/vms/100", "user", "mara@pve", "PVEVMAdmin", true));
        });
    String token = token("mara@pve", Duration.ofDays(1));
    var catalog = new ToolCatalog(false);

    // The refusal comes before the arguments are looked at, so it holds for any of them.
    for (Json.Obj one : catalog.tools()) {
      String name = one.text("name", "");
      assertThat(tool(token, name, "{'vmid': 101}"))
          .as(name)
          .isEqualTo(
              "needs: right\nmara@pve can't read the whole cluster, which assistants need: grant PVEAuditor on /.");
    }
    for (Json.Obj one : catalog.resources()) {
      assertThat(post(token, request("resources/read", "'uri': '" + one.text("uri") + "'")).body())
          .contains("needs: right")
          .doesNotContain("vm101", "ct102");
    }
  }
}
