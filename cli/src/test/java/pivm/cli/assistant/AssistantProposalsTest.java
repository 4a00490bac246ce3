package pivm.cli.assistant;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import pivm.assistant.AssistantTools;
import pivm.cli.InProcess;
import pivm.cli.fixture.GitFolder;
import pivm.engine.ExitCode;
import pivm.engine.manifests.Workspace;
import pivm.proxmox.TimeSource;
import pivm.proxmox.json.JsonText;
import pivm.simulator.Simulation;

/** On a cluster that follows git, an assistant's plans become proposals in the repository. */
class AssistantProposalsTest {
  private static final String MANIFEST = "compute/guest/proxmox_dsc_state.json";
  private static final String ONE =
      """
      [
        // the first one
        {"type": "lxc", "vmid": 100, "hostname": "ct100", "template": "EXISTING", "memory": 640}
      ]
      """;

  @TempDir Path folder;
  private Simulation simulation;
  private GitFolder git;
  private AssistantTools assistant;

  @BeforeEach
  void follow() throws IOException, InterruptedException {
    simulation = Simulation.start(Simulation.Options.standard().withSpeed(100));
    git = GitFolder.in(folder.resolve("work"));
    git.write(MANIFEST, ONE);
    git.commit("First");
    pivm("gitops", "enable", git.folder().toString(), "--yes");
    pivm("gitops", "run", "--once");
    var site = new Workspace(folder, folder, folder, environment(), Map.of(), _ -> {});
    assistant = new AssistantTools(site, "test", TimeSource.system());
  }

  @AfterEach
  void end() {
    assistant.close();
    simulation.close();
  }

  private Map<String, String> environment() {
    return new HashMap<>(
        InProcess.over(
            simulation,
            "PIVM_SETUP_STATE_DIR",
            folder.resolve("state").toString(),
            "PATH",
            System.getenv("PATH")));
  }

  private void pivm(String... words) {
    InProcess.Result result = InProcess.in(folder).with(environment()).run(words);
    assertThat(result.exit()).as(result.toString()).isEqualTo(ExitCode.DONE);
  }

  private String call(String tool, String arguments) throws InterruptedException {
    return assistant
        .call("gemini-cli", tool, JsonText.read(arguments.replace('\'', '"')).asObject())
        .text();
  }

  private String change(String change) throws InterruptedException {
    return call("plan_change", "{'changes': [{" + change + "}]}");
  }

  private static String found(String pattern, String text) {
    Matcher found = Pattern.compile(pattern).matcher(text);
    assertThat(found.find()).as(text).isTrue();
    return found.group(1);
  }

  @Test
  void aSecretIsLeftToAPersonsCommand() throws Exception {
    assertThat(
            change(
                "'action': 'create', 'kind': 'notification_target', 'id': 'phone', 'set': ['type=gotify', 'token=env:PIVM_TOKEN']"))
        .contains("pivm notification-target add phone type=gotify token=env:NAME")
        .doesNotContain("PIVM_TOKEN");
    assertThat(git.run("branch", "--list", "pivm/*")).isBlank();
  }

  @Test
  void peopleMergeWhatItAsksForAndThatAppliesIt() throws Exception {
    String more = "'action': 'change', 'kind': 'guest', 'id': '100', 'set': ['memory=768']";
    String plan = change(more);
    assertThat(plan)
        .contains("needs: person", "memory 640 MiB → 768 MiB", "applied when the user merges it");
    String id = found("Plan ([0-9a-f]{12})", plan);
    String branch = found("merge (pivm/\\S+)", plan);
    assertThat(git.run("log", "-1", "--format=%B", branch))
        .startsWith("change guest 100: memory=768\n\nRequested-by: assistant:gemini-cli");
    assertThat(git.run("show", branch + ":" + MANIFEST)).isEqualTo(ONE.replace("640", "768"));

    assertThat(call("apply_plan", "{'plan': '" + id + "'}")).contains("It isn't merged yet");
    assertThat(change(more)).contains(id);
    assertThat(git.run("branch", "--list", "pivm/*").lines()).hasSize(1);

    git.run("merge", "-q", "--squash", branch);
    git.commit("More memory");
    assertThat(call("show_plan", "{'plan': '" + id + "'}")).contains("merged, and not applied yet");
    pivm("gitops", "run", "--once");
    assertThat(call("show_plan", "{'plan': '" + id + "'}"))
        .contains("merged and applied", "Stored in Proxmox, not checked inside: memory");
    assertThat(memory(100)).isEqualTo("768");
    assertThat(call("cluster_status", "{}")).contains("5 not in git").doesNotContain("differs");

    String script = change(more.replace("memory=768", "setup.script=echo 1\\necho 2"));
    String own = found("merge (pivm/\\S+)", script);
    assertThat(git.run("show", own + ":" + found("writes (\\S+): 2 lines", script)))
        .isEqualTo("echo 1\necho 2\n");
    git.run("merge", "-q", own);
    pivm("gitops", "run", "--once");
    assertThat(call("show_plan", "{'plan': '" + found("Plan ([0-9a-f]{12})", script) + "'}"))
        .contains("merged, but not all of it is in effect", "only runs in a new guest");

    git.write(MANIFEST, ONE);
    git.commit("Back");
    pivm("gitops", "run", "--once");
    assertThat(call("show_plan", "{'plan': '" + found("Plan ([0-9a-f]{12})", script) + "'}"))
        .contains("a later commit has changed it");
  }

  private String memory(int vmid) {
    return simulation
        .cluster()
        .with(
            cluster -> Objects.requireNonNull(cluster.findGuest(vmid)).config().get("memory", ""));
  }

  @Test
  void newGuestsAndThoseThatGoAreProposedToo() throws Exception {
    String fresh = change("'action': 'create', 'kind': 'guest', 'set': ['service=web']");
    assertThat(fresh).contains("create lxc 106 auto-web-106");
    assertThat(git.run("show", found("merge (pivm/\\S+)", fresh) + ":" + MANIFEST))
        .contains("// the first one", "auto-web-106", "pivm-auto");
    assertThat(change("'action': 'create', 'kind': 'guest', 'set': ['service=db']"))
        .contains("auto-db-107");

    String gone = change("'action': 'remove', 'kind': 'guest', 'id': '100'");
    assertThat(gone).contains("destroy lxc 100 ct100", "needs: person");
    assertThat(git.run("show", found("merge (pivm/\\S+)", gone) + ":" + MANIFEST))
        .contains("\"state\": \"absent\"");
    assertThat(memory(100)).isEqualTo("640");
  }
}
