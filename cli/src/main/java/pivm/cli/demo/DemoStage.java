package pivm.cli.demo;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import pivm.cli.CommandLineInterface;
import pivm.cli.terminal.Actors;
import pivm.cli.terminal.CommandEnvironment;
import pivm.cli.terminal.Terminal;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.engine.manager.connection.SimulatedNodes;
import pivm.engine.observe.GuestLocation;
import pivm.engine.observe.Observer;
import pivm.engine.report.ScreenStyle;
import pivm.engine.workspace.GuestManifests;
import pivm.proxmox.ApiCall;
import pivm.proxmox.Proxmox;
import pivm.proxmox.https.CertificateFingerprint;
import pivm.proxmox.https.Credentials;
import pivm.proxmox.https.HttpsProxmox;
import pivm.proxmox.https.HttpsSettings;
import pivm.simulator.Simulation;

/**
 * The environment of the demo: a folder, a simulated cluster, and commands that are printed before
 * they run.
 */
final class DemoStage {
  static final String NODES = ".nodes";

  private static final Pattern CONFIRM = Pattern.compile("--confirm ([0-9a-f]+)");

  /** The default port of {@code pivm serve}. */
  private static final int USUAL = 8007;

  private static final Duration READING = Duration.ofSeconds(4);

  private final CommandEnvironment shell;
  private final Path folder;
  private final Simulation simulation;
  private final ScreenStyle style;

  /** The folder that gives root on the nodes; null if its socket can't be created. */
  private final @Nullable Path nodes;

  private String lastOutput = "";

  DemoStage(CommandEnvironment shell, Path folder, Simulation simulation) {
    this.shell = shell;
    this.folder = folder;
    this.simulation = simulation;
    this.nodes = root(simulation, folder.resolve(NODES));
    this.style = ScreenStyle.of(shell.terminal().out() && shell.terminal().colour());
  }

  private static @Nullable Path root(Simulation simulation, Path folder) {
    try {
      return simulation.offerRoot(folder);
    } catch (IOException pathTooLong) {
      // The tour itself doesn't need root.
      return null;
    }
  }

  Path folder() {
    return folder;
  }

  Simulation simulation() {
    return simulation;
  }

  Path manifest() {
    return folder.resolve(GuestManifests.FOLDER).resolve(GuestManifests.FILE);
  }

  /** Sets how long Proxmox's tasks take, as a multiple of their usual time. */
  void pace(double factor) {
    simulation.cluster().change(state -> state.tasks().pace(factor));
  }

  /** Changes a container's memory as somebody would in Proxmox's web interface. */
  void changeManually(int vmid, int memory) {
    try (Proxmox somebody =
        new HttpsProxmox(
            HttpsSettings.of(
                URI.create(simulation.endpoint()),
                Credentials.ApiToken.parse(simulation.token()),
                CertificateFingerprint.parse(simulation.fingerprint())))) {
      GuestLocation guest = Observer.over(somebody).locate(vmid);
      if (guest == null) {
        throw new PivmException(ExitCode.FAILED, "The demo's container " + vmid + " is gone.");
      }
      somebody.call(ApiCall.put(guest.path() + "/config").with("memory", memory));
    }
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
    check(exit, expected, "\n" + captured.toString(StandardCharsets.UTF_8).strip(), words);
  }

  private static void check(ExitCode exit, ExitCode expected, String output, String... words) {
    if (exit != expected) {
      throw new PivmException(
          ExitCode.FAILED,
          List.of(
              "The demo ended early: pivm "
                  + String.join(" ", words)
                  + " exited with "
                  + exit.code()
                  + " instead of "
                  + expected.code()
                  + "."
                  + output),
          null);
    }
  }

  /** Returns the confirmation ID from the last command's output. */
  String askedFor() {
    Matcher asked = CONFIRM.matcher(lastOutput);
    return asked.find() ? asked.group(1) : "none";
  }

  private CommandEnvironment typing(OutputStream out, OutputStream err) {
    Terminal outer = shell.terminal();
    Map<String, String> environment = new HashMap<>(shell.environment());
    // The user counts as a person even if an AI client started the demo, because only the
    // simulated cluster is affected.
    environment.keySet().removeIf(name -> name.startsWith("PIVM_") || Actors.isOfClient(name));
    environment.put("PIVM_ENDPOINT", simulation.endpoint());
    environment.put("PIVM_TOKEN", simulation.token());
    environment.put("PIVM_FINGERPRINT", simulation.fingerprint());
    if (nodes != null) {
      environment.put(SimulatedNodes.VARIABLE, nodes.toString());
    }
    environment.put("PIVM_SETUP_STATE_DIR", folder.resolve("state").toString());
    environment.put("PIVM_ACTOR", "human");
    environment.put("PIVM_GITOPS_INTERVAL", "3s");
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
  ExitCode serve() {
    return new CommandLineInterface(typing(shell.out(), shell.err()))
        .run("serve", "--listen", "127.0.0.1:" + (isFree(USUAL) ? USUAL : 0));
  }

  /** Another demo or a Proxmox Backup Server may be using the port. */
  private static boolean isFree(int port) {
    try (var _ = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
      return true;
    } catch (IOException taken) {
      return false;
    }
  }

  /** Tells the user how to keep working with the demo cluster from another shell. */
  void invite() {
    printHeading("The cluster keeps running until you press Ctrl-C. In another shell:");
    show(
        "  export PIVM_ENDPOINT="
            + simulation.endpoint()
            + "\n  export PIVM_TOKEN='"
            + simulation.token()
            + "'\n  export PIVM_FINGERPRINT="
            + simulation.fingerprint()
            + (nodes == null ? "" : "\n  export " + SimulatedNodes.VARIABLE + "=" + nodes)
            + "\n  cd "
            + folder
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
