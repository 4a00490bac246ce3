package pivm.cli.access;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import pivm.assistant.AssistantTools;
import pivm.cli.InProcess;
import pivm.cli.fixture.AssistantScene;
import pivm.engine.ExitCode;
import pivm.engine.connect.ConfiguredEndpoints;
import pivm.engine.manifests.Workspace;
import pivm.engine.orders.ClusterManager;
import pivm.engine.plan.ManagerCaller;
import pivm.engine.run.workers.network.NetworkConfirmation;
import pivm.proxmox.ApiCall;
import pivm.proxmox.TimeSource;
import pivm.proxmox.json.JsonText;
import pivm.server.manager.ClusterApi;
import pivm.server.service.LoggedInUser;

/** An assistant leaves a secret open, and the approver types it. */
class TypedSecretsTest extends GrantingFixture {
  private static final String SECRET = "typed-by-eva";
  private static final String CHOSEN = "chosen-by-gemini";
  private static final String TWICE = SECRET + "\n" + SECRET + "\n";
  private static final String METRICS =
      "{'action': 'create', 'kind': 'metric_server', 'id': 'stats', 'set': ['type=influxdb', 'server=10.0.0.9', 'port=8086', 'influxdbproto=https'%s]}";
  private static final String STATS = "/cluster/metrics/server/stats";

  private final List<String> said = new ArrayList<>();
  private final List<String> sent = new CopyOnWriteArrayList<>();
  private InProcess connection;

  @BeforeEach
  void connect() {
    connection = here();
    afterWrite = (request, _) -> sent.add(request.path() + " " + request.parameters());
  }

