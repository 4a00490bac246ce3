package pivm.cli.demo;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import pivm.cli.install.PagePort;
import pivm.cli.terminal.Command;
import pivm.cli.terminal.CommandCall;
import pivm.cli.terminal.CommandOptions;
import pivm.cli.terminal.ParsedArguments;
import pivm.cli.terminal.Terminal;
import pivm.engine.ExitCode;
import pivm.engine.store.Folders;
import pivm.simulator.Simulation;

/** {@code pivm demo}: demonstrates the main features with real commands on a simulated cluster. */
public final class DemoCommand implements Command {
  private static final int LONGEST_SECONDS = 30;

  @Override
  public void declare(CommandOptions options) {
    options
        .flag("--end", "exit at the end, even in a terminal")
        .flag("--serve", "show the web page for a cluster that follows git")
        .flag("--home-lab", "with --serve: show one node with a week of history instead")
        .value(
            "--port",
            "N",
            "with --serve: the page's port; 0 picks a free one (default 8007 if it is free)");
  }

  @Override
  public ExitCode run(CommandCall call) throws IOException, InterruptedException {
    int port = port(call);
    boolean home = call.parsed().has("--home-lab");
    if (home && !call.parsed().has("--serve")) {
      throw call.parsed().usage("--home-lab needs --serve");
    }
    Path folder = Files.createTempDirectory("pivm-demo-");
    try (Simulation simulation = home ? HomeLab.start() : DemoCluster.start()) {
      var stage = new DemoStage(call.shell(), folder, simulation);
      stage.checkRoot();
      if (call.parsed().has("--serve")) {
        var over = new CountDownLatch(1);
        Runtime.getRuntime()
            .addShutdownHook(Thread.ofPlatform().unstarted(() -> clear(folder, over)));
        try {
          return home
              ? new HomeLabDemo(stage).play(port)
              : new ServedDemo(stage).play(port, DemoStage.BRISK);
        } finally {
          over.countDown();
        }
      }
      ExitCode exit = new DemoScript(stage).play();
      Terminal terminal = call.shell().terminal();
      if (exit == ExitCode.DONE && terminal.in() && terminal.out() && !call.parsed().has("--end")) {
        stage.invite();
        new CountDownLatch(1).await();
      }
      return exit;
    } finally {
      clear(folder);
    }
  }

  /**
   * Deletes the folder after all commands have finished, so that the user doesn't see errors about
   * missing files.
   */
  private static void clear(Path folder, CountDownLatch over) {
    try {
      over.await(LONGEST_SECONDS, TimeUnit.SECONDS);
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
    }
    clear(folder);
  }

  static void clear(Path folder) {
    try {
      Folders.delete(folder);
    } catch (IOException | UncheckedIOException busy) {
      // Any files that can't be deleted stay in the system's temporary folder.
    }
  }

  private static int port(CommandCall call) {
    ParsedArguments parsed = call.parsed();
    if (!parsed.has("--serve") && parsed.has("--port")) {
      throw parsed.usage("--port needs --serve");
    }
    return parsed.has("--port")
        ? parsed.number("--port", 0, 0, 65_535)
        : parsed.has("--serve") && isFree(PagePort.usual(call)) ? PagePort.usual(call) : 0;
  }

  /** Another demo may be using the port. */
  private static boolean isFree(int port) {
    try (var _ = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
      return true;
    } catch (IOException taken) {
      return false;
    }
  }
}
