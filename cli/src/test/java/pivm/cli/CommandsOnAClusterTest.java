package pivm.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import pivm.cli.fixture.Numbers;
import pivm.cli.terminal.Terminal;
import pivm.engine.ExitCode;
import pivm.engine.manifests.GuestManifests;
import pivm.engine.manifests.SafeFile;
import pivm.proxmox.json.Json;
import pivm.proxmox.json.JsonText;
import pivm.simulator.Simulation;
import pivm.simulator.api.call.SimRequest;

/** Runs the commands on a simulated cluster over HTTPS, including all kinds of wrong input. */
class CommandsOnAClusterTest {
  @TempDir Path folder;
  private Simulation simulation;

  @BeforeEach
  void start() throws IOException {
    simulation = Simulation.start(Simulation.Options.standard().withSpeed(100));
  }

  @AfterEach
  void end() {
    simulation.close();
  }

  private InProcess here(String... more) {
    Map<String, String> environment = new HashMap<>();
    environment.putAll(InProcess.over(simulation));
    environment.put("PIVM_SETUP_STATE_DIR", folder.resolve("state").toString());
    environment.put("PIVM_ACTOR", "human");
    for (int i = 0; i < more.length; i += 2) {
      environment.put(more[i], more[i + 1]);
    }
    return InProcess.in(folder).with(environment);
  }

  private void declare(String... entries) throws IOException {
    SafeFile.write(
        folder.resolve(GuestManifests.FOLDER).resolve(GuestManifests.FILE),
        "[" + String.join(",", entries) + "]\n");
  }

  private static String container(int vmid, int memory) {
    return """
    {"type": "lxc", "vmid": %d, "hostname": "proxy-01", "node": "pve-1",
     "template": "local:vztmpl/debian-13-standard_13.1-2_amd64.tar.zst",
     "memory": %d, "cores": 1, "storage": "local-lvm:8", "state": "running",
     "net0": "name=eth0,bridge=vmbr0,ip=dhcp"}
    """
        .formatted(vmid, memory);
  }

  @Test
  void aDeclaredContainerIsMadeAndTheNextPlanIsEmpty() throws IOException {
    declare(container(210, 512));

    assertThat(here().run("plan", "--detailed-exitcode").exit()).isEqualTo(ExitCode.DIFFERENCES);
    InProcess.Result applied = here().run("apply", "--yes");
    assertThat(applied.exit()).as(applied.toString()).isEqualTo(ExitCode.DONE);
    assertThat(applied.out()).contains("created  lxc 210  proxy-01", "Verified: no differences.");
    assertThat(applied.err()).contains("✓ 210/create");
    assertThat(here().run("plan", "--detailed-exitcode").exit()).isEqualTo(ExitCode.DONE);
    assertThat(here().run("history").out()).contains("proxy-01 created");
  }

  /** Ids shown by a plan or dry run can be used to confirm the changes. */
  @Test
  void theIdsOfADryRunAreGood() throws IOException {
    declare(
        """
        {"type": "lxc", "vmid": 104, "hostname": "ct104",
         "template": "local:vztmpl/EXISTING", "state": "absent"}\
        """);
    InProcess.Result shown = here().run("apply", "--dry-run");
    Matcher id = Pattern.compile("--confirm ([0-9a-f]{8})").matcher(shown.out());
    assertThat(id.find()).as(shown.toString()).isTrue();
    InProcess.Result applied = here().run("apply", "--confirm", id.group(1));
    assertThat(applied.exit()).as(applied.toString()).isEqualTo(ExitCode.DONE);
  }

