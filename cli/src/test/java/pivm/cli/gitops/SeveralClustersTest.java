package pivm.cli.gitops;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Semaphore;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import pivm.assistant.AssistantTools;
import pivm.cli.InProcess;
import pivm.cli.fixture.GitFolder;
import pivm.cli.terminal.Terminal;
import pivm.engine.ExitCode;
import pivm.engine.manifests.Workspace;
import pivm.engine.model.manifest.edit.SectionEditor;
import pivm.proxmox.TimeSource;
import pivm.proxmox.json.Json;
import pivm.proxmox.json.JsonText;
import pivm.simulator.Simulation;

/** One manager lets several clusters follow a repository, with a folder for each. */
class SeveralClustersTest {
  @TempDir Path folder;
  private Simulation berlin;
  private Simulation hamburg;
  private GitFolder git;

  @BeforeEach
  void start() throws IOException, InterruptedException {
    berlin = Simulation.start(Simulation.Options.standard().withSeed(1).withSpeed(100));
    hamburg = Simulation.start(Simulation.Options.standard().withSeed(2).withSpeed(100));
    git = GitFolder.in(folder.resolve("work"));
    declare("berlin", 640, "");
    declare("hamburg", 704, "");
    git.commit("Begin");
  }

  @AfterEach
  void end() {
    berlin.close();
    hamburg.close();
  }

  private void declare(String cluster, int memory, String more) throws IOException {
    git.write(
        "clusters/" + cluster + "/compute/guest/proxmox_dsc_state.json",
        "[{\"type\": \"lxc\", \"vmid\": 100, \"template\": \"EXISTING\", \"memory\": %d%s}]\n"
            .formatted(memory, more));
  }

  private InProcess pivm() {
    return InProcess.in(folder)
        .with(
            Map.of(
                "PIVM_SETUP_STATE_DIR", folder.resolve("state").toString(),
                "PATH", System.getenv("PATH")));
  }

  private static InProcess.Result run(InProcess pivm, ExitCode exit, String... words) {
    InProcess.Result result = pivm.run(words);
    assertThat(result.exit()).as(result.toString()).isEqualTo(exit);
    return result;
  }

  private InProcess.Result run(ExitCode exit, String... words) {
    return run(pivm(), exit, words);
  }

  private InProcess.Result enable(ExitCode exit, String name, Simulation cluster)
      throws IOException {
    Path token = Files.writeString(folder.resolve("token-" + name), cluster.token());
    return run(
        exit,
        "gitops",
        "enable",
        git.folder().toString(),
        "--name",
        name,
        "--endpoint",
        cluster.endpoint(),
        "--token",
        "file:" + token,
        "--fingerprint",
        cluster.fingerprint(),
        "--yes");
  }

  private void both() throws IOException {
    enable(ExitCode.DONE, "berlin", berlin);
    enable(ExitCode.DONE, "hamburg", hamburg);
  }

  private static String memory(Simulation simulation) {
    return simulation
        .cluster()
        .with(cluster ->
            cluster.guests().stream()
                .filter(guest -> guest.vmid() == 100)
                .findFirst()
                .map(guest -> guest.config().get("memory", ""))
                .orElse("gone"));
  }

  @Test
  void anAssistantIsConnectedToEachByItself() throws Exception {
    both();
    var person =
        pivm()
            .with(
                Map.of(
                    "PIVM_SETUP_STATE_DIR", folder.resolve("state").toString(),
                    "PATH", System.getenv("PATH"),
                    "PIVM_ACTOR", "human"))
            .on(new Terminal(true, true, true, 100, false));
    String[] connect = {"assistant", "connect", "claude", "--server", "https://pivm:8007"};
    for (String cluster : new String[] {"berlin", "hamburg"}) {
      String[] words = Arrays.copyOf(connect, connect.length + 2);
      words[connect.length] = "--cluster";
      words[connect.length + 1] = cluster;
      assertThat(run(person, ExitCode.DONE, words).out())
          .contains("export PIVM_ASSISTANT_TOKEN_" + cluster.toUpperCase(Locale.ROOT) + "=pivm_");
    }
    assertThat(folder.resolve(".mcp.json"))
        .content()
        .contains(
            "\"pivm-berlin\"",
            "https://pivm:8007/clusters/berlin/mcp",
            "${PIVM_ASSISTANT_TOKEN_BERLIN}",
            "https://pivm:8007/clusters/hamburg/mcp");
    run(person, ExitCode.DONE, "assistant", "disconnect", "claude", "--cluster", "berlin");
    run(person, ExitCode.FAILED, "assistant", "disconnect", "claude", "--cluster", "berlin");
    run(person, ExitCode.DONE, "assistant", "disconnect", "claude", "--cluster", "hamburg");
  }

