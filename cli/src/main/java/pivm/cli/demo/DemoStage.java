package pivm.cli.demo;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.cli.CommandLineInterface;
import pivm.cli.terminal.Actors;
import pivm.cli.terminal.CommandEnvironment;
import pivm.cli.terminal.Terminal;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.engine.connect.ClusterConnection;
import pivm.engine.manifests.Workspace;
import pivm.engine.report.ScreenStyle;
import pivm.proxmox.command.NodeCommand;
import pivm.simulator.Simulation;

/**
 * The environment of the demo: a folder, a simulated cluster, and commands that are printed before
 * they run.
 */
final class DemoStage {
  static final String NODES = ".nodes";

  /** The {@linkplain #pace pace} at which a user can watch a run without having to wait for it. */
  static final double BRISK = 0.25;

  private static final Pattern CONFIRM = Pattern.compile("--confirm ([0-9a-f]+)");

  private static final Duration READING = Duration.ofSeconds(4);

  private final CommandEnvironment shell;
  private final Path folder;
  private final Simulation simulation;
  private final ScreenStyle style;

  /** What connects a command to the simulation, and keeps its data in the demo's folder. */
  private final Map<String, String> variables;

  private String lastOutput = "";

  DemoStage(CommandEnvironment shell, Path folder, Simulation simulation) {
    this.shell = shell;
    this.folder = folder;
    this.simulation = simulation;
    this.variables = SimulatorVariables.of(simulation, root(simulation, folder.resolve(NODES)));
    variables.put("PIVM_SETUP_STATE_DIR", folder.resolve("state").toString());
    this.style = ScreenStyle.of(shell.terminal().out() && shell.terminal().colour());
  }

  /** Without root on the simulated nodes, health checks would connect from this machine. */
  private static Path root(Simulation simulation, Path folder) {
    try {
      return Objects.requireNonNull(simulation.offerRoot(folder));
    } catch (IOException refused) {
      throw noRoot(folder, String.valueOf(refused.getMessage()), refused);
    }
  }

  /** Fails unless commands will accept the simulated root shell. */
  void checkRoot() {
    try (var connection = ClusterConnection.open(workspace())) {
      if (connection.simulated() == null) {
        throw noRoot(folder, "other users can change a folder above it", null);
      }
    }
  }

  private static PivmException noRoot(Path folder, String reason, @Nullable IOException cause) {
    return new PivmException(
        ExitCode.FAILED,
        cause,
        "The demo can't use " + folder + ": " + reason + ".",
        "To use another folder: JAVA_TOOL_OPTIONS=-Djava.io.tmpdir=$HOME pivm demo");
  }

  Workspace workspace() {
    return new Workspace(folder, folder, folder, variables, Map.of(), _ -> {});
  }

  Path folder() {
    return folder;
  }

  Simulation simulation() {
    return simulation;
  }

  /** Sets how long Proxmox's tasks take, as a multiple of their usual time. */
  void pace(double factor) {
    simulation.cluster().change(state -> state.tasks().pace(factor));
  }

  /** Gives the user time to read. */
  void pause() throws InterruptedException {
    if (shell.terminal().out()) {
      Thread.sleep(READING);
    }
  }

  /** Prints a heading. */
  void printHeading(String sentence) {
    shell.out().println();
    shell.out().println(style.strong("── " + sentence));
  }

  void printLogin() {
    printHeading(
        "Open the page, and log in as root@pam with the password \"" + Simulation.PASSWORD + "\":");
  }

  void show(String text) {
    shell.out().print(text);
    shell.out().flush();
  }

  /**
   * Prints and runs a command.
   *
   * @throws PivmException if its exit code is not the expected one
   */
  void type(ExitCode expected, String... words) {
    shell.out().println();
    shell.out().println(style.faint("$ ") + "pivm " + String.join(" ", words));
    shell.out().flush();
    var captured = new ByteArrayOutputStream();
    ExitCode exit =
        new CommandLineInterface(typing(shell.out(), new TeeOutputStream(shell.err(), captured)))
            .run(words);
    lastOutput = captured.toString(StandardCharsets.UTF_8);
    check(exit, expected, "", words);
  }

