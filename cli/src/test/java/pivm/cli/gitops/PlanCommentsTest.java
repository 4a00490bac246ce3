package pivm.cli.gitops;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import pivm.cli.InProcess;
import pivm.cli.fixture.ConsolePage;
import pivm.cli.fixture.GitFolder;
import pivm.cli.fixture.GiteaStandIn;
import pivm.cli.fixture.Numbers;
import pivm.engine.ExitCode;
import pivm.engine.manifests.Workspace;
import pivm.gitops.proposal.GitProposals;
import pivm.gitops.proposal.Proposals;
import pivm.proxmox.TimeSource;
import pivm.proxmox.json.Json;
import pivm.simulator.SimulatedCluster;
import pivm.simulator.Simulation;
import pivm.simulator.api.call.SimRequest;
import pivm.simulator.command.ClusterFiles;

/** Each open pull request gets a comment with the effect of its merge. */
@Tag("long")
class PlanCommentsTest {
  private static final String MANIFEST = "compute/guest/proxmox_dsc_state.json";
  private static final String GUEST =
      "{\"type\": \"lxc\", \"vmid\": %d, \"template\": \"EXISTING\", \"memory\": %s}";

  @TempDir Path folder;
  private Simulation simulation;
  private GitFolder git;
  private GiteaStandIn gitea;

  @BeforeEach
  void start() throws IOException, InterruptedException {
    simulation = Simulation.start(Simulation.Options.standard().withSpeed(100));
    git = GitFolder.in(folder.resolve("work"));
    write("640", "640");
    git.commit("First");
    gitea = new GiteaStandIn(folder.resolve("gitea"), git);
    gitea.hidden = true;
    git.run("remote", "add", "origin", gitea.git().folder().toString());
    Path token = Files.writeString(folder.resolve("token"), "deploy-bot\n");
    run(
        ExitCode.DONE,
        "gitops",
        "enable",
        gitea.address() + GiteaStandIn.NAME + ".git",
        "--git-token",
        "file:" + token,
        "--yes");
    run(ExitCode.DONE, "gitops", "connect", "--forge-token", "file:" + token);
    run(ExitCode.DONE, "gitops", "run", "--once");
  }

  @AfterEach
  void end() {
    gitea.close();
    simulation.close();
  }

  private void write(String first, String second) throws IOException {
    git.write(
        MANIFEST,
        "[\n" + GUEST.formatted(100, first) + ",\n\n\n" + GUEST.formatted(102, second) + "\n]\n");
  }

  private InProcess.Result run(ExitCode exit, String... words) {
    InProcess.Result result =
        InProcess.in(folder)
            .with(
                InProcess.over(
                    simulation,
                    "PIVM_SETUP_STATE_DIR",
                    folder.resolve("state").toString(),
                    "PATH",
                    System.getenv("PATH")))
            .run(words);
    assertThat(result.exit()).as(result.toString()).isEqualTo(exit);
    return result;
  }

  private void look() {
    run(ExitCode.DONE, "gitops", "run", "--once");
  }

  private String push(String branch, String first, String second) throws Exception {
    git.run("checkout", "-q", "-B", branch);
    write(first, second);
    git.commit("On " + branch);
    git.run("push", "-q", "--force", "origin", branch);
    return git.head();
  }

  /** Merges the content of the working folder, like another user. */
  private void merged() throws Exception {
    git.run("push", "-q", "--force", "origin", "HEAD:refs/heads/merged");
    gitea.git().run("update-ref", "refs/heads/main", git.head());
  }

  private String comment(long id) {
    return gitea.comments.getOrDefault(id, Json.object().build()).text("body", "");
  }

  @Test
  void thePlanIsACommentThatFollowsEachPushAndEachMerge() throws Exception {
    String first = push("more", "768", "640");
    gitea.pull("reviewer", "example/infra", "more", "More memory");
    look();
    assertThat(comment(1))
        .contains("**1 guest to change", "memory 640 → 768 MiB", "lxc 100", first.substring(0, 7));
    assertThat(gitea.statuses)
        .singleElement()
        .satisfies(status -> {
          assertThat(status.text("commit")).isEqualTo(first);
          assertThat(status.text("status")).isEqualTo("success");
          assertThat(status.text("description")).contains("1 guest to change");
        });

    look();
    assertThat(gitea.statuses).hasSize(1);
    push("more", "896", "640");
    look();
    assertThat(comment(1)).contains("memory 640 → 896 MiB");

    git.run("checkout", "-q", "main");
    write("640", "700");
    git.commit("Merged meanwhile");
    merged();
    look();
    assertThat(comment(1))
        .contains(git.head().substring(0, 7))
        .doesNotContainPattern(Numbers.alone(102));
    assertThat(gitea.comments).hasSize(1);
  }

