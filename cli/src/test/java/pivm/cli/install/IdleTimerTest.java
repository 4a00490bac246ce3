package pivm.cli.install;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import pivm.cli.InProcess;
import pivm.cli.fixture.CollectionsFixture;
import pivm.engine.ExitCode;
import pivm.simulator.command.ClusterFiles;

/** A timer on a node only connects if the files can't answer. */
class IdleTimerTest extends CollectionsFixture {
  private final AtomicInteger calls = new AtomicInteger();
  private ClusterFiles files;

  @BeforeEach
  void runOnce() throws IOException {
    files = simulation.cluster().writeClusterFilesystem(folder.resolve("pve"));
    guests(existing(101, "'memory': 512"));
    // The first run creates a pool, which changes the file with the permissions.
    timer(simulation.token());
    assertThat(timer(simulation.token())).isEqualTo(ExitCode.DONE);
    simulation
        .cluster()
        .intercept((request, answer) -> {
          calls.incrementAndGet();
          var response = answer.apply(request);
          simulation.cluster().refresh(files);
          return response;
        });
  }

  private ExitCode timer(String token) {
    var environment = new HashMap<>(here().environment());
    environment.putAll(Map.of("PIVM_ACTOR", "timer:pivm-guests", "PIVM_TOKEN", token));

    simulation.cluster().refresh(files);
    return InProcess.in(folder)
        .with(environment)
        .run("apply", "guests", "--yes", "--pmxcfs", files.root().toString())
        .exit();
  }

  @Test
  void itConnectsOnceThereIsSomethingToChange() throws IOException {
    assertThat(timer(simulation.token())).isEqualTo(ExitCode.DONE);
    assertThat(calls).hasValue(0);

    guests(existing(101, "'memory': 768"));
    assertThat(timer(simulation.token())).isEqualTo(ExitCode.DONE);
    assertThat(here().run("plan", "--detailed-exitcode").exit()).isEqualTo(ExitCode.DONE);
  }

  @Test
  void itNoticesARevokedTokenAtOnce() {
    simulation
        .cluster()
        .change(
            cluster -> cluster.access().users().values().forEach(user -> user.tokens().clear()));
    assertThat(timer(simulation.token())).isNotEqualTo(ExitCode.DONE);
  }

  @Test
  void itNoticesAWrongSecretAtOnce() {
    assertThat(timer(simulation.token() + "0")).isNotEqualTo(ExitCode.DONE);
  }

  @Test
  void itAsksAgainAfterAnHour() throws IOException {
    Files.setLastModifiedTime(
        folder.resolve("state/cache/permissions"),
        FileTime.from(Instant.now().minus(Duration.ofMinutes(61))));
    assertThat(timer(simulation.token())).isEqualTo(ExitCode.DONE);
    assertThat(calls).hasPositiveValue();
  }
}