  @Test
  void anAssistantOfAnotherClusterDoesNotGetTheFollowedOne() throws Exception {
    declare("default", 640, "");
    git.commit("For the unnamed cluster");
    enable(ExitCode.DONE, "default", berlin);
    run(ExitCode.DONE, "gitops", "run", "--once");
    assertThat(memory(berlin)).isEqualTo("640");

    var variables = new HashMap<>(pivm().environment());
    variables.put("PIVM_ENDPOINT", hamburg.endpoint());
    variables.put("PIVM_TOKEN", hamburg.token());
    variables.put("PIVM_FINGERPRINT", hamburg.fingerprint());
    Path own = git.folder().resolve("clusters/hamburg");
    var workspace = new Workspace(own, own, own, variables, Map.of(), _ -> {});
    try (var tools = new AssistantTools(workspace, "test", TimeSource.system())) {
      assertThat(
              tools.call("gemini-cli", "show_guest", Json.object().put("vmid", 100).build()).text())
          .contains("704")
          .doesNotContain("640");
    }
  }

  @Test
  void eachFollowsItsFolderAndIsNamed() throws Exception {
    both();
    assertThat(run(ExitCode.DONE, "gitops", "run", "--once").out())
        .contains("berlin: Commit ", "hamburg: Commit ");
    assertThat(memory(berlin)).isEqualTo("640");
    assertThat(memory(hamburg)).isEqualTo("704");

    assertThat(run(ExitCode.DONE, "gitops", "status").out())
        .contains("2 of 2 clusters are in sync with git", "berlin", "hamburg");
    assertThat(run(ExitCode.DONE, "gitops", "status", "--cluster", "berlin").out())
        .contains("berlin: Commit", "clusters/berlin/variables.json");
    assertThat(run(ExitCode.DONE, "history", "--cluster", "hamburg").out()).contains("704");
    assertThat(run(ExitCode.WRONG_USAGE, "plan", "--cluster", "bremen").err())
        .contains("doesn't manage a cluster named bremen", "berlin, hamburg");
  }

  @Test
  void oneThatIsAwayHoldsUpNoOther() throws Exception {
    both();
    run(ExitCode.DONE, "gitops", "run", "--once");
    hamburg.close();
    declare("berlin", 768, "");
    declare("hamburg", 768, "");
    git.commit("More for both");
    assertThat(run(ExitCode.UNREACHABLE, "gitops", "run", "--once").out())
        .contains("berlin: Commit ", "hamburg: ");
    assertThat(memory(berlin)).isEqualTo("768");
    assertThat(run(ExitCode.DONE, "gitops", "status").out()).contains("berlin", "hamburg");
  }

  @Test
  void commandsWorkForOneOfThem() throws Exception {
    both();
    run(ExitCode.DONE, "gitops", "run", "--once");
    assertThat(run(ExitCode.WRONG_USAGE, "gitops", "suspend").err())
        .contains("There are 2 clusters: berlin, hamburg", "--cluster hamburg");
    assertThat(run(ExitCode.DONE, "gitops", "suspend", "--cluster", "berlin").out())
        .contains("pivm gitops resume --cluster berlin");
    declare("berlin", 768, "");
    declare("hamburg", 768, ", \"state\": \"absent\"");
    git.commit("Retire one");
    InProcess.Result looked = run(ExitCode.UNCONFIRMED, "gitops", "run", "--once");
    assertThat(memory(berlin)).isEqualTo("640");

    Matcher approve =
        Pattern.compile("pivm approve ([0-9a-f]{12}) --cluster hamburg").matcher(looked.out());
    assertThat(approve.find()).as(looked.toString()).isTrue();
    var person =
        new InProcess(
            folder, pivm().environment(), new Terminal(true, true, true, 120, false), "ct100\n");
    run(person, ExitCode.DONE, "approve", approve.group(1), "--cluster", "hamburg");
    run(ExitCode.DONE, "gitops", "run", "--once");
    assertThat(memory(hamburg)).isEqualTo("gone");

    run(ExitCode.DONE, "gitops", "disable", "--cluster", "berlin", "--yes");
    assertThat(run(ExitCode.DONE, "gitops", "status").out()).doesNotContain("berlin");
  }

  @Test
  void noEnvironmentLeadsAnAgentToAnotherCluster() throws Exception {
    both();
    var around = new HashMap<>(pivm().environment());
    around.putAll(InProcess.over(hamburg));
    run(pivm().with(Map.copyOf(around)), ExitCode.DONE, "gitops", "run", "--once");
    assertThat(memory(berlin)).isEqualTo("640");
    assertThat(memory(hamburg)).isEqualTo("704");
  }

