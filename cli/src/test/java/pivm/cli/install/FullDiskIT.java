package pivm.cli.install;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import pivm.cli.fixture.Launched;
import pivm.engine.ExitCode;
import pivm.engine.manifests.GuestManifests;
import pivm.engine.manifests.SafeFile;
import pivm.simulator.Simulation;

/** Processes that can't write to the disk don't start any operation they can't record. */
@Tag("user")
class FullDiskIT {
  private static final List<Integer> DECLARED = List.of(100, 102, 104);

  @TempDir Path folder;
  private Simulation simulation;

  @BeforeEach
  void start() throws IOException {
    simulation = Simulation.start(Simulation.Options.standard().withSpeed(50));
    SafeFile.write(
        folder.resolve(GuestManifests.FOLDER).resolve(GuestManifests.FILE),
        DECLARED.stream()
            .map(
                """
                {"type": "lxc", "vmid": %d, "template": "local:vztmpl/EXISTING", "memory": 640}\
                """
                    ::formatted)
            .collect(Collectors.joining(",\n", "[\n", "\n]\n")));
  }

  @AfterEach
  void end() {
    simulation.close();
  }

  /**
   * Applies the manifests with a limited file size.
   *
   * @param kibibytes 0 for no limit
   */
  private Launched.Ended apply(int kibibytes) throws IOException, InterruptedException {
    String limit = kibibytes == 0 ? "" : "ulimit -f " + kibibytes + "; ";
    return Launched.in(folder)
        .over(simulation)
        .run("bash", "-c", limit + "exec \"$0\" apply --yes", Launched.launcher());
  }

  private long changed() {
    return simulation
        .cluster()
        .with(cluster ->
            cluster.guests().stream()
                .filter(guest -> DECLARED.contains(guest.vmid()))
                .filter(guest -> guest.config().get("memory", "").equals("640"))
                .count());
  }

  @Test
  void aRunStopsBeforeWhatItCannotRecordAndTheNextOneGoesOn() throws Exception {
    Launched.Ended full = apply(2);

    assertThat(full.ends(ExitCode.FAILED).err())
        .contains("the journal cannot be written", "free some space in the state folder");
    assertThat(changed()).isLessThan(DECLARED.size());

    assertThat(apply(0).ends(ExitCode.DONE).said()).contains("Verified");
    assertThat(changed()).isEqualTo(DECLARED.size());
  }
}
