package pivm.benchmarks;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import pivm.engine.ExitCode;
import pivm.proxmox.json.Json;
import pivm.proxmox.json.JsonText;

/** Runs PIVM and simulated clusters in separate processes. */
final class Processes {
  private static final Duration LONGEST = Duration.ofMinutes(5);

  private static final String GREETING =
      """
      {"jsonrpc":"2.0","id":0,"method":"initialize","params":{"protocolVersion":"2025-11-25",\
      "capabilities":{},"clientInfo":{"name":"benchmark","version":"1"}}}
      """;

  private final Path launcher;
  private final Path work;

  /**
   * @param launcher the file {@code pivm}
   * @param work folder for the output of the processes
   */
  Processes(Path launcher, Path work) {
    this.launcher = launcher;
    this.work = work;
  }

  Path launcher() {
    return launcher;
  }

  Path work() {
    return work;
  }

  /**
   * A finished process.
   *
   * @param seconds duration from start to exit
   * @param busy CPU time in seconds, which is hardly affected by other load on the machine
   * @param peak maximum memory usage in bytes
   */
  record Run(double seconds, double busy, long peak, String output) {}

  /**
   * A simulated cluster that serves HTTPS.
   *
   * @param environment the environment variables with which PIVM connects to it
   */
  record Cluster(Process process, String endpoint, String token, Map<String, String> environment)
      implements AutoCloseable {
    long peak() {
      return Processes.peak(process.toHandle());
    }

    @Override
    public void close() {
      process.destroy();
    }
  }

  /** Starts {@code pivm sim} with eight nodes, and waits until it accepts connections. */
  Cluster cluster(int guests, String... more) throws IOException {
    List<String> words =
        new ArrayList<>(
            List.of(
                launcher.toString(),
                "sim",
                "--json",
                "--listen",
                "127.0.0.1:0",
                "--nodes",
                "8",
                "--guests",
                Integer.toString(guests)));
    words.addAll(List.of(more));
    Process process =
        new ProcessBuilder(words).redirectError(ProcessBuilder.Redirect.DISCARD).start();
    var out =
        new BufferedReader(new InputStreamReader(process.getInputStream(), StandardCharsets.UTF_8));
    String line = out.readLine();
    if (line == null) {
      throw new IOException("pivm sim ended before it served");
    }
    Json.Obj told = JsonText.read(line).asObject();
    String endpoint = told.text("endpoint", "");
    String token = told.text("token", "");
    return new Cluster(
        process,
        endpoint,
        token,
        Map.of(
            "PIVM_ENDPOINT", endpoint,
            "PIVM_TOKEN", token,
            "PIVM_FINGERPRINT", told.text("fingerprint", "")));
  }

  /** Creates a folder with a manifest that declares all guests of a cluster. */
  Path declared(String name, Cluster cluster) throws IOException, InterruptedException {
    return manifest(name, run(work, cluster.environment(), "import", "--print").output());
  }

  /** Creates a folder with a manifest. */
  Path manifest(String name, String text) throws IOException {
    Path folder = work.resolve(name);
    Path manifests = Files.createDirectories(folder.resolve("compute").resolve("guest"));
    Files.writeString(manifests.resolve("proxmox_dsc_state.json"), text);
    return folder;
  }

  /**
   * Returns the seconds from the start of {@code pivm mcp} until it has answered an AI client's
   * first message.
   */
  double greeted() throws IOException, InterruptedException {
    ProcessBuilder builder =
        new ProcessBuilder(launcher.toString(), "mcp")
            .directory(work.toFile())
            .redirectError(ProcessBuilder.Redirect.DISCARD);
    builder.environment().put("PIVM_SETUP_STATE_DIR", work.resolve("state").toString());
    long began = System.nanoTime();
    Process process = builder.start();
    try (var in = process.outputWriter(StandardCharsets.UTF_8);
        var out = process.inputReader(StandardCharsets.UTF_8)) {
      in.write(GREETING);
      in.flush();
      if (out.readLine() == null) {
        throw new IOException("pivm mcp ended without an answer");
      }
      return (System.nanoTime() - began) / 1e9;
    } finally {
      process.destroy();
      process.waitFor();
    }
  }