  /**
   * Runs a command without printing anything.
   *
   * @throws PivmException if its exit code is not the expected one
   */
  void silently(ExitCode expected, String... words) {
    var captured = new ByteArrayOutputStream();
    ExitCode exit = new CommandLineInterface(typing(captured, captured)).run(words);
    lastOutput = captured.toString(StandardCharsets.UTF_8);
    check(exit, expected, "\n" + lastOutput.strip(), words);
  }

  /** Runs a command that needs approval, and approves it, without printing anything. */
  void approved(String... words) {
    silently(ExitCode.UNCONFIRMED, words);
    silently(ExitCode.DONE, confirmed(words));
  }

  /** The folders in which the user's shell looks for programs. */
  String path() {
    return shell.environment().getOrDefault("PATH", "/usr/bin:/bin");
  }

  private static void check(ExitCode exit, ExitCode expected, String output, String... words) {
    if (exit != expected) {
      throw new PivmException(
          ExitCode.FAILED,
          "The demo ended early: pivm "
              + String.join(" ", words)
              + " exited with "
              + exit.code()
              + " instead of "
              + expected.code()
              + "."
              + output);
    }
  }

  /** Returns a command with the confirmation IDs from the last command's output. */
  String[] confirmed(String... words) {
    Stream<String> ids = CONFIRM.matcher(lastOutput).results().map(one -> one.group(1)).distinct();
    return Stream.concat(Stream.of(words), ids.flatMap(id -> Stream.of("--confirm", id)))
        .toArray(String[]::new);
  }

  private CommandEnvironment typing(OutputStream out, OutputStream err) {
    Terminal outer = shell.terminal();
    Map<String, String> environment = new HashMap<>(shell.environment());
    // The user counts as a person even if an AI client started the demo, because only the
    // simulated cluster is affected.
    environment.keySet().removeIf(name -> name.startsWith("PIVM_") || Actors.isOfClient(name));
    environment.putAll(variables);
    environment.put("PIVM_ACTOR", "human");
    environment.put("PIVM_GITOPS_INTERVAL", "2s");
    return new CommandEnvironment(
        folder,
        folder,
        folder,
        environment,
        InputStream.nullInputStream(),
        new PrintStream(out, true, StandardCharsets.UTF_8),
        new PrintStream(err, true, StandardCharsets.UTF_8),
        new Terminal(
            false,
            outer.out(),
            outer.err(),
            outer.width(),
            outer.colour(),
            outer.unicode(),
            outer.moves()));
  }

  /** Serves the web page until the user stops the demo. */
  ExitCode serve(int port) {
    return new CommandLineInterface(typing(shell.out(), shell.err()))
        .run("serve", "--listen", "127.0.0.1:" + port);
  }

  /** Tells the user how to keep working with the demo cluster from another shell. */
  void invite() {
    printHeading("The cluster keeps running until you press Ctrl-C. In another shell:");
    show(
        SimulatorVariables.exports(variables)
            + "  cd "
            + NodeCommand.quoted(folder.toString())
            + "\n");
  }

  /** Writes to two streams. */
  private static final class TeeOutputStream extends OutputStream {
    private final OutputStream one;
    private final OutputStream other;

    TeeOutputStream(OutputStream one, OutputStream other) {
      this.one = one;
      this.other = other;
    }

    @Override
    public void write(int octet) throws IOException {
      one.write(octet);
      other.write(octet);
    }

    @Override
    public void write(byte[] octets, int from, int length) throws IOException {
      one.write(octets, from, length);
      other.write(octets, from, length);
    }

    @Override
    public void flush() throws IOException {
      one.flush();
      other.flush();
    }
  }
}
