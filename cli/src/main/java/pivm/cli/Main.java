package pivm.cli;

import java.math.BigDecimal;
import java.util.List;
import pivm.cli.plan.InterruptHandler;
import pivm.cli.terminal.CommandEnvironment;
import pivm.proxmox.https.TlsConnector;

/** The program's main class. */
public final class Main {

  public static void main(String[] args) {
    if (readsFiles(args)) {
      warmUp();
    }
    if (mayConnect(args)) {
      TlsConnector.warmUp();
    }
    int code = new CommandLineInterface(CommandEnvironment.ofProcess()).run(args).code();
    InterruptHandler.commandEnded();
    if (code != 0 || !isLastThread()) {
      System.exit(code);
    }
    // Returning from main is 10 ms faster than System.exit, which first looks up a logger.
  }

  static void warmUp() {
    var jsonWarmUp = new JsonWarmUp();
    jsonWarmUp.setDaemon(true);
    jsonWarmUp.start();
  }

  private static boolean mayConnect(String[] args) {
    return switch (args.length == 0 ? "status" : args[0]) {
      case "status", "plan", "apply", "drift", "guest", "nodes", "storages", "backups", "health" ->
          !List.of(args).contains("--pmxcfs");
      default -> false;
    };
  }

  private static boolean readsFiles(String[] args) {
    return switch (args.length == 0 ? "status" : args[0]) {
      case "version", "--version", "help", "--help" -> false;
      default -> true;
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

  /**
   * Initialises the classes for decimal numbers in the background. They are needed to read JSON,
   * and initialising them takes a tenth of a short command's run time. A lambda isn't used here,
   * because the start-up cache can't contain a lambda's class.
   */
  private static final class JsonWarmUp extends Thread {
    @Override
    public void run() {
      BigDecimal.ZERO.signum();
    }
  }

  private Main() {}
}
