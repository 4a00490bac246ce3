package pivm.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;
import pivm.engine.ExitCode;
import pivm.simulator.Simulation;
import pivm.simulator.api.call.SimRequest;

/** A simulated cluster with the additional shared storage {@code files}. */
abstract class StorageScene {
  @TempDir Path folder;
  Path manifest;
  Simulation simulation;
  InProcess pivm;

  @BeforeEach
  void start() throws IOException {
    simulation = Simulation.start(Simulation.Options.standard().withSpeed(1000));
    call(
        "POST",
        "/storage",
        "storage",
        "files",
        "type",
        "nfs",
        "server",
        "10.0.0.9",
        "export",
        "/files",
        "content",
        "images,rootdir,backup,iso");
    pivm = InProcess.asPerson(folder, simulation);
    manifest = folder.resolve("compute/guest/proxmox_dsc_state.json");
    Files.createDirectories(manifest.resolveSibling(""));
    declare("");
  }

  @AfterEach
  void end() {
    simulation.close();
  }

  void declare(String entries) throws IOException {
    Files.writeString(manifest, "[" + entries.replace('\'', '"') + "]\n");
  }

  /** Calls the API as root, and lets its task end. */
  void call(String method, String path, String... parameters) {
    SimRequest request = SimRequest.of(method, path).root();
    for (int i = 0; i < parameters.length; i += 2) {
      request = request.with(parameters[i], parameters[i + 1]);
    }
    var response = simulation.cluster().handle(request);
    assertThat(response.status()).as(response.reason() + response.bodyText()).isEqualTo(200);
    simulation.cluster().advance(Duration.ofMinutes(10));
  }

  /** Returns the output of a command that is blocked, on one line. */
  String refusal(String... words) {
    InProcess.Result result =
        pivm.confirmed(Stream.concat(Stream.of(words), Stream.of("--yes")).toArray(String[]::new));
    assertThat(result.exit()).as(result.toString()).isEqualTo(ExitCode.BLOCKED);
    return result.toString().replaceAll("\\s+", " ");
  }

  String config(int vmid, String key) {
    return simulation
        .cluster()
        .with(all -> Objects.requireNonNull(all.findGuest(vmid)).config().get(key, ""));
  }

  void set(int vmid, String key, String value) {
    simulation
        .cluster()
        .change(all -> {
          Objects.requireNonNull(all.findGuest(vmid)).config().put(key, value);
          all.changed();
        });
  }

  boolean runs(int vmid) {
    return simulation
        .cluster()
        .with(all -> Objects.requireNonNull(all.findGuest(vmid)).isRunning());
  }
}
