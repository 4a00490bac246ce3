package pivm.cli.demo;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import pivm.cli.terminal.Command;
import pivm.cli.terminal.CommandCall;
import pivm.cli.terminal.CommandOptions;
import pivm.cli.terminal.TemporaryFolders;
import pivm.cli.terminal.Terminal;
import pivm.engine.ExitCode;
import pivm.simulator.Simulation;

/** {@code pivm demo}: demonstrates the main features with real commands on a simulated cluster. */
public final class DemoCommand implements Command {
  private static final int LONGEST_SECONDS = 30;

  @Override
  public void declare(CommandOptions options) {
    options
        .flag("--end", "exit at the end, even in a terminal")
        .flag("--serve", "show the web page for a cluster that follows git");
  }

  @Override
  public ExitCode run(CommandCall call) throws IOException, InterruptedException {
    Path folder = Files.createTempDirectory("pivm-demo-");
    try (Simulation simulation = DemoCluster.start()) {
      var stage = new DemoStage(call.shell(), folder, simulation);
      if (call.parsed().has("--serve")) {
        var over = new CountDownLatch(1);
        Runtime.getRuntime()
            .addShutdownHook(Thread.ofPlatform().unstarted(() -> clear(folder, over)));
        try {
          return new ServedDemo(stage).play();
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

  private static void clear(Path folder) {
    try {
      TemporaryFolders.delete(folder);
    } catch (IOException | UncheckedIOException busy) {
      // Any files that can't be deleted stay in the system's temporary folder.
    }
  }
}