  @Test
  void whatAPipeSaysIsNoAnswer() throws IOException {
    declare(container(210, 512));
    InProcess here = here();
    for (String said : List.of("yes\n", "no\n", "")) {
      var piped = new InProcess(here.directory(), here.environment(), Terminal.none(), said);
      for (String command :
          List.of("apply", "apply --json", "guest stop 100", "snapshot 100 before")) {
        InProcess.Result result = piped.run(command.split(" "));
        assertThat(result.exit()).as(command + result).isEqualTo(ExitCode.UNCONFIRMED);
        assertThat(result.err()).contains("Nothing was changed: ");
      }
    }
    assertThat(here.run("guest", "list").out()).doesNotContain("proxy-01");
    assertThat(here.run("history").out()).doesNotContain("done");
  }

  /** Confirming one question doesn't approve the plan's other changes. */
  @Test
  void anIdAgreesToWhatItWasAskedAboutAndNoMore() throws IOException {
    declare(
        container(210, 512),
        """
        {"type": "lxc", "vmid": 104, "hostname": "ct104",
         "template": "local:vztmpl/EXISTING", "state": "absent"}\
        """);
    InProcess.Result asked = here().run("apply");
    Matcher id = Pattern.compile("--yes --confirm ([0-9a-f]{8})").matcher(asked.err());
    assertThat(id.find()).as(asked.toString()).isTrue();
    assertThat(here().run("apply", "--confirm", id.group(1)).exit())
        .isEqualTo(ExitCode.UNCONFIRMED);
    InProcess.Result applied = here().run("apply", "--yes", "--confirm", id.group(1));
    assertThat(applied.exit()).as(applied.toString()).isEqualTo(ExitCode.DONE);
  }

  @Test
  void onANodeItsOwnCommandsDoTheSame(@TempDir Path node) throws IOException {
    Path bin = simulation.nodeCommands(node.resolve("bin"));
    Path pmxcfs = simulation.clusterFilesystem(node.resolve("pve"));
    InProcess root =
        here(
            "PIVM_PROXMOX_VIA",
            "cli",
            "PATH",
            bin.toString(),
            "PIVM_PROXMOX_PMXCFS",
            pmxcfs.toString());
    declare(container(210, 512));

    InProcess.Result applied = root.run("apply", "--yes");
    assertThat(applied.exit()).as(applied.toString()).isEqualTo(ExitCode.DONE);
    assertThat(applied.out()).contains("Verified: no differences.");
    assertThat(here().run("plan", "--detailed-exitcode").exit()).isEqualTo(ExitCode.DONE);
  }

  @Test
  void aCopyOfTheFilesIsPlannedWithoutTaskLogs(@TempDir Path node) throws IOException {
    Path pmxcfs = simulation.clusterFilesystem(node.resolve("pve"));
    Files.writeString(pmxcfs.resolve("nodes/pve-1/lxc/210.conf"), "hostname: odd\ntty: 2\n");
    declare(container(210, 512));
    var files =
        InProcess.in(folder).with(Map.of("PIVM_SETUP_STATE_DIR", node.resolve("state").toString()));
    for (int time = 0; time < 2; time++) {
      InProcess.Result plan = files.run("plan", "--pmxcfs", pmxcfs.toString());
      assertThat(plan.exit()).as(plan.toString()).isNotEqualTo(ExitCode.UNREACHABLE);
      assertThat(plan.out()).contains("210");
    }
  }

  @Test
  void theRecordOfTheRepositoryOnlyDecidesWhatPlanAndDriftAdvise() throws IOException {
    declare(container(210, 512));
    String comment =
        "PIVM: this cluster follows git, infra, branch main, since 2027-01-06T06:28:34Z by human:root";
    simulation.cluster().handle(sourcePool("POST", comment));
    assertThat(here().run("plan").err()).contains("Next: commit and push it");

    simulation.cluster().handle(sourcePool("PUT", "damaged"));
    for (String command : List.of("plan", "drift")) {
      InProcess.Result shown = here().run(command);
      assertThat(shown.exit()).as(shown.toString()).isEqualTo(ExitCode.DONE);
      assertThat(shown.out()).contains("210");
    }
    assertThat(here().run("apply", "--yes").err()).contains("pivm-source is damaged");
  }

