package pivm.gitops.agent;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import pivm.engine.manifests.Workspace;
import pivm.proxmox.TimeSource;

class AgentLoopTest {
  @TempDir Path folder;

  @Test
  void aHintHasItLookAtOnceFromAnyProcessWhateverWentWrongBefore() throws Exception {
    var settings =
        new Workspace(
            folder,
            folder,
            folder,
            Map.of(
                "PIVM_GITOPS_URL", "/srv/git/proxmox",
                "PIVM_GITOPS_INTERVAL", "10h",
                "PIVM_SETUP_STATE_DIR", folder.resolve("state").toString()),
            Map.of(),
            _ -> {});
    var looks = new Semaphore(0);
    var loop =
        new AgentLoop(
            () -> {
              throw new IllegalStateException("nobody has thought of this");
            },
            RepositorySettings.of(settings),
            TimeSource.system(),
            _ -> {
              throw new IllegalStateException("no space left on device");
            },
            () -> {
              looks.release();
              throw new IllegalArgumentException("nor of that");
            },
            new AgentLimiter());
    var ending = new ShutdownSignal();
    Thread agent =
        Thread.ofVirtual()
            .start(() -> {
              try {
                loop.run(ending);
              } catch (InterruptedException interrupted) {
                Thread.currentThread().interrupt();
              }
            });
    assertThat(looks.tryAcquire(10, TimeUnit.MINUTES)).isTrue();
    // The more come after the first, the longer they wait: anybody may give them.
    long begun = System.nanoTime();
    for (int i = 0; i < 2; i++) {
      WakeUpSignal.of(settings).give();
      assertThat(looks.tryAcquire(10, TimeUnit.MINUTES)).isTrue();
    }
    assertThat(Duration.ofNanos(System.nanoTime() - begun)).isGreaterThan(Duration.ofSeconds(3));
    ending.ask();
    agent.join();
  }
}
