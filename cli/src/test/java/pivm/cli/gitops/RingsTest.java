package pivm.cli.gitops;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import pivm.cli.InProcess;
import pivm.cli.fixture.GitFolder;
import pivm.engine.ExitCode;
import pivm.simulator.Simulation;

/** Rolls a change out to clusters in stages. */
@Tag("long")
class RingsTest {
  @TempDir Path folder;
  private Simulation staging;
  private Simulation live;
  private GitFolder git;

  @BeforeEach
  void start() throws IOException, InterruptedException {
    staging = Simulation.start(Simulation.Options.standard().withSeed(1).withSpeed(100));
    live = Simulation.start(Simulation.Options.standard().withSeed(2).withSpeed(100));
    git = GitFolder.in(folder.resolve("work"));
    agent(staging, "1");
    agent(live, "1");
    commit("one");
  }

  @AfterEach
  void end() {
    staging.close();
    live.close();
  }

  private static void agent(Simulation simulation, String on) {
    simulation
        .cluster()
        .change(
            cluster -> Objects.requireNonNull(cluster.findGuest(101)).config().put("agent", on));
  }

  /** Declares the same change for both clusters. */
  private String commit(String tag) throws IOException, InterruptedException {
    for (String name : List.of("staging", "live")) {
      git.write(
          "clusters/" + name + "/compute/guest/proxmox_dsc_state.json",
          ("[{\"type\": \"vm\", \"vmid\": 101, \"template\": \"local:iso/EXISTING\",  \"options\":"
                  + " {\"tags\": \"%s\"}, \"health\": {\"agent\": true, \"within\": \"1s\"}}]\n")
              .formatted(tag));
    }
    git.commit("Tag " + tag);
    return git.head().substring(0, 7);
  }

  private InProcess.Result run(ExitCode exit, String... words) {
    InProcess.Result result =
        InProcess.in(folder)
            .with(
                Map.of(
                    "PIVM_SETUP_STATE_DIR", folder.resolve("state").toString(),
                    "PATH", System.getenv("PATH")))
            .run(words);
    assertThat(result.exit()).as(result.toString()).isEqualTo(exit);
    return result;
  }

  private void enable(String name, Simulation cluster, String... more) throws IOException {
    Path token = Files.writeString(folder.resolve("token-" + name), cluster.token());
    List<String> words =
        new ArrayList<>(
            List.of("gitops", "enable", git.folder().toString(), "--name", name, "--yes"));
    words.addAll(List.of("--endpoint", cluster.endpoint(), "--token", "file:" + token));
    words.addAll(List.of("--fingerprint", cluster.fingerprint()));
    words.addAll(List.of(more));
    run(ExitCode.DONE, words.toArray(String[]::new));
  }

  private InProcess.Result look(ExitCode exit, String cluster) {
    return run(exit, "gitops", "run", "--once", "--cluster", cluster);
  }

  private static String tags(Simulation simulation) {
    return simulation
        .cluster()
        .with(
            cluster -> Objects.requireNonNull(cluster.findGuest(101)).config().get("tags", "none"));
  }

  @Test
  void theNextClusterGetsAChangeOnceItHasRestedOnTheFirst() throws Exception {
    enable("staging", staging);
    enable("live", live, "--after", "staging", "--rest", "1h");
    assertThat(look(ExitCode.PARTLY_DONE, "live").out()).contains("waits for staging");
    look(ExitCode.DONE, "staging");
    assertThat(look(ExitCode.PARTLY_DONE, "live").out())
        .contains("waits for staging, where its waiting period lasts until")
        .contains("pivm gitops resume " + git.head().substring(0, 7) + " --cluster live");
    assertThat(tags(staging)).isEqualTo("one");
    assertThat(tags(live)).isEqualTo("none");

    // A user continues the rollout immediately.
    run(ExitCode.DONE, "gitops", "resume", git.head().substring(0, 7), "--cluster", "live");
    look(ExitCode.DONE, "live");
    assertThat(tags(live)).isEqualTo("one");
  }

  @Test
  void goingOnFromWhatIsAppliedAlreadyHoldsNothingUp() throws Exception {
    enable("staging", staging);
    enable("live", live, "--after", "staging", "--rest", "0s");
    look(ExitCode.DONE, "staging");
    look(ExitCode.DONE, "live");
    run(ExitCode.DONE, "gitops", "resume", git.head().substring(0, 7), "--cluster", "live");
    commit("two");
    look(ExitCode.DONE, "staging");
    look(ExitCode.DONE, "live");
    assertThat(tags(live)).isEqualTo("two");
  }

  @Test
  void whatNoLongerWorksThereGoesNoFurther() throws Exception {
    enable("staging", staging);
    enable("live", live, "--after", "staging", "--rest", "0s");
    look(ExitCode.DONE, "staging");
    agent(staging, "0");
    assertThat(look(ExitCode.PARTLY_DONE, "live").out())
        .contains("waits for staging, where guest 101 doesn't work: No QEMU guest agent");
    assertThat(tags(live)).isEqualTo("none");
    agent(staging, "1");
    look(ExitCode.DONE, "live");
    assertThat(tags(live)).isEqualTo("one");

    // The latest commit waits, and an earlier one that passed the first stage is applied.
    staging.close();
    commit("two");
    assertThat(look(ExitCode.PARTLY_DONE, "live").out()).contains("waits for staging");
    assertThat(tags(live)).isEqualTo("one");
  }

  @Test
  void whatIsOffThereGoesNoFurther() throws Exception {
    enable("staging", staging);
    enable("live", live, "--after", "staging", "--rest", "0s");
    look(ExitCode.DONE, "staging");
    staging.cluster().change(cluster -> Objects.requireNonNull(cluster.findGuest(101)).stopped());
    assertThat(look(ExitCode.PARTLY_DONE, "live").out())
        .contains("waits for staging, where guest 101 doesn't work: it is stopped");
    assertThat(tags(live)).isEqualTo("none");
  }

  @Test
  void clustersThatWaitForEachOtherAreRefused() throws Exception {
    enable("staging", staging);
    enable("live", live, "--after", "staging");
    assertThat(after(ExitCode.WRONG_USAGE, "staging", "live").err())
        .contains("gitops.after forms a loop");
    assertThat(after(ExitCode.WRONG_USAGE, "staging", "lab").err())
        .contains("lab isn't one of this machine's clusters");
    look(ExitCode.DONE, "staging");
  }

  private InProcess.Result after(ExitCode exit, String cluster, String before) {
    String place = git.folder().toString();
    return run(exit, "gitops", "enable", place, "--cluster", cluster, "--after", before, "--yes");
  }

  @Test
  void whoWaitedForAClusterThatIsGoneIsToldHowToGoOn() throws Exception {
    enable("staging", staging);
    enable("live", live, "--after", "staging");
    run(ExitCode.DONE, "gitops", "disable", "--cluster", "staging", "--yes");
    assertThat(look(ExitCode.FAILED, "live").out())
        .contains("staging isn't one of this machine's clusters", "--after none --cluster live");
    after(ExitCode.DONE, "live", "none");
    look(ExitCode.DONE, "live");
    assertThat(tags(live)).isEqualTo("one");
  }
}