  private static SimRequest sourcePool(String method, String comment) {
    return SimRequest.of(method, "/pools")
        .root()
        .with("poolid", "pivm-source")
        .with("comment", comment);
  }

  @Test
  void withoutANodesCommandsTheWayByThemIsExplained(@TempDir Path node) {
    String pmxcfs = simulation.clusterFilesystem(node.resolve("pve")).toString();
    InProcess.Result result =
        here("PIVM_PROXMOX_VIA", "cli", "PIVM_PROXMOX_PMXCFS", pmxcfs).run("plan");

    assertThat(result.exit()).isEqualTo(ExitCode.WRONG_USAGE);
    assertThat(result.err()).contains("need root on a Proxmox VE node", "leave out --via cli");
  }

  @Test
  void planSpeaksJsonAsPromised() throws IOException {
    declare(container(210, 512));

    Json.Obj plan = JsonText.read(here().run("plan", "--json").out()).asObject();
    assertThat(plan.integer("format")).isEqualTo(1);
    assertThat(plan.get("summary").asObject().integer("create")).isEqualTo(1);
    assertThat(plan.get("changes").objects().getFirst().integer("vmid")).isEqualTo(210);
  }

  @Test
  void applySpeaksOneJsonObjectALine() throws IOException {
    declare(container(210, 512));

    InProcess.Result applied = here().run("apply", "--yes", "--json");
    assertThat(applied.exit()).as(applied.toString()).isEqualTo(ExitCode.DONE);
    assertThat(applied.out().lines())
        .allSatisfy(line -> assertThat(JsonText.read(line)).isInstanceOf(Json.Obj.class));
    assertThat(applied.out()).contains("\"event\":\"run-ended\"");
  }

  @Test
  void importThenPlanHasNoDifferences() throws IOException {
    declare();

    assertThat(here().run("import").exit()).isEqualTo(ExitCode.DONE);
    InProcess.Result plan = here().run("plan", "--detailed-exitcode");
    assertThat(plan.exit()).as(plan.out()).isEqualTo(ExitCode.DONE);
  }

  @Test
  void destroyingIsAskedForAndAnIdAnswersOnce() throws IOException {
    // an id depends on the guest's start time, which a fast clock would appear to change
    simulation.close();
    simulation = Simulation.start(Simulation.Options.standard());
    declare(container(210, 512));
    here().run("apply", "--yes");

    InProcess.Result asked = here().run("guest", "remove", "210");
    assertThat(asked.exit()).isEqualTo(ExitCode.UNCONFIRMED);
    assertThat(asked.out()).contains("destroyed  lxc 210  proxy-01", "Up for ");
    Matcher id = Pattern.compile("--confirm ([0-9a-f]+)").matcher(asked.err());
    assertThat(id.find()).isTrue();
    InProcess.Result removed = here().run("guest", "remove", "210", "--confirm", id.group(1));
    assertThat(removed.exit()).as(removed.toString()).isEqualTo(ExitCode.DONE);
    assertThat(Files.readString(folder.resolve(GuestManifests.FOLDER).resolve(GuestManifests.FILE)))
        .doesNotContainPattern(Numbers.alone(210));
    assertThat(here().run("apply", "--yes", "--confirm", id.group(1)).exit())
        .isEqualTo(ExitCode.UNCONFIRMED);
  }

  @Test
  void aRunThatWasConfirmedByIdsIsVerifiedAfterwards() throws IOException {
    simulation.close();
    simulation = Simulation.start(Simulation.Options.standard());
    declare(container(210, 512));
    here().run("apply", "--yes");
    declare(
        """
        {"type": "lxc", "vmid": 210, "hostname": "proxy-01",
         "template": "local:vztmpl/EXISTING", "state": "absent"}\
        """);
    Matcher id =
        Pattern.compile("--confirm ([0-9a-f]+)").matcher(here().run("apply", "--yes").err());
    assertThat(id.find()).isTrue();

    InProcess.Result applied = here().run("apply", "--yes", "--confirm", id.group(1));

    assertThat(applied.exit()).as(applied.toString()).isEqualTo(ExitCode.DONE);
    assertThat(applied.out() + applied.err()).contains("Verified: no differences.");
  }

