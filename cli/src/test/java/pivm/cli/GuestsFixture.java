package pivm.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;
import pivm.engine.ExitCode;
import pivm.engine.workspace.GuestManifests;
import pivm.engine.workspace.SafeFile;
import pivm.simulator.Simulation;
import pivm.simulator.state.Guest;

/** A simulated cluster, and a person with a manifest for its guests. */
abstract class GuestsFixture {
  static final Pattern CONFIRM = Pattern.compile("--confirm (\\S+)");

  @TempDir Path folder;
  Simulation simulation;
  InProcess pivm;

  @BeforeEach
  void start() throws IOException {
    simulation = Simulation.start(Simulation.Options.standard().withSpeed(200));
    pivm = InProcess.asPerson(folder, simulation);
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
}
