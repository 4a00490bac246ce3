package pivm.cli;

import java.util.List;
import pivm.cli.plan.InterruptHandler;
import pivm.cli.terminal.CommandEnvironment;
import pivm.engine.connect.SshNodes;
import pivm.proxmox.https.TlsConnector;

/** The program's main class. */
public final class Main {

  public static void main(String[] args) {
    if (mayConnect(args)) {
      TlsConnector.warmUp();
    }
    int code = new CommandLineInterface(CommandEnvironment.ofProcess()).status(args);
    InterruptHandler.commandEnded();
    // A login has a thread; without one, its classes needn't be loaded.
    if (Thread.activeCount() > 1) {
      SshNodes.logOut();
    }
    if (code != 0 || !isLastThread()) {
      System.exit(code);
    }
    // Returning from main is 10 ms faster than System.exit, which first looks up a logger.
  }

  private static boolean mayConnect(String[] args) {
    return switch (args.length == 0 ? "status" : args[0]) {
      case "status", "plan", "apply", "drift", "guest", "nodes", "storages", "backups", "health" ->
          !List.of(args).contains("--pmxcfs");
      default -> false;
    };
  }

  /** Returns true if no other thread prevents Java from exiting. */
  private static boolean isLastThread() {
    var threads = new Thread[Thread.activeCount()];
    for (int left = Thread.enumerate(threads); left > 0; left--) {
      Thread thread = threads[left - 1];
      if (!thread.isDaemon() && thread != Thread.currentThread()) {
        return false;
      }
    }
    return true;
  }

  private Main() {}
}