  @Test
  void aClusterIsFollowedUnderOneNameOnly() throws Exception {
    enable(ExitCode.DONE, "berlin", berlin);
    declare("again", 640, "");
    git.commit("The same once more");
    assertThat(enable(ExitCode.WRONG_USAGE, "again", berlin).err())
        .contains("already follows git as berlin");
    assertThat(enable(ExitCode.WRONG_USAGE, "Berlin!", berlin).err())
        .contains("is not a valid cluster name");
    // A single cluster needs no name.
    assertThat(run(ExitCode.DONE, "gitops", "run", "--once").out()).doesNotContain("berlin: ");
    run(ExitCode.DONE, "gitops", "suspend");
  }

  @Test
  void whatWasSaidAboutARepositoryIsSaidOnce() throws Exception {
    enable(ExitCode.DONE, "berlin", berlin);
    Path settings = folder.resolve("state/gitops/clusters/berlin/variables.json");
    String forge =
        SectionEditor.set(
            Files.readString(settings),
            "gitops",
            "forgeToken",
            Json.object().put("secret", "file:/root/forge").build());
    Files.writeString(settings, SectionEditor.set(forge, "gitops", "correct", Json.of("100")));

    run(ExitCode.DONE, "gitops", "enable", git.folder().toString(), "--cluster", "berlin", "--yes");
    assertThat(Files.readString(settings)).contains("file:/root/forge", "\"correct\"");
    enable(ExitCode.DONE, "hamburg", hamburg);
    assertThat(Files.readString(folder.resolve("state/gitops/clusters/hamburg/variables.json")))
        .contains("file:/root/forge", "clusters/hamburg")
        .doesNotContain("correct");
  }

  @Test
  void commandsThatLookCoverAllClusters() throws IOException {
    run(ExitCode.FAILED, "status", "--all-clusters");
    both();
    run(ExitCode.DONE, "gitops", "run", "--once");
    assertThat(run(ExitCode.DONE, "guest", "list", "CT100", "--all-clusters").out().lines())
        .satisfiesExactly(
            head -> assertThat(head).startsWith("Cluster"),
            row -> assertThat(row).contains("berlin", "640 MiB"),
            row -> assertThat(row).contains("hamburg", "704 MiB"));
    for (String command :
        List.of(
            "status",
            "nodes",
            "storages",
            "health",
            "plan",
            "drift",
            "changes",
            "history",
            "backups")) {
      assertThat(pivm().run(command, "--all-clusters").out())
          .as(command)
          .contains("berlin", "hamburg");
      assertThat(
              JsonText.read(pivm().run(command, "--all-clusters", "--json").out())
                  .asObject()
                  .get("clusters")
                  .objects())
          .as(command)
          .hasSize(2)
          .allMatch(one -> one.text("error") == null && one.has("result"));
    }
    assertThat(run(ExitCode.WRONG_USAGE, "nodes", "--all-clusters", "--cluster", "berlin").err())
        .contains("--cluster selects one cluster");
    run(ExitCode.WRONG_USAGE, "apply", "--all-clusters");
    assertThat(run(ExitCode.DONE, "--cluster", "hamburg", "guest", "list", "CT100").out())
        .contains("704 MiB");

    berlin.close();
    InProcess.Result partly = run(ExitCode.UNREACHABLE, "nodes", "--all-clusters");
    assertThat(partly.out()).contains("hamburg").doesNotContain("berlin");
    assertThat(partly.err()).contains("error: berlin: ");
    assertThat(run(ExitCode.UNREACHABLE, "history", "--cluster", "berlin").out())
        .contains("640")
        .doesNotContain("704");
    assertThat(run(ExitCode.UNREACHABLE, "history", "--all-clusters").out())
        .doesNotContainPattern("berlin .*704");
    assertThat(pivm().run("plan", "104", "--all-clusters").err())
        .contains("pivm --cluster hamburg import 104");
  }

  @Test
  void aClusterThatHangsIsNamedAndHoldsUpNoOther() throws IOException {
    both();
    var released = new Semaphore(0);
    berlin
        .cluster()
        .intercept((request, answer) -> {
          released.acquireUninterruptibly();
          released.release();
          return answer.apply(request);
        });
    try {
      assertThat(
              run(ExitCode.UNREACHABLE, "nodes", "--all-clusters", "--cluster-timeout", "1s").err())
          .contains("error: berlin: No response within 1 s.");
      // Berlin, the first by name, only answers once Hamburg has been asked.
      hamburg
          .cluster()
          .intercept((request, answer) -> {
            released.release();
            return answer.apply(request);
          });
      run(ExitCode.DONE, "nodes", "--all-clusters");
    } finally {
      released.release();
    }
  }
}
