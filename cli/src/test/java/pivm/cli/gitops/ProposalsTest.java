package pivm.cli.gitops;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import pivm.cli.InProcess;
import pivm.cli.fixture.GitScene;
import pivm.cli.fixture.GiteaStandIn;
import pivm.cli.fixture.Numbers;
import pivm.engine.ExitCode;
import pivm.proxmox.json.Json;
import pivm.proxmox.json.JsonText;

/** PIVM creates proposals, and users merge them. */
@Tag("long")
class ProposalsTest extends GitScene {
  private static final String MANIFEST = "compute/guest/proxmox_dsc_state.json";
  private static final String TWO =
      """
      [
        // the first one
        {"type": "lxc", "vmid": 100, "hostname": "ct100", "template": "EXISTING", "memory": 640},
        {"type": "lxc", "vmid": 102, "template": "EXISTING", "memory": 640}
      ]
      """;

  @BeforeEach
  void start() throws IOException, InterruptedException {
    git.write(MANIFEST, TWO);
    git.commit("First");
  }

  private void follow(String address) {
    run(ExitCode.DONE, "gitops", "enable", address, "--yes");
    run(ExitCode.DONE, "gitops", "run", "--once");
  }

  private String token(String login) throws IOException {
    return "file:" + Files.writeString(folder.resolve(login), login + "\n");
  }

  @Test
  void aProposalIsABranchThatKeepsTheManifestsTextAndCountsOnceItIsMerged() throws Exception {
    follow(git.folder().toString());
    String before = git.head();
    InProcess.Result proposed = run(ExitCode.DONE, "gitops", "propose", "ct100", "memory=768");
    assertThat(proposed.out())
        .contains("\"memory\": 768", "1 guest to change", "Proposed as branch");
    String branch = proposed.out().replaceFirst("(?s).*Proposed as branch (\\S+)\\..*", "$1");
    assertThat(branch).startsWith("pivm/ct100-memory-768-");
    assertThat(proposed.err()).contains("git -C " + git.folder() + " merge " + branch);
    assertThat(git.head()).isEqualTo(before);
    assertThat(git.run("show", branch + ":" + MANIFEST)).isEqualTo(TWO.replaceFirst("640", "768"));
    assertThat(git.run("log", "-1", "--format=%an%n%B", branch))
        .startsWith("PIVM\nct100: memory=768\n\nRequested-by: ");
    assertThat(run(ExitCode.DONE, "gitops", "run", "--once").out())
        .doesNotContainPattern(Numbers.alone(768));

    git.run("merge", "-q", branch);
    assertThat(run(ExitCode.DONE, "gitops", "run", "--once").out())
        .contains("ct100: memory=768", "memory 640 → 768 MiB");
  }

  @Test
  void whatWouldBeAnErrorOrSaysNothingNewIsNotProposed() throws Exception {
    follow(git.folder().toString());
    assertThat(run(ExitCode.BAD_MANIFEST, "gitops", "propose", "100", "memory=lots").err())
        .contains("memory");
    assertThat(run(ExitCode.FAILED, "gitops", "propose", "100", "memory=640").err())
        .contains("already declares this");
    assertThat(run(ExitCode.BAD_MANIFEST, "gitops", "propose", "401", "memory=640").err())
        .contains("401");
    assertThat(git.run("branch", "--list", "pivm/*")).isEmpty();
  }

  @Test
  void anAssistantMayProposeAndIsNamed() throws Exception {
    follow(git.folder().toString());
    var environment = new HashMap<>(pivm().environment());
    environment.put("PIVM_ACTOR", "assistant:helper");
    InProcess.Result proposed =
        pivm()
            .with(Map.copyOf(environment))
            .run("gitops", "propose", "100", "memory=768", "--json");
    assertThat(proposed.exit()).as(proposed.toString()).isEqualTo(ExitCode.DONE);
    Json.Obj form = JsonText.read(proposed.out()).asObject();
    assertThat(git.run("log", "-1", "--format=%B", form.text("branch", "")))
        .contains("Requested-by: assistant:helper");
    assertThat(form.get("plan").asObject().members()).isNotEmpty();
  }

  @Test
  void anAssistantProposesNothingBeyondItsLimits() {
    follow(git.folder().toString());
    run(ExitCode.DONE, "assistant", "allow", "operate", "--pool", "lab");
    var environment = new HashMap<>(pivm().environment());
    environment.put("PIVM_ACTOR", "assistant:helper");
    InProcess.Result proposed =
        pivm().with(Map.copyOf(environment)).run("gitops", "propose", "100", "memory=768");
    assertThat(proposed.exit()).as(proposed.toString()).isEqualTo(ExitCode.NOT_PERMITTED);
    assertThat(proposed.err()).contains("This affects guest 100");
  }

