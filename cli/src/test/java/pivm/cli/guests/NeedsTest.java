package pivm.cli.guests;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import pivm.cli.InProcess;
import pivm.engine.ExitCode;
import pivm.engine.kinds.ResourceKinds;
import pivm.simulator.Simulation;

/** The order of starts and shutdowns of guests that need each other. */
class NeedsTest {
  private static final String MANIFEST =
      """
      [
        {"type": "lxc", "vmid": 100, "template": "EXISTING", "needs": [101]%1$s},
        {"type": "vm", "vmid": 101, "template": "EXISTING", "needs": [104]%1$s},
        {"type": "lxc", "vmid": 104, "template": "EXISTING"%1$s}
      ]
      """;

  @TempDir Path folder;
  private Simulation simulation;
  private InProcess pivm;

  @BeforeEach
  void start() throws IOException {
    simulation = Simulation.start(Simulation.Options.standard().withSpeed(200));
    String state = folder.resolve("state").toString();
    pivm = InProcess.in(folder).with(InProcess.over(simulation, "PIVM_SETUP_STATE_DIR", state));
    Files.createDirectories(folder.resolve("compute/guest"));
    declare("");
  }

  @AfterEach
  void end() {
    simulation.close();
  }

  private void declare(String more) throws IOException {
    Files.writeString(folder.resolve(ResourceKinds.GUESTS.path()), MANIFEST.formatted(more));
  }

  /** Runs a command, and returns the starts and shutdowns that it causes, in their order. */
  private List<String> switched(String... words) {
    List<String> before = tasks();
    InProcess.Result result = pivm.confirmed(words);
    assertThat(result.exit()).as(result.toString()).isEqualTo(ExitCode.DONE);
    List<String> after = tasks();
    return after.subList(before.size(), after.size());
  }

  private List<String> tasks() {
    var tasks = new ArrayList<String>();
    simulation
        .cluster()
        .change(state ->
            state.tasks().all().stream()
                .filter(task -> task.type().matches(".*(start|shutdown|reboot)"))
                .forEach(task -> tasks.add(task.type().substring(2) + " " + task.id())));
    return tasks;
  }

  @Test
  void anApplyShutsDownWhatNeedsOthersFirstAndStartsItLast() throws IOException {
    declare(", \"state\": \"stopped\"");
    assertThat(switched("apply", "--yes"))
        .containsExactly("shutdown 100", "shutdown 101", "shutdown 104");
    declare(", \"state\": \"running\"");
    assertThat(switched("apply", "--yes")).containsExactly("start 104", "start 101", "start 100");
  }

  @Test
  void commandsKeepTheOrderThroughAGuestThatTheyDoNotName() {
    assertThat(switched("guest", "reboot", "100", "104", "--yes"))
        .containsExactly("shutdown 104", "start 104", "shutdown 100", "start 100");
    assertThat(switched("guest", "shutdown", "100", "104", "--yes"))
        .containsExactly("shutdown 100", "shutdown 104");
    assertThat(switched("guest", "start", "100", "104", "--yes"))
        .containsExactly("start 104", "start 100");
  }

  @Test
  void anEditThatBreaksTheNeedsIsRefused() {
    InProcess.Result circle = pivm.run("guest", "set", "104", "needs=100");
    assertThat(circle.err()).contains("cycle: lxc 100 → vm 101 → lxc 104 → lxc 100");
    InProcess.Result removed = pivm.run("guest", "remove", "104");
    assertThat(removed.err()).contains("the needs field refers to 104, which is not declared");
    assertThat(folder.resolve(ResourceKinds.GUESTS.path())).hasContent(MANIFEST.formatted(""));
  }
}
