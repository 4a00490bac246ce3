package pivm.cli.demo;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import pivm.cli.terminal.Command;
import pivm.cli.terminal.CommandCall;
import pivm.cli.terminal.CommandOptions;
import pivm.cli.terminal.CommandOutput;
import pivm.cli.terminal.ParsedArguments;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.proxmox.command.NodeCommand;
import pivm.proxmox.json.Json;
import pivm.simulator.PacedProxmox;
import pivm.simulator.SimulatedBackupServer;
import pivm.simulator.Simulation;
import pivm.simulator.shape.Shape;

/** {@code pivm sim}: runs a simulated cluster until it is stopped. */
public final class SimCommand implements Command {

  @Override
  public void declare(CommandOptions options) {
    options
        .value(
            "--listen",
            "HOST:PORT",
            "address to listen on; port 0 picks a free one (default 127.0.0.1:8006)")
        .value(
            "--shape",
            "NAME",
            "start a ready-made cluster: "
                + Arrays.stream(Shape.values())
                    .map(shape -> shape.word() + " (" + shape.description() + ")")
                    .collect(Collectors.joining(", ")))
        .value("--nodes", "N", "number of nodes (default 3)")
        .value("--guests", "N", "number of guests (default 40)")
        .value(
            "--seed",
            "N",
            "random seed; the same seed always generates the same cluster (default 7)")
        .value("--speed", "N", "simulated seconds per real second (default 1)")
        .value("--files", "DIR", "write the cluster's files to DIR, in the layout of /etc/pve")
        .value(
            "--tasks",
            "N",
            "number of past tasks, of which every thousandth has failed; the latest 20,000 are kept")
        .flag(
            "--reinstall",
            "when you press Enter, lose the nodes and install them anew, to practise pivm rebuild")
        .flag("--backup-server", "also run a backup server on this machine, for the storage pbs")
        .flag("--paced", "respond no faster than a real node (1,400 calls a second)");
  }

  @Override
  public ExitCode run(CommandCall call) throws IOException, InterruptedException {
    ParsedArguments parsed = call.parsed();
    String listen = parsed.text("--listen", "127.0.0.1:8006");
    int colon = listen.lastIndexOf(':');
    if (colon < 1) {
      throw parsed.usage("--listen is " + listen + "; it must be HOST:PORT");
    }
    var options =
        new Simulation.Options(
            listen.substring(0, colon),
            port(parsed, listen.substring(colon + 1)),
            parsed.number("--nodes", 3, 1, 64),
            parsed.number("--guests", 40, 0, 100_000),
            parsed.number("--seed", 7, 0, Integer.MAX_VALUE),
            parsed.number("--speed", 1, 1, 10_000),
            Duration.ofSeconds(3));
    Shape shape = shape(parsed);
    Path folder = Files.createTempDirectory("pivm-sim-");
    try (Simulation simulation = start(options, shape, listen);
        var backupServer =
            parsed.has("--backup-server")
                ? new SimulatedBackupServer(simulation.cluster())
                : null) {
      simulation
          .cluster()
          .change(cluster -> cluster.tasks().addPast(parsed.number("--tasks", 0, 0, 1_000_000)));
      if (parsed.has("--paced")) {
        simulation.cluster().intercept(new PacedProxmox());
      }
      String files = parsed.text("--files");
      if (files != null) {
        simulation.clusterFilesystem(
            Files.createDirectories(call.shell().directory().resolve(files)));
      }
      Runtime.getRuntime()
          .addShutdownHook(Thread.ofPlatform().unstarted(() -> DemoCommand.clear(folder)));
      ready(call, simulation, simulation.commands(folder), simulation.offerRoot(folder));
      if (backupServer != null) {
        call.printProgress(
            "The token for pivm backup-server login is " + SimulatedBackupServer.TOKEN);
      }
      if (parsed.has("--reinstall")) {
        reinstall(call, simulation, options, folder.resolve("new"));
      }
      new CountDownLatch(1).await();
    }
    return ExitCode.DONE;
  }

