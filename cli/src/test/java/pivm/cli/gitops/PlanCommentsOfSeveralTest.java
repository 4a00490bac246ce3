package pivm.cli.gitops;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import pivm.cli.InProcess;
import pivm.cli.fixture.GitFolder;
import pivm.cli.fixture.GiteaStandIn;
import pivm.engine.ExitCode;
import pivm.simulator.Simulation;

/** A single comment shows the effect of a merge on each affected cluster. */
class PlanCommentsOfSeveralTest {
  @TempDir Path folder;
  private final Map<String, Simulation> clusters = new TreeMap<>();
  private GitFolder git;
  private GiteaStandIn gitea;

  @BeforeEach
  void start() throws IOException, InterruptedException {
    git = GitFolder.in(folder.resolve("work"));
    for (String name : List.of("berlin", "bremen", "hamburg")) {
      clusters.put(
          name,
          Simulation.start(
              Simulation.Options.standard().withSpeed(100).withSeed(clusters.size() + 1)));
      declare(name, 640);
    }
    git.commit("First");
    gitea = new GiteaStandIn(folder.resolve("gitea"), git);
    gitea.hidden = true;
    git.run("remote", "add", "origin", gitea.git().folder().toString());
    String token = "file:" + Files.writeString(folder.resolve("token"), "deploy-bot\n");
    for (var one : clusters.entrySet()) {
      Path own = Files.writeString(folder.resolve(one.getKey()), one.getValue().token());
      String url = gitea.address() + GiteaStandIn.NAME + ".git";
      run(
          "gitops",
          "enable",
          url,
          "--name",
          one.getKey(),
          "--git-token",
          token,
          "--yes",
          "--endpoint",
          one.getValue().endpoint(),
          "--token",
          "file:" + own,
          "--fingerprint",
          one.getValue().fingerprint());
    }
    run("gitops", "connect", "--forge-token", token, "--cluster", "berlin");
    run("gitops", "run", "--once");
  }

  @AfterEach
  void end() {
    gitea.close();
    clusters.values().forEach(Simulation::close);
  }

  private void declare(String cluster, int memory) throws IOException {
    git.write(
        "clusters/" + cluster + "/compute/guest/proxmox_dsc_state.json",
        "[{\"type\": \"lxc\", \"vmid\": 100, \"template\": \"EXISTING\", \"memory\": %d}]\n"
            .formatted(memory));
  }

  private void run(String... words) {
    InProcess.Result result =
        InProcess.in(folder)
            .with(
                Map.of(
                    "PIVM_SETUP_STATE_DIR", folder.resolve("state").toString(),
                    "PATH", System.getenv("PATH")))
            .run(words);
    assertThat(result.exit()).as(result.toString()).isIn(ExitCode.DONE, ExitCode.UNREACHABLE);
  }

  private String comment() {
    assertThat(gitea.comments).hasSize(1);
    return gitea.comments.values().iterator().next().text("body", "");
  }

  @Test
  void eachClusterThatIsTouchedHasItsPart() throws Exception {
    git.run("checkout", "-q", "-B", "more");
    declare("berlin", 768);
    declare("hamburg", 896);
    git.commit("More memory");
    git.run("push", "-q", "origin", "more");
    gitea.pull("reviewer", "example/infra", "more", "More memory");
    Objects.requireNonNull(clusters.get("hamburg")).close();
    run("gitops", "run", "--once");
    assertThat(comment())
        .contains("### berlin", "memory 640 → 768 MiB", "### hamburg", "can't be reached right now")
        .doesNotContain("bremen");
    // An incomplete result must not mark the pull request as ready.
    assertThat(gitea.statuses).isEmpty();
  }

  @Test
  void aRequestIsMarkedOnceAllAreKnown() throws Exception {
    git.run("checkout", "-q", "-B", "more");
    declare("bremen", 768);
    git.commit("More memory");
    git.run("push", "-q", "origin", "more");
    gitea.pull("reviewer", "example/infra", "more", "More memory");
    run("gitops", "run", "--once");
    assertThat(comment()).contains("### bremen").doesNotContain("berlin", "hamburg");
    assertThat(gitea.statuses)
        .singleElement()
        .satisfies(
            status -> assertThat(status.text("description")).contains("bremen: 1 guest to change"));
  }
}