  @Test
  void aPersonConfirmsByTypingTheName() throws IOException {
    declare(container(210, 512));
    here().run("apply", "--yes");
    var terminal = new Terminal(true, true, true, 100, false);

    InProcess wrong = new InProcess(folder, here().environment(), terminal, "proxy-02\n");
    assertThat(wrong.run("guest", "remove", "210").exit()).isEqualTo(ExitCode.UNCONFIRMED);
    InProcess right = new InProcess(folder, here().environment(), terminal, "proxy-01\n");
    assertThat(right.run("guest", "remove", "210").exit()).isEqualTo(ExitCode.DONE);
  }

  @Test
  void anAssistantCannotConfirm() throws IOException {
    declare(container(210, 512));
    here().run("apply", "--yes");

    InProcess.Result asked =
        here("PIVM_ACTOR", "assistant:gemini-cli").run("guest", "remove", "210");
    assertThat(asked.exit()).isIn(ExitCode.UNCONFIRMED, ExitCode.BLOCKED);
    assertThat(asked.err()).doesNotContain("--confirm");
    assertThat(here("PIVM_ACTOR", "assistant").run("approve", "x").exit())
        .isEqualTo(ExitCode.UNCONFIRMED);
  }

  @Test
  void anIdInUseByTheOtherTypeIsRefusedAndNothingChanges() throws IOException {
    declare(container(101, 512));

    InProcess.Result applied = here().run("apply", "--yes");
    assertThat(applied.exit()).isEqualTo(ExitCode.BLOCKED);
    assertThat(applied.out()).contains("101");
    assertThat(here().run("history").out().lines().count()).isEqualTo(1);
  }

  @Test
  void aMissingTemplateIsNamed() throws IOException {
    declare(container(210, 512).replace("debian-13-standard", "debian-99-standard"));

    InProcess.Result applied = here().run("apply", "--yes");
    assertThat(applied.exit()).isEqualTo(ExitCode.BLOCKED);
    assertThat(applied.out()).contains("debian-99-standard");
  }

  @Test
  void aWrongManifestIsToldWithItsPlaceAndNothingIsAsked() throws IOException {
    declare(container(210, 512).replace("\"memory\"", "\"memroy\""));

    InProcess.Result plan = here().run("plan");
    assertThat(plan.exit()).isEqualTo(ExitCode.BAD_MANIFEST);
    assertThat(plan.err()).contains("proxmox_dsc_state.json:", "memroy", "did you mean memory?");
  }

  @Test
  void eachWayOfNotGettingInHasItsSentenceAndCode() throws IOException {
    declare();
    String token = simulation.token();
    String wrong = token.substring(0, token.indexOf('=') + 1) + "canary-0815";

    check(here("PIVM_TOKEN", wrong), ExitCode.NOT_PERMITTED, "token");
    check(
        here("PIVM_FINGERPRINT", "AA".repeat(32)),
        ExitCode.UNREACHABLE,
        "presented a different certificate");
    check(here("PIVM_ENDPOINT", "https://127.0.0.1:1"), ExitCode.UNREACHABLE, "127.0.0.1:1");
    check(here("PIVM_ENDPOINT", ""), ExitCode.WRONG_USAGE, "PIVM_ENDPOINT");
    check(here("PIVM_TOKEN", ""), ExitCode.WRONG_USAGE, "PIVM_TOKEN");
    check(here("PIVM_TOKEN", "canary-0815"), ExitCode.WRONG_USAGE, "USER@REALM!NAME=SECRET");
  }

