package pivm.cli.assistant;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import pivm.assistant.AssistantTools;
import pivm.cli.InProcess;
import pivm.cli.fixture.Numbers;
import pivm.cli.terminal.Terminal;
import pivm.engine.ExitCode;
import pivm.engine.manifests.GuestManifests;
import pivm.engine.manifests.SafeFile;
import pivm.engine.manifests.Workspace;
import pivm.engine.orders.PlanDraft;
import pivm.engine.plan.ManagerCaller;
import pivm.engine.plan.stored.OrderForm;
import pivm.engine.rails.Actor;
import pivm.engine.run.workers.network.NetworkConfirmation;
import pivm.proxmox.TimeSource;
import pivm.proxmox.json.Json;
import pivm.proxmox.json.JsonText;
import pivm.simulator.Simulation;

/** Decisions of users about AI assistants at the terminal. */
class AssistantCommandsTest {
  private static final String CHANGE =
      """
      {"changes": [{"action": "create", "kind": "guest", "id": "210", "set": ["type=lxc",
        "hostname=auto-web-210", "options.tags=pivm-auto", "state=running",
        "template=local:vztmpl/debian-13-standard_13.1-2_amd64.tar.zst"]}]}
      """;

  @TempDir Path folder;
  private Simulation simulation;
  private Map<String, String> environment;

  @BeforeEach
  void start() throws IOException {
    simulation = Simulation.start(Simulation.Options.standard().withSpeed(100));
    SafeFile.write(folder.resolve(GuestManifests.FOLDER).resolve(GuestManifests.FILE), "[]\n");
    environment = new HashMap<>(InProcess.onNode(simulation, folder));
    environment.put("PIVM_ACTOR", "human");
  }

  @AfterEach
  void end() {
    simulation.close();
  }

  private InProcess person(String answer) {
    return new InProcess(
        folder, environment, new Terminal(true, true, true, 100, false), answer + "\n");
  }

  private InProcess assistant() {
    var client = new HashMap<>(environment);
    client.put("GEMINI_CLI", "1");
    return InProcess.in(folder).with(client);
  }

  private String plan() throws InterruptedException {
    var site = new Workspace(folder, folder, folder, environment, Map.of(), _ -> {});
    var caller =
        new ManagerCaller(new Actor.Assistant("gemini-cli"), "test", NetworkConfirmation.NOBODY);
    Json.Obj resolved = JsonText.read(CHANGE).asObject();
    try (PlanDraft draft = PlanDraft.of(site, List.of(OrderForm.read(resolved)), caller)) {
      return draft.keep(site, OrderForm.read(resolved), "").id();
    }
  }

  @Test
  void aPersonSeesWhatAnAssistantPlannedAndApprovesJustThat() throws Exception {
    String id = plan();
    assertThat(assistant().run("approve", id).exit()).isEqualTo(ExitCode.UNCONFIRMED);
    assertThat(person("").run("approve", id).exit()).isEqualTo(ExitCode.UNCONFIRMED);
    InProcess.Result approved = person("yes").run("approve", id);
    assertThat(approved.exit()).as(approved.toString()).isEqualTo(ExitCode.DONE);
    assertThat(approved.out())
        .contains(
            "Planned by assistant gemini-cli", "auto-web-210", "The assistant can apply the plan");
  }

  @Test
  void onlyAPersonDeclinesAPlanByItsId() throws Exception {
    String id = plan();
    assertThat(assistant().run("approve", "--decline", id).exit()).isEqualTo(ExitCode.UNCONFIRMED);
    assertThat(person("").run("approve", "--withdraw", id).exit()).isEqualTo(ExitCode.FAILED);
    InProcess.Result declined = person("").run("approve", "--decline", id.substring(0, 6));
    assertThat(declined.exit()).as(declined.toString()).isEqualTo(ExitCode.DONE);
    assertThat(declined.out()).startsWith("Declined: ");
    assertThat(person("").run("approve", "--decline", id).err()).contains("no longer be declined");
    assertThat(person("yes").run("approve", id).exit()).isEqualTo(ExitCode.FAILED);
  }

  @Test
  void whoSaysNoIsNotAskedAgain() throws Exception {
    String id = plan();
    assertThat(person("no").run("approve", id).err()).contains("the assistant will be notified");
    assertThat(person("yes").run("approve", id).exit()).isEqualTo(ExitCode.FAILED);
  }

