package pivm.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import pivm.engine.ExitCode;
import pivm.proxmox.json.Json;
import pivm.proxmox.json.JsonText;
import pivm.simulator.Simulation;

/**
 * Runs the built launcher and the repository's scripts as separate processes without a terminal.
 *
 * @param directory the working directory
 * @param kept folder for their output
 * @param environment additional variables; those for PIVM are not inherited from this process
 */
record Launched(Path directory, Path kept, Map<String, String> environment) {
  static final Path ROOT = Path.of("..").toAbsolutePath().normalize();

  static Launched in(Path folder) {
    return new Launched(folder, folder, Map.of());
  }

  static String launcher() {
    return script("pivm");
  }

  /** The path of a script in the repository, such as {@code compute/guest/proxmox_dsc.sh}. */
  static String script(String name) {
    return ROOT.resolve(name).toString();
  }

  Launched at(Path other) {
    return new Launched(other, kept, environment);
  }

  Launched with(String name, String value) {
    return with(Map.of(name, value));
  }

  Launched with(Map<String, String> more) {
    var all = new HashMap<>(environment);
    all.putAll(more);
    return new Launched(directory, kept, Map.copyOf(all));
  }

  /** Connects to a simulated cluster over HTTPS. */
  Launched over(Simulation simulation) {
    return with(
        InProcess.over(simulation, "PIVM_SETUP_STATE_DIR", kept.resolve("state").toString()));
  }

  /** Runs as root on the first node of a simulated cluster. */
  Launched onNode(Simulation simulation) throws IOException {
    return with(
        Map.of(
            "PATH",
            simulation.nodeCommands(kept.resolve("bin")) + ":" + System.getenv("PATH"),
            "PIVM_PROXMOX_VIA",
            "cli",
            "PIVM_PROXMOX_PMXCFS",
            simulation.clusterFilesystem(kept.resolve("pve")).toString(),
            "PIVM_SETUP_STATE_DIR",
            kept.resolve("state").toString()));
  }

  /** A running process and its output files. */
  record Begun(Process process, Path out, Path err) {
    /** The output so far. */
    String said() throws IOException {
      return Files.readString(out) + Files.readString(err);
    }

    Ended ended() throws IOException, InterruptedException {
      assertThat(process.waitFor(5, TimeUnit.MINUTES)).as("it ends").isTrue();
      return new Ended(process.exitValue(), Files.readString(out), Files.readString(err));
    }
  }

  /** The result of a process. */
  record Ended(int code, String out, String err) {

    Ended ends(ExitCode exit) {
      assertThat(code).as(toString()).isEqualTo(exit.code());
      assertThat(err).doesNotContain("\tat ", "bug in PIVM");
      return this;
    }

    /** Standard output as JSON, one value per line. */
    List<Json> json() {
      assertThat(out).as(toString()).isNotEmpty();
      return out.lines().map(JsonText::read).toList();
    }

    String said() {
      return out + err;
    }

    @Override
    public String toString() {
      return code + "\n" + out + "\n" + err;
    }
  }

  /**
   * Starts a process that reacts to Ctrl-C, even if the tests run in the background of a script.
   */
  Begun begin(String... command) throws IOException {
    List<String> minding = new ArrayList<>(List.of("env", "--default-signal=INT"));
    minding.addAll(List.of(command));
    Path out = Files.createTempFile(kept, "out", "");
    Path err = Files.createTempFile(kept, "err", "");
    var builder =
        new ProcessBuilder(minding)
            .directory(directory.toFile())
            .redirectInput(Path.of("/dev/null").toFile())
            .redirectOutput(out.toFile())
            .redirectError(err.toFile());
    builder.environment().keySet().removeIf(name -> name.startsWith("PIVM_"));
    // It would outlive the test.
    builder.environment().put("PIVM_STANDBY", "off");
    builder.environment().putAll(environment);
    return new Begun(builder.start(), out, err);
  }

  Ended run(String... command) throws IOException, InterruptedException {
    return begin(command).ended();
  }
}
