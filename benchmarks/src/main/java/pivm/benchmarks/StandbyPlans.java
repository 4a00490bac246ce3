package pivm.benchmarks;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

/** Measures {@code pivm plan} when at least three other commands have run just before it. */
final class StandbyPlans implements AutoCloseable {
  private final Processes processes;
  private final Path folder;
  private final Map<String, String> environment;
  private final ProcessHandle standby;

  StandbyPlans(Processes processes, Path folder, Map<String, String> connection)
      throws IOException, InterruptedException {
    this.processes = processes;
    this.folder = folder;
    Path runtime = Files.createTempDirectory(folder, "run");
    environment = new HashMap<>(connection);
    environment.putAll(Map.of("PIVM_STANDBY", "on", "XDG_RUNTIME_DIR", runtime.toString()));
    for (int i = 0; i < 3; i++) {
      processes.run(folder, environment, "plan");
    }
    standby =
        ProcessHandle.allProcesses()
            .filter(one -> one.info().commandLine().orElse("").contains("Standby " + runtime))
            .findFirst()
            .orElseThrow(() -> new IOException("three plans in a row started no standby process"));
  }

  /** Runs a plan and measures it, including the CPU time of the standby process. */
  Processes.Run plan() throws IOException, InterruptedException {
    double before = busy();
    Processes.Run run = processes.run(folder, environment, "plan");
    return new Processes.Run(run.seconds(), run.busy() + busy() - before, run.peak(), run.output());
  }

  private double busy() {
    return standby.info().totalCpuDuration().orElse(Duration.ZERO).toMillis() / 1e3;
  }

  @Override
  public void close() {
    standby.destroy();
  }
}
