package pivm.cli.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import pivm.cli.InProcess;
import pivm.cli.fixture.GuestsFixture;
import pivm.engine.ExitCode;

/** A simulated cluster with declared guests, for runs that are undone. */
abstract class UndoFixture extends GuestsFixture {
  static final String BEFORE =
      """
      // Kept by hand.
      [
        {"type": "lxc", "vmid": 100, "template": "local:vztmpl/EXISTING", "memory": 640}, // web
        {"type": "lxc", "vmid": 102, "template": "local:vztmpl/EXISTING", "memory": 640},
      ]
      """;

  static final String DATA = "640, \"options\": {\"mp0\": \"local-lvm:1,mp=/data\"}";

  @BeforeEach
  void createGuests() throws IOException {
    declare(BEFORE);
    done("apply", "--yes");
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
              // The names of one second's runs are in no order.
              .max(Comparator.comparingLong(one -> one.toFile().lastModified()))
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