  @Test
  void aCommentShowsNoPassword() throws Exception {
    List<String> fields =
        List.of(
            "\"options\": {\"description\": \"root password: hunter2x\"}",
            "\"options\": {\"description\": \""
                + "a few words ".repeat(5)
                + "the password is hunter2x\"}",
            "\"options\": {\"env\": \"DB_PASSWORD=hunter2x\"}",
            "\"lxc\": [\"lxc.environment: DB_PASSWORD=hunter2x\"]",
            "\"password\": \"hunter2x\"",
            "\"password\": hunter2x",
            "\"options\": {\"cores\": \"password=hunter2x\"}");
    push("notes", "768", "640");
    gitea.pull("reviewer", "example/infra", "notes", "Notes");
    for (String field : fields) {
      String head = push("notes", "768, " + field, "640");
      look();
      assertThat(comment(1) + gitea.statuses)
          .as(field)
          .contains(head.substring(0, 7))
          .doesNotContain("hunter2");
    }
  }

  /** The documentation shows such a comment; {@code -Dpivm.docs.write=true} updates the page. */
  @Test
  void thePageAboutPullRequestsShowsOne() throws Exception {
    git.run("checkout", "-q", "-B", "shop");
    git.write(
        MANIFEST,
        """
        [
          {"type": "lxc", "vmid": 100, "template": "EXISTING", "memory": 768},
          {"type": "lxc", "vmid": 102, "template": "EXISTING", "state": "absent"},
          {"type": "lxc", "vmid": "411-412", "hostname": "shop-{vmid-410}", "memory": 1024,
           "template": "local:vztmpl/debian-13-standard_13.1-2_amd64.tar.zst",
           "storage": "local-lvm:8", "state": "running"}
        ]
        """);
    git.commit("Two web servers for the shop");
    git.run("push", "-q", "origin", "shop");
    gitea.pull("reviewer", "example/infra", "shop", "Shop");
    look();
    List<String> now = comment(1).lines().skip(1).toList();
    Path page = Path.of("..", "docs", "guides/gitops.md");
    List<String> lines = Files.readAllLines(page);
    int start = lines.indexOf("````markdown") + 1;
    int end = lines.indexOf("````");
    if (Boolean.getBoolean("pivm.docs.write")) {
      var written = new ArrayList<>(lines.subList(0, start));
      written.addAll(now);
      written.addAll(lines.subList(end, lines.size()));
      Files.write(page, written);
      return;
    }
    assertThat(plain(lines.subList(start, end))).isEqualTo(plain(now));
  }

  private static List<String> plain(List<String> lines) {
    return ConsolePage.withoutChance(lines).stream()
        .map(line -> line.replaceAll("\\b[0-9a-f]{7}\\b", "COMMIT"))
        .toList();
  }

  @Test
  void anErrorAndAContradictionKeepARequestFromBeingMerged() throws Exception {
    push("wrong", "640}, {\"type\": \"lxc\"", "640");
    gitea.pull("reviewer", "example/infra", "wrong", "Wrong");
    look();
    assertThat(comment(1)).contains("have errors", "vmid is missing");
    assertThat(gitea.statuses.getLast().text("status")).isEqualTo("failure");
    gitea.close(1, false);

    git.run("checkout", "-q", "main");
    push("late", "768", "640");
    gitea.pull("reviewer", "example/infra", "late", "Late");
    git.run("checkout", "-q", "main");
    write("700", "640");
    git.commit("Other memory");
    merged();
    look();
    assertThat(comment(2)).contains("conflicts");
  }

  @Test
  void whatSomebodyElseWritesUnderItsNameIsPutBack() throws Exception {
    push("more", "768", "640");
    gitea.pull("reviewer", "example/infra", "more", "More memory");
    look();
    String said = comment(1);
    gitea.comments.compute(1L, (_, one) -> one.with("body", Json.of(said.replace("768", "641"))));
    look();
    assertThat(comment(1)).contains("640 → 768 MiB");
  }

  @Test
  void aStrangersRequestIsPlannedOnceAMaintainerAsksForThatCommit() throws Exception {
    String head = push("theirs", "768", "640");
    gitea.pull("stranger", "stranger/infra", head, "A machine for me");
    look();
    assertThat(comment(1))
        .contains("pivm plan " + head + "`")
        .doesNotContainPattern(Numbers.alone(768));
    say("stranger", "pivm plan " + head);
    look();
    assertThat(comment(1)).doesNotContainPattern(Numbers.alone(768));
    assertThat(gitea.statuses).isEmpty();
    say("reviewer", "pivm plan " + head.substring(0, 10));
    look();
    assertThat(comment(1))
        .as("another commit may begin alike")
        .doesNotContainPattern(Numbers.alone(768));
    say("reviewer", "pivm plan " + head);
    look();
    assertThat(comment(1)).contains("640 → 768 MiB", "No approval needed");

    String other = push("theirs", "4096", "640");
    gitea.git().run("update-ref", "refs/pull/1/head", other);
    look();
    assertThat(comment(1))
        .contains("pivm plan " + other + "`")
        .doesNotContain("4 GiB")
        .doesNotContainPattern(Numbers.alone(4096));
  }