  @Test
  void aFailedConnectionCountsBeforeAKeyThatTheClusterMayKnow() throws IOException {
    declare(container(210, 512).replace("\"cores\": 1", "\"options\": {\"newer-key\": 1}"));
    assertThat(here().run("plan").exit()).isEqualTo(ExitCode.BAD_MANIFEST);
    assertThat(here("PIVM_FINGERPRINT", "AA".repeat(32)).run("plan").exit())
        .isEqualTo(ExitCode.UNREACHABLE);
  }

  private static void check(InProcess here, ExitCode exit, String word) {
    for (String[] line :
        List.of(new String[] {"plan"}, new String[] {"guest", "list", "--debug"})) {
      InProcess.Result result = here.run(line);
      assertThat(result.exit()).as(result.toString()).isEqualTo(exit);
      assertThat(result.err()).contains(word);
      assertThat(result.out() + result.err()).doesNotContain("canary-0815");
    }
  }

  @Test
  void aSecretShowsNowhere() throws IOException {
    declare(
        container(210, 512)
            .replace("\"cores\"", "\"password\": {\"secret\": \"env:ROOT_PASSWORD\"}, \"cores\""));
    InProcess here = here("ROOT_PASSWORD", "canary-4711");
    String token = simulation.token().substring(simulation.token().indexOf('=') + 1);

    var said = new StringBuilder();
    for (String[] line :
        List.of(
            new String[] {"plan", "--commands"},
            new String[] {"plan", "--json", "--save", "plan.json"},
            new String[] {"apply", "--yes", "--json"},
            new String[] {"history"},
            new String[] {"config"},
            new String[] {"doctor"})) {
      InProcess.Result result = here.run(line);
      said.append(result.out()).append(result.err());
    }
    try (var files = Files.walk(folder)) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        said.append(Files.readString(file));
      }
    }
    assertThat(said).contains("210/create").doesNotContain("canary-4711", token);
  }

  @Test
  void aFreeIdIsGivenToOneCallerOnly() throws IOException {
    declare();

    String first = here().run("next-id").out();
    assertThat(here().run("next-id").out()).isNotEqualTo(first);
  }

  @Test
  void statusSaysWhatToTypeNext() throws IOException {
    declare();

    assertThat(here().run().out()).contains("Not declared", "Next: pivm import");
    declare(container(210, 512));
    assertThat(here().run("status").out()).contains("Next: pivm plan");
  }

  @Test
  void aSavedPlanIsRefusedOnceItIsStale() throws IOException {
    declare(container(210, 512));
    here().run("plan", "--save", "plan.json");
    declare(container(210, 1024));

    InProcess.Result applied = here().run("apply", "--yes", "plan.json");
    assertThat(applied.exit()).isEqualTo(ExitCode.FAILED);
    assertThat(applied.err()).contains("out of date");
  }

  @Test
  void aGuestIsDeclaredAndChangedByCommands() throws IOException {
    declare();

    InProcess.Result added =
        here()
            .run(
                "guest",
                "add",
                "210",
                "type=lxc",
                "hostname=proxy-01",
                "template=local:vztmpl/debian-13-standard_13.1-2_amd64.tar.zst",
                "memory=512",
                "storage=local-lvm:8",
                "state=running");
    assertThat(added.exit()).as(added.toString()).isEqualTo(ExitCode.DONE);
    assertThat(here().run("apply", "--yes").exit()).isEqualTo(ExitCode.DONE);
    assertThat(here().run("guest", "set", "210", "memory=0").exit())
        .isEqualTo(ExitCode.BAD_MANIFEST);
    assertThat(here().run("guest", "set", "210", "memory=1024").exit()).isEqualTo(ExitCode.DONE);
    assertThat(here().run("drift").out())
        .contains("lxc 210 proxy-01", "memory", "512 MiB", "1 GiB");
    assertThat(here().run("guest", "set", "999", "memory=1").err()).contains("pivm import 999");
  }
}