  /** Storages on other machines survive. */
  private static void reinstall(
      CommandCall call, Simulation lost, Simulation.Options options, Path folder)
      throws IOException, InterruptedException {
    call.printProgress("Press Enter to lose the nodes and install them anew.");
    if (call.shell().in().read() < 0) {
      return;
    }
    lost.close();
    Set<String> surviving =
        lost.cluster()
            .with(cluster ->
                cluster.storages().all().stream()
                    .filter(one -> Set.of("nfs", "cifs", "pbs").contains(one.type()))
                    .map(one -> one.id())
                    .collect(Collectors.toSet()));
    try (Simulation fresh = lost.reinstalled(options, lost.nodeNames(), surviving)) {
      ready(call, fresh, fresh.commands(Files.createDirectories(folder)), fresh.offerRoot(folder));
      call.printProgress("Next: pivm rebuild");
      new CountDownLatch(1).await();
    }
  }

  private static @Nullable Shape shape(ParsedArguments parsed) {
    String name = parsed.text("--shape");
    if (name == null) {
      return null;
    }
    Shape shape = Shape.named(name);
    if (shape == null) {
      throw parsed.usage(
          "--shape is "
              + name
              + "; it must be one of "
              + Arrays.stream(Shape.values()).map(Shape::word).collect(Collectors.joining(", ")));
    }
    for (String option : List.of("--nodes", "--guests")) {
      if (parsed.has(option)) {
        throw parsed.usage(
            "--shape can't be used with "
                + option
                + ", because a shape has its own nodes and guests");
      }
    }
    return shape;
  }

  private static Simulation start(
      Simulation.Options options, @Nullable Shape shape, String listen) {
    try {
      return shape == null ? Simulation.start(options) : Simulation.start(options, shape);
    } catch (IOException taken) {
      throw new PivmException(
          ExitCode.FAILED,
          taken,
          "Can't listen on " + listen + ": " + taken.getMessage() + ".",
          "--listen 127.0.0.1:0 picks a free port.");
    }
  }

  private static int port(ParsedArguments parsed, String text) {
    try {
      int port = Integer.parseInt(text);
      if (port >= 0 && port <= 65_535) {
        return port;
      }
    } catch (NumberFormatException notANumber) {
      // reported below
    }
    throw parsed.usage("--listen has port " + text + "; it must be a number from 0 to 65535");
  }

  /**
   * @param root the folder that gives root on the nodes; null if it isn't offered
   */
  private static void ready(
      CommandCall call, Simulation simulation, Path bin, @Nullable Path root) {
    CommandOutput output = call.output();
    if (output.json()) {
      output.json(
          Json.object()
              .put("endpoint", simulation.endpoint())
              .put("token", simulation.token())
              .put("fingerprint", simulation.fingerprint())
              .put("nodes", Json.texts(simulation.nodeNames()))
              .put("password", Simulation.PASSWORD)
              .put("bin", bin.toString())
              .putIfPresent("simulator", root == null ? null : root.toString())
              .build());
    } else {
      output.line("A simulated cluster is running at " + simulation.endpoint() + ".");
      output.line("To use it, paste all of these lines into another shell:");
      output.line("");
      var variables = SimulatorVariables.of(simulation, root);
      call.shell().out().print(SimulatorVariables.exports(variables));
      call.shell()
          .out()
          .println("  export PATH=" + NodeCommand.quoted(bin.toString()) + ":\"$PATH\"");
      output.line("");
      output.line("The last line adds the first node's qm, pct, pvesh, pvesm, pvecm.");
      output.line("The password of root@pam is \"" + Simulation.PASSWORD + "\".");
      output.line("To inject faults: pivm sim fault --help");
      if (root == null) {
        output.line(
            "Rehearsals and updates need root on a node, which is only simulated with a loopback address in --listen.");
      }
      output.line("Ctrl-C stops it and discards all changes.");
    }
    call.shell().out().flush();
  }
}