  /** Like {@link #run}, but the command may say that it couldn't read or do everything. */
  Run runPartly(Path folder, Map<String, String> environment, String... words)
      throws IOException, InterruptedException {
    return run(folder, environment, ProcessBuilder.Redirect.PIPE, ExitCode.PARTLY_DONE, words);
  }

  /** Starts {@code pivm mcp} for one call of a tool; throws an exception if that fails. */
  Run callTool(Path folder, Map<String, String> environment, String tool, String arguments)
      throws IOException, InterruptedException {
    String messages =
        """
        {"jsonrpc":"2.0","method":"notifications/initialized"}
        {"jsonrpc":"2.0","id":1,"method":"tools/call","params":{"name":"%s","arguments":%s}}
        """
            .formatted(tool, arguments);
    Path input = Files.writeString(work.resolve("input"), GREETING + messages);
    Run run =
        run(
            folder,
            environment,
            ProcessBuilder.Redirect.from(input.toFile()),
            ExitCode.DONE,
            "mcp");
    Json.Obj answer = JsonText.read(run.output().lines().toList().getLast()).asObject();
    if (!answer.has("result") || answer.get("result").asObject().flag("isError")) {
      throw new IOException(tool + " failed: " + JsonText.write(answer));
    }
    return run;
  }

  /** Runs a command; throws an exception if the command fails. */
  Run run(Path folder, Map<String, String> environment, String... words)
      throws IOException, InterruptedException {
    return run(folder, environment, ProcessBuilder.Redirect.PIPE, ExitCode.DONE, words);
  }

  private Run run(
      Path folder,
      Map<String, String> environment,
      ProcessBuilder.Redirect input,
      ExitCode accepted,
      String... words)
      throws IOException, InterruptedException {
    List<String> line = new ArrayList<>(List.of(launcher.toString()));
    line.addAll(List.of(words));
    Path output = work.resolve("output");
    ProcessBuilder builder =
        new ProcessBuilder(line)
            .directory(folder.toFile())
            .redirectInput(input)
            .redirectError(work.resolve("errors").toFile())
            .redirectOutput(output.toFile());
    builder.environment().keySet().removeIf(name -> name.startsWith("PIVM_"));
    builder.environment().put("PIVM_SETUP_STATE_DIR", work.resolve("state").toString());
    // Otherwise release 1.3.0 would answer from a background process, which is no fair comparison.
    builder.environment().put("PIVM_STANDBY", "off");
    builder.environment().putAll(environment);
    double before = busyOfEnded();
    long began = System.nanoTime();
    Process process = builder.start();
    long peak = 0;
    while (!process.waitFor(50, TimeUnit.MILLISECONDS)) {
      peak = Math.max(peak, peak(process.toHandle()));
      if (System.nanoTime() - began > LONGEST.toNanos()) {
        process.destroyForcibly();
        throw new IOException(String.join(" ", line) + " takes longer than " + LONGEST);
      }
    }
    double seconds = (System.nanoTime() - began) / 1e9;
    if (process.exitValue() != 0 && process.exitValue() != accepted.code()) {
      throw new IOException(
          String.join(" ", line) + " failed: " + Files.readString(work.resolve("errors")));
    }
    return new Run(seconds, busyOfEnded() - before, peak, Files.readString(output));
  }

  /** Returns the CPU time of finished child processes in seconds (proc(5), stat). */
  private static double busyOfEnded() throws IOException {
    String stat = Files.readString(Path.of("/proc/self/stat"));
    String[] fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1);
    return (Long.parseLong(fields[13]) + Long.parseLong(fields[14])) / 100.0;
  }

  /** Returns the maximum memory usage of a process so far, in bytes; 0 if it has exited. */
  static long peak(ProcessHandle process) {
    try {
      for (String line : Files.readAllLines(Path.of("/proc/" + process.pid() + "/status"))) {
        if (line.startsWith("VmHWM:")) {
          return 1024 * Long.parseLong(line.replaceAll("\\D", ""));
        }
      }
      return 0;
    } catch (NoSuchFileException ended) {
      return 0;
    } catch (IOException ended) {
      return 0;
    }
  }
}