  @AfterEach
  void noSecretIsStoredOrShown() throws IOException {
    try (Stream<Path> files = Files.walk(folder)) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        assertThat(Files.readString(file, StandardCharsets.ISO_8859_1))
            .as(file.toString())
            .doesNotContain(SECRET, CHOSEN, "PIVM_TYPED");
      }
    }
    assertThat(String.join("\n", said)).doesNotContain(SECRET, CHOSEN, "PIVM_TYPED");
    assertThat(String.join("\n", sent)).doesNotContain(CHOSEN, "at-approval");
  }

  private Workspace workspace() {
    return new Workspace(folder, folder, folder, connection.environment(), Map.of(), _ -> {});
  }

  private String tool(String name, String arguments) throws InterruptedException {
    try (var tools = new AssistantTools(workspace(), "test", TimeSource.system())) {
      said.add(
          tools
              .call("gemini-cli", name, JsonText.read(arguments.replace('\'', '"')).asObject())
              .text());
    }
    assertThat(said.getLast()).doesNotContain("age:");
    return said.getLast();
  }

  private String planned(String... changes) throws InterruptedException {
    String answer = tool("plan_change", "{'changes': [" + String.join(",", changes) + "]}");
    assertThat(answer)
        .contains("needs: person", "is asked for the secret", "Then show_plan")
        .doesNotContain("warning");
    return AssistantScene.plan(answer);
  }

  private String approve(ExitCode exit, String id, String typed) {
    InProcess.Result result = typing(connection, typed, "approve", id);
    said.add(ended(exit, result));
    return said.getLast();
  }

  private String onPlan(String name, String id) throws InterruptedException {
    return tool(name, "{'plan': '" + id + "'}");
  }

  private void isInEffect(String id) throws InterruptedException {
    assertThat(onPlan("show_plan", id)).contains(id + ": done").doesNotContain("Not ");
    ended(ExitCode.DONE, connection.run("plan", "--detailed-exitcode"));
  }

  @Test
  void aShareIsMountedWithThePasswordThatTheApproverTypes() throws Exception {
    var variables = new HashMap<>(connection.environment());
    variables.put("PIVM_SIMULATOR", String.valueOf(simulation.offerRoot(folder.resolve("bin"))));
    connection = connection.with(variables);
    String id =
        planned(
            "{'action': 'create', 'kind': 'node_mount', 'id': 'pve-1/mnt/nas', 'set': ['share=//nas/photos', 'username=me']}");

    assertThat(approve(ExitCode.DONE, id, "yes\ny\n" + TWICE))
        .contains("there is no key yet", "It is used with share //nas/photos, username me.");

    List<String> login =
        simulation
            .cluster()
            .with(cluster -> cluster.node("pve-1").host().lines("/etc/cifs-credentials/").toList());
    assertThat(login).containsExactly("password=" + SECRET);
    isInEffect(id);

    String again =
        planned(
            "{'action': 'change', 'kind': 'node_mount', 'id': 'pve-1/mnt/nas', 'set': ['password=?']}");
    assertThat(approve(ExitCode.DONE, again, "yes\nanother\nanother\n"))
        .contains("It is used with share //nas/photos, username me.");
    isInEffect(again);
  }

  @Test
  void aMetricServerGetsTheTypedTokenInsteadOfTheAssistants() throws Exception {
    ended(ExitCode.DONE, typing(connection, "yes\n", "assistant", "allow", "operate"));
    String id = planned(METRICS.formatted(", 'token=env:" + CHOSEN + "'"));
    assertThat(onPlan("apply_plan", id)).contains("Nothing was done");

    assertThat(approve(ExitCode.UNCONFIRMED, id, "yes\nn\n")).contains("pivm secret init");
    assertThat(approve(ExitCode.FAILED, id, "yes\ny\n" + SECRET + "\nother\n"))
        .contains("they differ");
    assertThat(approve(ExitCode.FAILED, id, "yes\n")).contains("it is empty");
    assertThat(onPlan("apply_plan", id)).contains("Nothing was done");
    assertThat(sent).noneMatch(call -> call.startsWith(STATS));

    assertThat(approve(ExitCode.DONE, id, "yes\n" + TWICE)).contains("server 10.0.0.9, port 8086");
    assertThat(sent).anyMatch(call -> call.startsWith(STATS) && call.contains(SECRET));
    isInEffect(id);
  }

  @Test
  void aNewTokenOnlyGoesToTheServerThatItWasPlannedFor() throws Exception {
    approve(ExitCode.DONE, planned(METRICS.formatted("")), "yes\ny\n" + TWICE);
    String change =
        "{'action': 'change', 'kind': 'metric_server', 'id': 'stats', 'set': ['token="
            + CHOSEN
            + "']}";
    assertThat(approve(ExitCode.DONE, planned(change), "yes\nnext-token\nnext-token\n"))
        .contains("It is used with server 10.0.0.9");
    assertThat(sent).anyMatch(call -> call.contains("next-token"));

    String id = planned(change);
    api(ApiCall.put(STATS).with("server", "10.0.0.66").with("port", 8086));
    sent.clear();
    assertThat(approve(ExitCode.FAILED, id, "yes\n" + TWICE)).contains("has changed");
    assertThat(sent).isEmpty();
  }

  @Test
  void aUserGetsAPasswordARoleAndAPermissionAtOnce() throws Exception {
    connection = service("human");
    String id =
        planned(
            "{'action': 'create', 'kind': 'user', 'id': 'tom@pve', 'set': ['password="
                + CHOSEN
                + "']}",
            "{'action': 'create', 'kind': 'role', 'id': 'Operator', 'set': ['privs=VM.Audit,VM.PowerMgmt']}",
            "{'action': 'create', 'kind': 'permission', 'id': 'tom@pve:/pool/shop', 'set': ['roles=Operator']}");

    try (ClusterApi page = page()) {
      LoggedInUser eva = Objects.requireNonNull(page.login("eva@pve", PASSWORD, "").visitor());
      String seen = Objects.requireNonNull(page.assistantPlan(eva, id).effect()).seen();
      assertThat(page.answerAssistant(eva, id, seen, List.of(), false).sentence())
          .contains("pivm approve " + id, "Nothing was approved");
      assertThat(approve(ExitCode.FAILED, id, "yes\n" + AS_EVA + "y\nshort\nshort\n"))
          .contains("must have 8 to 64 characters");
      assertThat(writes).isEmpty();

      approve(ExitCode.DONE, id, "yes\n" + AS_EVA + TWICE);
      assertThat(page.login("tom@pve", SECRET, "").visitor()).isNotNull();
    }
    assertThat(privileges("tom@pve", "/vms/101")).containsOnly("VM.Audit", "VM.PowerMgmt");
    assertThat(onPlan("show_plan", id)).contains(id + ": done");
  }

  @Test
  void onePlanMayNeedSeveralSecrets() throws Exception {
    String id =
        planned(
            "{'action': 'create', 'kind': 'notification_target', 'id': 'phone', 'set': ['type=gotify', 'server=https://gotify.example.org']}",
            "{'action': 'create', 'kind': 'storage', 'id': 'smb', 'set': ['type=cifs', 'server=nas', 'share=b', 'username=c']}");
    approve(ExitCode.DONE, id, "yes\ny\n" + TWICE + "another\nanother\n");
    assertThat(sent)
        .anyMatch(call -> call.contains("gotify") && call.contains("token=" + SECRET))
        .anyMatch(call -> call.contains("cifs") && call.contains("password=another"));
    isInEffect(id);
  }

  @Test
  void aChangeWithASecretCannotWaitForOtherParts() throws Exception {
    String first =
        AssistantScene.plan(tool("plan_task", "{'task': 'snapshot', 'targets': ['101']}"));
    assertThat(
            tool(
                "plan_change",
                "{'after': '" + first + "', 'changes': [" + METRICS.formatted("") + "]}"))
        .contains("Plan it without after", "Nothing was planned");
  }

  @Test
  void aNewObjectMayDoWithoutItsSecret() throws Exception {
    assertThat(tool("plan_change", "{'changes': [" + METRICS.formatted(", 'token='") + "]}"))
        .contains("Then apply_plan")
        .doesNotContain("secret");
  }

  private ClusterApi page() {
    Workspace workspace = workspace();
    return new ClusterApi(
        actor ->
            ClusterManager.open(
                workspace, new ManagerCaller(actor, "test", NetworkConfirmation.NOBODY)),
        ConfiguredEndpoints.named(workspace),
        "test",
        TimeSource.system());
  }
}
