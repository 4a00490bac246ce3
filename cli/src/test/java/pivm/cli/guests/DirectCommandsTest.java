package pivm.cli.guests;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import pivm.cli.InProcess;
import pivm.engine.ExitCode;
import pivm.engine.testing.Seeds;
import pivm.simulator.Simulation;

/** Commands for a single guest never conflict with the next plan. */
@Tag("long")
@Tag("random")
class DirectCommandsTest {
  private static final Pattern CONFIRM = Pattern.compile("--confirm (\\S+)");
  private static final List<String> GUESTS = List.of("100", "101", "102", "103");

  @TempDir Path folder;
  private Simulation simulation;
  private InProcess pivm;

  @BeforeEach
  void start() throws IOException {
    simulation = Simulation.start(Simulation.Options.standard().withGuests(4).withSpeed(200));
    pivm = InProcess.asPerson(folder, simulation);
    done("import");
    for (String vmid : List.of("102", "103")) {
      done("guest", "set", vmid, "ha.state=started", "state=running");
    }
    done("apply", "guests", "--yes");
  }

  @AfterEach
  void end() {
    simulation.close();
  }

  /** Runs the command and confirms its questions. */
  private InProcess.Result done(String... line) {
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
    assertThat(result.exit()).as("%s: %s", List.of(line), result).isEqualTo(ExitCode.DONE);
    return result;
  }

  private void nothingIsLeft(Object after) {
    InProcess.Result plan = pivm.run("plan", "guests", "--detailed-exitcode");
    assertThat(plan.exit()).as("after %s: %s", after, plan).isEqualTo(ExitCode.DONE);
  }

  private boolean isRunning(String vmid) {
    return simulation
        .cluster()
        .with(cluster ->
            Objects.requireNonNull(cluster.findGuest(Integer.parseInt(vmid))).isRunning());
  }

  private static List<String> command(Random random, String vmid, int step) {
    return switch (random.nextInt(7)) {
      case 0 -> List.of("guest", "start", vmid);
      case 1 -> List.of("guest", "stop", vmid);
      case 2 -> List.of("guest", "shutdown", vmid);
      case 3 -> List.of("guest", "reboot", vmid);
      case 4 -> List.of("snapshot", vmid, "s" + step);
      case 5 -> List.of("guest", "set", vmid, "options.description=step " + step);
      default -> List.of("rollback", vmid);
    };
  }

  @Test
  void aDirectCommandIsFollowedByAPlanWithNothingToDo() {
    long seed = Seeds.or(1);
    var random = new Random(seed);
    var lines = new ArrayList<List<String>>();
    nothingIsLeft("the beginning, seed " + seed);
    for (int step = 0; step < 24; step++) {
      String vmid = GUESTS.get(random.nextInt(GUESTS.size()));
      List<String> line = command(random, vmid, step);
      lines.add(line);
      boolean stopped = !isRunning(vmid);
      boolean untouched =
          lines.stream().noneMatch(one -> one.contains("set") && one.contains(vmid));
      if ((stopped && line.contains("reboot")) || (untouched && line.contains("rollback"))) {
        continue;
      }
      done(line.toArray(String[]::new));
      if (line.contains("set")) {
        done("apply", "guests", "--yes");
      }
      if (line.contains("rollback")) {
        done("guest", "release", vmid);
        done("apply", "guests", "--yes");
      }
      nothingIsLeft("seed " + seed + ": " + lines);
    }
    for (String vmid : GUESTS) {
      done("guest", "remove", vmid);
      nothingIsLeft("seed " + seed + ": remove " + vmid);
    }
  }
}