  @Test
  void anybodyStopsAssistantsAndOnlyAPersonLetsThemDoMore() {
    assertThat(assistant().run("assistant", "stop").exit()).isEqualTo(ExitCode.DONE);
    assertThat(assistant().run("assistant", "resume").exit()).isEqualTo(ExitCode.UNCONFIRMED);
    assertThat(assistant().run("assistant", "allow", "operate").exit())
        .isEqualTo(ExitCode.UNCONFIRMED);
    assertThat(assistant().run("assistant", "allow").out())
        .contains("a person approves each plan", "All assistants are stopped");
    assertThat(person("").run("assistant", "resume").exit()).isEqualTo(ExitCode.DONE);
    assertThat(person("").run("assistant", "allow", "operate").out())
        .contains("need no approval")
        .doesNotContain("stopped");
  }

  @Test
  void aPersonSaysHowFarAssistantsReach() {
    assertThat(assistant().run("assistant", "allow", "--pool", "test").exit())
        .isEqualTo(ExitCode.UNCONFIRMED);
    assertThat(
            person("")
                .run("assistant", "allow", "operate", "--pool", "test", "--per-hour", "3")
                .out())
        .contains("They are limited to guests in pool test.", "At most 3 plans an hour");
    assertThat(person("").run("assistant", "allow", "--node", "pve-1").out())
        .contains("need no approval", "guests in pool test on pve-1");
    assertThat(person("").run("assistant", "allow", "--kind", "disk").exit())
        .isEqualTo(ExitCode.WRONG_USAGE);
    assertThat(person("").run("assistant", "allow", "--everywhere").out())
        .doesNotContain("limited to");
  }

  @Test
  void aClientGetsATokenForTheServerAndItEnds() throws IOException {
    String[] connect = {"assistant", "connect", "claude", "--server", "https://pve-1:8007"};
    assertThat(assistant().run(connect).exit()).isEqualTo(ExitCode.UNCONFIRMED);
    InProcess.Result connected = person("").run(connect);
    assertThat(connected.exit()).as(connected.toString()).isEqualTo(ExitCode.DONE);
    assertThat(connected.out()).containsPattern("export PIVM_ASSISTANT_TOKEN=pivm_\\S{43}\n");
    assertThat(connected.err()).contains("root@pam until").doesNotContain("warning");
    String[] other = {
      "assistant", "connect", "vscode", "--server", "https://pve-1:8007", "--user", "ops@pve"
    };
    assertThat(person("").run(other).err())
        .contains("ops@pve can't see the whole cluster", "PVEAuditor");
    assertThat(folder.resolve(".mcp.json"))
        .content()
        .contains("https://pve-1:8007/mcp", "Bearer ${PIVM_ASSISTANT_TOKEN}")
        .doesNotContain("pivm_");
    assertThat(person("").run("assistant", "disconnect", "claude").out()).contains("was revoked");
    assertThat(person("").run("assistant", "disconnect", "claude").exit())
        .isEqualTo(ExitCode.FAILED);
  }

  @Test
  void theCharterGoesAlongWithAnExtensionAndWithANewFolder() throws IOException {
    SafeFile.write(folder.resolve("GEMINI.md"), "# GEMINI.md: PIVM\n\nOnly people approve.\n");
    SafeFile.write(folder.resolve("AGENTS.md"), "How to build PIVM, which users don't need.\n");
    String[] connect = {"assistant", "connect", "gemini", "--extension", "pivm"};
    InProcess.Result made = person("").run(connect);
    assertThat(made.exit()).as(made.toString()).isEqualTo(ExitCode.DONE);
    assertThat(made.err()).contains("gemini extensions link pivm");
    assertThat(folder.resolve("pivm/GEMINI.md")).content().contains("Only people approve.");
    Json.Obj form =
        JsonText.read(Files.readString(folder.resolve("pivm/gemini-extension.json"))).asObject();
    assertThat(form.text("name")).isEqualTo("pivm");
    assertThat(form.get("mcpServers").asObject().has("pivm")).isTrue();

    assertThat(person("").run("init", "site").exit()).isEqualTo(ExitCode.DONE);
    assertThat(folder.resolve("site/AGENTS.md"))
        .content()
        .isEqualTo("# AGENTS.md: PIVM\n\nOnly people approve.\n");
  }

