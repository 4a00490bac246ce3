package pivm.cli.plan;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import pivm.cli.InProcess;
import pivm.cli.InProcess.Result;
import pivm.cli.fixture.GitFolder;
import pivm.cli.fixture.Typist;
import pivm.cli.terminal.Terminal;
import pivm.engine.ExitCode;
import pivm.engine.manifests.GuestManifests;
import pivm.engine.manifests.SafeFile;
import pivm.engine.memory.Run;
import pivm.engine.run.history.History;
import pivm.engine.store.FileStores;
import pivm.engine.store.Store;
import pivm.simulator.Simulation;

/** Runs wait for each other, and a person who looks at a plan holds up nobody. */
@Timeout(600)
class QueueTest {

  @TempDir Path folder;
  private Simulation simulation;

  @BeforeEach
  void start() throws IOException {
    simulation = Simulation.start(Simulation.Options.standard().withSpeed(200));
    SafeFile.write(
        folder.resolve(GuestManifests.FOLDER).resolve(GuestManifests.FILE),
        """
        [{"type": "lxc", "vmid": 100, "template": "EXISTING", "hostname": "ct100", "memory": 1024},
         {"type": "lxc", "vmid": 104, "template": "EXISTING", "hostname": "ct104", "memory": 2048}]
        """);
  }

  @AfterEach
  void end() {
    simulation.close();
  }

  private InProcess as(String actor) {
    String state = folder.resolve("state").toString();
    return InProcess.in(folder)
        .with(InProcess.over(simulation, "PIVM_ACTOR", actor, "PIVM_SETUP_STATE_DIR", state));
  }

  private InProcess atTerminal() {
    return as("human").on(new Terminal(true, true, true, 120, false, false, true));
  }

  private String config(int vmid, String key) {
    return simulation
        .cluster()
        .with(c -> Objects.requireNonNull(c.findGuest(vmid)).config().get(key, ""));
  }

  private Store.Held anotherRun() {
    as("human").run("plan");
    return FileStores.all(folder.resolve("state")).getFirst().lock("update hosts by anna");
  }

  /** Starts a command, and returns once it waits. */
  private CompletableFuture<Result> waiting(String actor, String... line) {
    var screen = new Typist();
    var waits = new CompletableFuture<Boolean>();
    screen.whenShown("waits: for another run", 1, () -> waits.complete(true));
    CompletableFuture<Result> result =
        CompletableFuture.supplyAsync(
            () -> (actor.equals("terminal") ? atTerminal() : as(actor)).run(screen, line),
            Thread::startVirtualThread);
    CompletableFuture.anyOf(waits, result).join();
    return result;
  }

  @Test
  void runsWaitInOrderAndSayForWhat() {
    CompletableFuture<Result> timer;
    CompletableFuture<Result> person;
    try (Store.Held _ = anotherRun()) {
      timer = waiting("timer:pivm-guests", "apply", "100", "--yes");
      person = waiting("human", "apply", "104", "--yes");
      assertThat(config(100, "memory")).isEqualTo("512");
    }
    assertThat(timer.join().exit()).isEqualTo(ExitCode.DONE);
    assertThat(timer.join().err()).contains("update hosts by anna");
    assertThat(person.join().exit()).isEqualTo(ExitCode.DONE);
    assertThat(person.join().err()).contains("and 1 waiting run");
    List<Run> runs = new History(FileStores.all(folder.resolve("state")).getFirst()).runs();
    assertThat(runs.getLast().started()).extracting("actor").isEqualTo("timer:pivm-guests");
    assertThat(config(104, "memory")).isEqualTo("2048");
  }

  @Test
  void noWaitGivesUpAndChangesNothing() {
    try (Store.Held _ = anotherRun()) {
      Result refused = as("human").run("apply", "--yes", "--no-wait");
      assertThat(refused.exit()).isEqualTo(ExitCode.FAILED);
      assertThat(refused.err()).contains("update hosts by anna");
    }
    assertThat(config(100, "memory")).isEqualTo("512");
  }

  @Test
  void aTimerRunsWhileAPersonLooksAtAPlanWhoseAnswerStillCounts() {
    var person =
        new Typist(
            new Typist.Line(
                "[y/N]",
                () -> {
                  Result timer = as("timer:pivm-guests").run("apply", "104", "--yes", "--no-wait");
                  return timer.exit() == ExitCode.DONE ? "yes" : "no";
                }));
    Result applied = atTerminal().run(person, "apply", "100");
    assertThat(applied.exit()).as(applied.toString()).isEqualTo(ExitCode.DONE);
    assertThat(List.of(config(100, "memory"), config(104, "memory")))
        .containsExactly("1024", "2048");
  }

  @Test
  void aPersonIsAskedAgainIfAnotherRunHasChangedThePlan() {
    var person =
        new Typist(
            new Typist.Line(
                "[y/N]",
                () -> {
                  as("timer:pivm-guests").run("apply", "104", "--yes");
                  return "yes";
                }),
            new Typist.Line("the plan has changed", "no"));
    assertThat(atTerminal().run(person, "apply", "guests").exit()).isEqualTo(ExitCode.UNCONFIRMED);
    assertThat(config(100, "memory")).isEqualTo("512");
  }

  @Test
  void aRunThatHasWaitedAppliesTheManifestsAsTheyAreThen() {
    CompletableFuture<Result> timer;
    try (Store.Held _ = anotherRun()) {
      timer = waiting("timer:pivm-guests", "apply", "ct100", "--yes");
      as("human").run("guest", "set", "100", "memory=1536");
    }
    assertThat(timer.join().exit()).isEqualTo(ExitCode.DONE);
    assertThat(config(100, "memory")).isEqualTo("1536");
  }

  @ParameterizedTest
  @CsvSource({"corrected, 640", "suspended, 512"})
  void aWaitingGitAgentLooksAgainWhenItsTurnComes(String meanwhile, String memory)
      throws Exception {
    String file = GuestManifests.FOLDER + "/" + GuestManifests.FILE;
    String entry =
        "[{\"type\": \"lxc\", \"vmid\": 100, \"template\": \"EXISTING\", \"memory\": %d}]";
    GitFolder git = GitFolder.in(folder.resolve("git"));
    git.write(file, entry.formatted(512));
    git.commit("Begin");
    as("human").run("gitops", "enable", git.folder().toString(), "--yes");
    as("human").run("gitops", "run", "--once");
    git.write(file, entry.formatted(768));
    git.commit("Too much memory");

    CompletableFuture<Result> agent;
    try (Store.Held _ = anotherRun()) {
      agent = waiting("human", "gitops", "run", "--once");
      if (meanwhile.equals("suspended")) {
        as("human").run("gitops", "suspend", "--for", "2h");
      } else {
        git.write(file, entry.formatted(640));
        git.commit("Enough memory");
      }
    }

    Result ended = agent.get();
    assertThat(config(100, "memory")).as(ended.toString()).isEqualTo(memory);
  }

  @Test
  void aCommandAtATerminalKeepsItsPlaceIfItAsksNothing() {
    CompletableFuture<Result> person;
    CompletableFuture<Result> timer;
    try (Store.Held _ = anotherRun()) {
      person = waiting("terminal", "snapshot", "100", "before", "--yes");
      timer = waiting("timer:pivm-guests", "apply", "100", "--yes");
    }

    assertThat(List.of(person.join().exit(), timer.join().exit())).containsOnly(ExitCode.DONE);
    List<Run> runs = new History(FileStores.all(folder.resolve("state")).getFirst()).runs();
    assertThat(runs.getFirst().started()).extracting("actor").isEqualTo("timer:pivm-guests");
  }
}
