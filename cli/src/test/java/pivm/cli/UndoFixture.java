package pivm.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;
import pivm.engine.ExitCode;
import pivm.engine.workspace.GuestManifests;
import pivm.engine.workspace.SafeFile;
import pivm.simulator.Simulation;
import pivm.simulator.state.Guest;

/** A simulated cluster with declared guests, for runs that are undone. */
abstract class UndoFixture {
  static final Pattern CONFIRM = Pattern.compile("--confirm (\\S+)");
  static final String BEFORE =
      """
      // Kept by hand.
      [
        {"type": "lxc", "vmid": 100, "template": "local:vztmpl/EXISTING", "memory": 640}, // web
        {"type": "lxc", "vmid": 102, "template": "local:vztmpl/EXISTING", "memory": 640},
      ]
      """;

  static final String DATA = "640, \"options\": {\"mp0\": \"local-lvm:1,mp=/data\"}";

  @TempDir Path folder;
  Simulation simulation;
  InProcess pivm;

  @BeforeEach
  void start() throws IOException {
    simulation = Simulation.start(Simulation.Options.standard().withSpeed(200));
    pivm =
        InProcess.in(folder)
            .with(
                InProcess.over(
                    simulation,
                    "PIVM_ACTOR",
                    "human",
                    "PIVM_SETUP_STATE_DIR",
                    folder.resolve("state").toString()));
    declare(BEFORE);
    done("apply", "--yes");
  }

  @AfterEach
  void end() {
    simulation.close();
  }

  Path manifest() {
    return folder.resolve(GuestManifests.FOLDER).resolve(GuestManifests.FILE);
  }

  void declare(String text) throws IOException {
    SafeFile.write(manifest(), text);
  }

  InProcess.Result done(String... line) {
    return ends(ExitCode.DONE, line);
  }

  /** Runs the command and confirms its questions. */
  InProcess.Result ends(ExitCode exit, String... line) {
    InProcess.Result result = pivm.run(line);
    Matcher asked = CONFIRM.matcher(result.err());
    if (result.exit() == ExitCode.UNCONFIRMED) {
      var again = new ArrayList<>(List.of(line));
      again.add("--yes");
      while (asked.find()) {
        again.addAll(List.of("--confirm", asked.group(1)));
      }
      result = pivm.run(again.toArray(String[]::new));
    }
    assertThat(result.exit()).as("%s: %s", List.of(line), result).isEqualTo(exit);
    return result;
  }

  String value(int vmid, String key) {
    return simulation
        .cluster()
        .with(cluster -> {
          Guest guest = cluster.findGuest(vmid);
          return guest == null ? "gone" : guest.config().get(key, "unset");
        });
  }

  void change(int vmid, Consumer<Guest> change) {
    simulation
        .cluster()
        .change(cluster -> change.accept(Objects.requireNonNull(cluster.findGuest(vmid))));
  }

  void nothingIsLeft() {
    InProcess.Result plan = pivm.run("plan", "--detailed-exitcode");
    assertThat(plan.exit()).as(plan.toString()).isEqualTo(ExitCode.DONE);
  }

  String node(int vmid) {
    return simulation
        .cluster()
        .with(cluster -> Objects.requireNonNull(cluster.findGuest(vmid)).node());
  }

  boolean runs(int vmid) {
    return simulation
        .cluster()
        .with(cluster -> Objects.requireNonNull(cluster.findGuest(vmid)).isRunning());
  }

  /** The state after a run was killed when it had changed guest 100 and started nothing else. */
  void killedBehind100(String manifest) throws IOException {
    Path journal;
    try (Stream<Path> files = Files.walk(folder.resolve("state"))) {
      journal =
          files
              .filter(one -> one.toString().endsWith(".jsonl"))
              .max(Comparator.comparing(one -> one.getFileName().toString()))
              .orElseThrow();
    }
    List<String> lines = Files.readAllLines(journal);
    Files.write(
        journal,
        lines.stream()
            .filter(line ->
                line.contains("\"run-started\"")
                    || !(line.contains("\"step\":\"102/") || line.contains("\"run-ended\"")))
            .toList());
    declare(manifest);
  }
}