  @Test
  void aClientWithoutVariablesIsPassedOnToTheServer() throws IOException {
    environment.put("HOME", folder.resolve("home").toString());
    InProcess.Result connected =
        person("").run("assistant", "connect", "agy", "--server", "https://pve-1:8007");
    assertThat(connected.out()).contains("export PIVM_ASSISTANT_TOKEN=pivm_");
    assertThat(folder.resolve("home/.gemini/config/mcp_config.json"))
        .content()
        .contains("\"PIVM_ASSISTANT_URL\": \"https://pve-1:8007/mcp\"")
        .doesNotContain("pivm_");
  }

  @Test
  void noTokenIsSentUnencrypted() {
    String[] connect = {"assistant", "connect", "claude", "--server", "http://pve-1:8007"};
    assertThat(person("").run(connect).exit()).isEqualTo(ExitCode.WRONG_USAGE);
    assertThat(folder.resolve(".mcp.json")).doesNotExist();
  }

  @Test
  void whatAssistantsDidStandsInTheHistory() throws Exception {
    assertThat(person("").run("assistant", "allow", "operate").exit()).isEqualTo(ExitCode.DONE);
    var site = new Workspace(folder, folder, folder, environment, Map.of(), _ -> {});
    try (var tools = new AssistantTools(site, "test", TimeSource.system())) {
      Json.Obj start = JsonText.read("{\"task\": \"start\", \"targets\": [\"102\"]}").asObject();
      String plan =
          tools
              .call("gemini-cli", "plan_task", start)
              .text()
              .replaceFirst("(?s)Plan (\\w+).*", "$1");
      assertThat(
              tools
                  .call("gemini-cli", "apply_plan", Json.object().put("plan", plan).build())
                  .text())
          .contains(": done");
    }
    for (String option : List.of("--by", "--actor")) {
      assertThat(person("").run("history", option, "assistant").out())
          .contains("gemini-cli", "102");
    }
    assertThat(person("").run("history", "--by", "root").out())
        .doesNotContainPattern(Numbers.alone(102));
    assertThat(person("").run("assistant", "log", "--client", "gemini-cli", "--json").out())
        .contains("plan_task", "\\\"targets\\\":", "apply_plan", "done");
    assertThat(person("").run("assistant", "log", "--client", "x").out())
        .contains("There are no requests");
  }

  @Test
  void aClientIsConnectedAndItsOtherSettingsStay() throws IOException {
    Path settings = folder.resolve(".gemini/settings.json");
    Path policy = folder.resolve("home/.gemini/policies/pivm.toml");
    environment.put("HOME", folder.resolve("home").toString());
    SafeFile.write(
        settings, "{\"ui\": {\"theme\": \"GitHub\"}, \"tools\": {\"exclude\": [\"x\"]}}");
    InProcess.Result shown = person("").run("assistant", "connect", "gemini", "--dry-run");
    assertThat(shown.out()).contains("\"mcpServers\"", "$PIVM_PROXMOX_VIA");
    assertThat(Files.readString(settings)).doesNotContain("mcpServers");
    assertThat(policy).doesNotExist();

    assertThat(person("").run("assistant", "connect", "gemini").exit()).isEqualTo(ExitCode.DONE);
    Json.Obj written = JsonText.read(Files.readString(settings)).asObject();
    assertThat(written.get("ui").asObject().text("theme")).isEqualTo("GitHub");
    assertThat(written.get("tools").asObject().list("exclude"))
        .contains(Json.of("x"), Json.of("run_shell_command(pivm approve)"));
    assertThat(policy)
        .content()
        .contains("commandPrefix = [\"qm\", \"pct\"", "\"pivm approve\"", "decision = \"deny\"");
    assertThat(person("").run("assistant", "connect", "claude").exit()).isEqualTo(ExitCode.DONE);
    assertThat(folder.resolve(".mcp.json")).content().contains("${PIVM_PROXMOX_VIA}");
    assertThat(folder.resolve(".claude/settings.json"))
        .content()
        .contains("\"mcp__pivm\"", "\"Bash(pivm approve:*)\"");
    assertThat(person("").run("assistant", "connect", "vscode").exit()).isEqualTo(ExitCode.DONE);
    assertThat(folder.resolve(".vscode/mcp.json")).content().contains("\"servers\"");
  }
}