  private void byHand(int vmid, String memory) {
    simulation
        .cluster()
        .with(cluster -> {
          cluster.guests().stream()
              .filter(guest -> guest.vmid() == vmid)
              .forEach(guest -> guest.config().put("memory", memory));
          return 0;
        });
  }

  private String merged(InProcess.Result proposed) throws Exception {
    git.run("merge", "-q", proposed.out().replaceFirst("(?s).*as branch (\\S+)\\..*", "$1"));
    return git.run("show", "main:" + MANIFEST);
  }

  @Test
  void driftIsAnsweredByWhatRunsOrByComparingItNoLonger() throws Exception {
    follow(git.folder().toString());
    byHand(100, "900");
    byHand(102, "901");
    assertThat(run(ExitCode.DONE, "drift"))
        .satisfies(drift -> {
          assertThat(drift.out()).contains("900 MiB", "901 MiB");
          assertThat(drift.err())
              .contains(
                  "pivm gitops reset 100",
                  "pivm gitops update 100",
                  "pivm gitops ignore 100 memory");
        });
    assertThat(merged(run(ExitCode.DONE, "gitops", "update", "100")))
        .isEqualTo(TWO.replaceFirst("640", "900"));
    assertThat(run(ExitCode.BLOCKED, "gitops", "update", "100").err())
        .contains("doesn't match the newest commit");
    run(ExitCode.DONE, "gitops", "run", "--once");
    assertThat(merged(run(ExitCode.DONE, "gitops", "ignore", "102", "memory")))
        .contains("\"memory\": 640, \"ignore\": [\"memory\"]");
    run(ExitCode.DONE, "gitops", "run", "--once");
    assertThat(run(ExitCode.DONE, "drift").out()).doesNotContain("MiB");
  }

  @Test
  void aGuestThatNobodyDeclaresIsProposedAsItRuns() throws Exception {
    follow(git.folder().toString());
    InProcess.Result proposed = run(ExitCode.DONE, "gitops", "update", "101");
    assertThat(merged(proposed)).contains("// the first one", "\"vmid\": 101");
    assertThat(run(ExitCode.DONE, "gitops", "run", "--once").out()).contains("101 as it runs");
  }

  @Test
  void onGiteaItIsAPullRequest() throws Exception {
    try (var gitea = new GiteaStandIn(folder.resolve("gitea"), git)) {
      follow(gitea.address() + GiteaStandIn.NAME + ".git");
      assertThat(run(ExitCode.NOT_PERMITTED, "gitops", "propose", "100", "memory=768").err())
          .contains("read-only", "pivm gitops connect");
      run(ExitCode.DONE, "gitops", "connect", "--forge-token", token("deploy-bot"));
      InProcess.Result proposed =
          run(ExitCode.DONE, "gitops", "propose", "100", "memory=768", "-m", "More for ct100");
      assertThat(proposed.out())
          .contains("Proposed: " + gitea.address() + "/example/infra/pulls/1");
      assertThat(gitea.pulls.getFirst().text("title")).isEqualTo("More for ct100");
      gitea.close(1, true);
      assertThat(run(ExitCode.DONE, "gitops", "run", "--once").out()).contains("More for ct100");
    }
  }

  @Test
  void aTokenThatCouldChangeTheClusterAloneIsRefused() throws Exception {
    try (var gitea = new GiteaStandIn(folder.resolve("gitea"), git)) {
      follow(gitea.address() + GiteaStandIn.NAME + ".git");
      assertThat(refused("maintainer")).contains("is an administrator of the repository");
      assertThat(refused("stranger")).contains("can't write");
      assertThat(refused("nobody")).contains("invalid username, password or token");
      gitea.approvals = 0;
      assertThat(refused("deploy-bot")).contains("without approval");
      gitea.approvals = 1;
      run(ExitCode.DONE, "gitops", "connect", "--forge-token", token("deploy-bot"));
      gitea.guarded = false;
      assertThat(run(ExitCode.NOT_PERMITTED, "gitops", "propose", "100", "memory=768").err())
          .contains("deploy-bot can push to main", "branch main must be protected");
      assertThat(gitea.pulls).isEmpty();
      assertThat(gitea.git().run("for-each-ref", "refs/heads/pivm")).isEmpty();
    }
  }

  private String refused(String login) throws IOException {
    return run(ExitCode.NOT_PERMITTED, "gitops", "connect", "--forge-token", token(login)).err();
  }
}
