package pivm.cli;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import pivm.cli.fixture.Typist;
import pivm.cli.terminal.CommandEnvironment;
import pivm.cli.terminal.Terminal;
import pivm.engine.ExitCode;
import pivm.engine.testing.DirectApi;
import pivm.simulator.Simulation;

/** Runs commands within this process and collects their output. */
public record InProcess(
    Path directory, Map<String, String> environment, Terminal terminal, String input) {

  /** Moves the cursor up some lines and clears everything below. */
  private static final Pattern BACK = Pattern.compile("\u001b\\[(\\d+)A\u001b\\[J");

  public static InProcess in(Path directory) {
    return new InProcess(directory, Map.of(), Terminal.none(), "");
  }

  /**
   * The environment variables for a simulated cluster with its API token.
   *
   * @param more names and values of additional variables
   */
  public static Map<String, String> over(Simulation simulation, String... more) {
    var all = new HashMap<String, String>();
    all.put("PIVM_ENDPOINT", DirectApi.endpoint(simulation));
    all.put("PIVM_TOKEN", simulation.token());
    all.put("PIVM_FINGERPRINT", simulation.fingerprint());
    for (int i = 0; i < more.length; i += 2) {
      all.put(more[i], more[i + 1]);
    }
    return Map.copyOf(all);
  }

  /** The environment variables for root on a simulated node whose files are in a folder. */
  public static Map<String, String> onNode(Simulation simulation, Path folder) throws IOException {
    return onNode(simulation, folder, DirectApi.nodeCommands(simulation, folder.resolve("bin")));
  }

  /** Like {@link #onNode}, but each of the node's commands is a process. */
  public static Map<String, String> onNodeByProcesses(Simulation simulation, Path folder)
      throws IOException {
    return onNode(simulation, folder, simulation.nodeCommands(folder.resolve("bin")));
  }

  private static Map<String, String> onNode(Simulation simulation, Path folder, Path commands) {
    return Map.of(
        "PIVM_PROXMOX_VIA", "cli",
        "PATH", commands.toString(),
        "PIVM_PROXMOX_PMXCFS", simulation.clusterFilesystem(folder.resolve("pve")).toString(),
        "PIVM_SETUP_STATE_DIR", folder.resolve("state").toString());
  }

  /**
   * Like {@link #onNode}, but calls the API. It shares the nodes' records, unlike a laptop with
   * {@link #over}.
   */
  public static Map<String, String> asNode(Simulation simulation, Path folder) throws IOException {
    return over(
        simulation,
        "PIVM_PROXMOX_VIA",
        "cli",
        "PIVM_SIMULATOR",
        String.valueOf(simulation.offerRoot(folder.resolve("bin"))),
        "PIVM_PROXMOX_PMXCFS",
        simulation.clusterFilesystem(folder.resolve("pve")).toString(),
        "PIVM_SETUP_STATE_DIR",
        folder.resolve("state").toString());
  }

  public InProcess with(Map<String, String> variables) {
    return new InProcess(directory, variables, terminal, input);
  }

  /** A terminal with 120 columns as shown in the documentation, without colours and questions. */
  public InProcess onScreen() {
    return on(new Terminal(false, true, true, 120, false, true, true));
  }

  public InProcess on(Terminal other) {
    return new InProcess(directory, environment, other, input);
  }

  /** The result of a command. */
  public record Result(ExitCode exit, String out, String err) {

    /** The final content of the terminal: results, then the remaining progress output. */
    public String screen() {
      List<String> lines = new ArrayList<>();
      // Lines that are overwritten in place end up like those that are erased first.
      String drawn =
          err.replaceAll("\u001b7\r(\u001b\\[\\d+A)", "$1\u001b[J")
              .replaceAll("\u001b(\\[K|8)", "");
      for (String part : drawn.split("(?=\u001b\\[\\d+A)")) {
        Matcher back = BACK.matcher(part);
        if (back.lookingAt()) {
          int taken = Integer.parseInt(back.group(1));
          lines.subList(lines.size() - taken, lines.size()).clear();
        }
        back.reset().replaceFirst("").lines().forEach(lines::add);
      }
      return out + lines.stream().map(line -> line + "\n").collect(Collectors.joining());
    }
  }

  public Result run(String... args) {
    var typed = new ByteArrayInputStream(input.getBytes(StandardCharsets.UTF_8));
    return run(typed, new ByteArrayOutputStream(), args);
  }

  /** Runs the command, and again with the confirmations that it asks for. */
  public Result confirmed(String... args) {
    Result asked = run(args);
    var words = new ArrayList<>(List.of(args));
    Pattern.compile("--confirm (\\w+)")
        .matcher(asked.err())
        .results()
        .forEach(found -> words.addAll(List.of("--confirm", found.group(1))));
    return words.size() == args.length ? asked : run(words.toArray(String[]::new));
  }

  /** Runs the command with a user who reads standard error and types the answers. */
  public Result run(Typist person, String... args) {
    return run(person, person.screen(), args);
  }

  public Result run(InputStream in, ByteArrayOutputStream err, String... args) {
    var out = new ByteArrayOutputStream();
    var shell =
        new CommandEnvironment(
            directory,
            directory,
            directory,
            environment,
            in,
            new PrintStream(out, true, StandardCharsets.UTF_8),
            new PrintStream(err, true, StandardCharsets.UTF_8),
            terminal);
    ExitCode exit = new CommandLineInterface(shell).run(args);
    return new Result(
        exit, out.toString(StandardCharsets.UTF_8), err.toString(StandardCharsets.UTF_8));
  }

  /** A person with the simulator's token, whose stored data is in the same folder. */
  public static InProcess asPerson(Path folder, Simulation simulation) {
    return in(folder)
        .with(
            over(
                simulation,
                "PIVM_ACTOR",
                "human",
                "PIVM_SETUP_STATE_DIR",
                folder.resolve("state").toString()));
  }
}