  @Test
  void aFewWordsThatDeclareMillionsOfGuestsAreNotMadeUp() throws Exception {
    git.run("checkout", "-q", "-B", "many");
    git.write(
        MANIFEST,
        IntStream.range(100, 600)
            .mapToObj(row ->
                "{\"type\": \"lxc\", \"template\": \"EXISTING\", \"vmid\": \"%d0000-%d9999\"}"
                    .formatted(row, row))
            .collect(Collectors.joining(",\n", "[", "]")));
    git.commit("Many");
    git.run("push", "-q", "origin", "many");
    gitea.pull("stranger", "stranger/infra", git.head(), "Many");
    say("reviewer", "pivm plan " + git.head());
    look();
    assertThat(comment(2)).contains("It declares 5000000 guests");
  }

  @Test
  void aReviewerHasTheChangeTriedOnACopy() throws Exception {
    InProcess onNode = withRootAndABackup();
    String head = push("more", "768, \"health\": {\"tcp\": 22}", "640");
    gitea.pull("reviewer", "example/infra", "more", "More memory");
    say("stranger", "pivm try " + head);
    onNode.run("gitops", "run", "--once");
    assertThat(comment(2)).contains("640 → 768 MiB").doesNotContain("Tried");

    say("reviewer", "pivm try " + head);
    onNode.run("gitops", "run", "--once");
    assertThat(comment(2))
        .containsPattern("Tested on 1 copy in .+ s: 1 works")
        .contains("ct100 works with the change: port 22 answers after");
    assertThat(gitea.statuses.getLast().text("description")).startsWith("Tested on 1 copy");
  }

  @Test
  void aCommandIsNotTriedInTheCopyOfAPrivilegedContainer() throws Exception {
    simulation
        .cluster()
        .change(
            all -> Objects.requireNonNull(all.findGuest(100)).config().put("unprivileged", "0"));
    InProcess onNode = withRootAndABackup();
    String head = push("more", "768, \"health\": {\"command\": \"true\"}", "640");
    gitea.pull("reviewer", "example/infra", "more", "More memory");
    say("reviewer", "pivm try " + head);
    onNode.run("gitops", "run", "--once");
    assertThat(comment(2)).contains("would run in a privileged container").doesNotContain("works");
  }

  private InProcess withRootAndABackup() throws Exception {
    simulation
        .cluster()
        .handle(SimRequest.of("POST", "/nodes/pve-1/vzdump").with(Map.of("vmid", "100")).root());
    var onNode = new HashMap<>(InProcess.onNode(simulation, folder));
    onNode.remove("PIVM_PROXMOX_VIA");
    onNode.merge("PATH", System.getenv("PATH"), (own, usual) -> own + ":" + usual);
    onNode.putAll(InProcess.over(simulation));
    // On a real node, the files are never older than the API's answers.
    SimulatedCluster cluster = simulation.cluster();
    ClusterFiles files = cluster.writeClusterFilesystem(folder.resolve("current"));
    onNode.put("PIVM_PROXMOX_PMXCFS", files.root().toString());
    cluster.intercept((request, answer) -> {
      var response = answer.apply(request);
      cluster.refresh(files);
      return response;
    });
    return InProcess.in(folder).with(onNode);
  }

  private void say(String who, String text) {
    gitea.say(who, 1, text);
  }

  @Test
  void wherePeopleFromAnywhereReadItOnlyNamesWhatIsTouched() throws Exception {
    gitea.hidden = false;
    push("more", "768", "640");
    gitea.pull("reviewer", "example/infra", "more", "More memory");
    look();
    assertThat(comment(1))
        .contains("1 guest to change", "ct100")
        .doesNotContain("pve-", "MiB", "%");
  }

  @Test
  void thePageOnlyReviewsPullRequestsOfThoseWithWriteAccess() throws Exception {
    push("more", "768", "640");
    gitea.pull("reviewer", "example/infra", "more", "More memory");
    gitea.pull("stranger", "stranger/infra", push("theirs", "896", "640"), "Mine");
    Map<String, String> settings =
        new HashMap<>(
            InProcess.over(simulation, "PIVM_SETUP_STATE_DIR", folder.resolve("state").toString()));
    settings.put("PIVM_GITOPS_URL", gitea.address() + GiteaStandIn.NAME + ".git");
    settings.put("PIVM_GITOPS_TOKEN", "file:" + folder.resolve("token"));
    settings.put("PIVM_GITOPS_FORGE_TOKEN", "file:" + folder.resolve("token"));
    Files.writeString(folder.resolve("variables.json"), "{}");
    var proposals =
        new GitProposals(
            new Workspace(folder, folder, folder, settings, Map.of(), _ -> {}),
            "test",
            TimeSource.system());

    List<Proposals.OpenProposal> open =
        proposals.open().stream().sorted(Comparator.comparing(Proposals.OpenProposal::id)).toList();

    assertThat(proposals.check(open)).containsOnlyKeys("1");
    Proposals.Review own = proposals.review(open.getFirst().revision());
    assertThat(own.patch().lines()).anyMatch(line -> line.startsWith("+") && line.contains("768"));
    assertThat(own.planned()).as("%s", own.failure()).isNotNull();
    assertThat(proposals.review(open.getLast().revision()).failure())
        .hasMessageContaining("outside contributor");
  }
}
