package pivm.cli.serve;

import java.nio.file.Path;
import java.security.Security;
import java.time.Duration;
import pivm.proxmox.TimeSource;

/**
 * The background process that answers a user's read-only commands when no manager is running. The
 * launcher starts it ({@code manager.pl}). The process doesn't keep any cluster data between
 * commands.
 */
public final class Standby {
  /** The process exits if it receives no command for this long. */
  private static final Duration IDLE = Duration.ofMinutes(5);

  private static final Duration TICK = Duration.ofSeconds(2);

  /**
   * @param args the path of the socket
   */
  public static void main(String[] args) throws InterruptedException {
    // A new process wouldn't remember addresses either.
    Security.setProperty("networkaddress.cache.ttl", "0");
    Security.setProperty("networkaddress.cache.negative.ttl", "0");
    try (var socket = CommandSocket.open(Path.of(args[0]), _ -> true)) {
      if (socket != null) {
        serve(socket, TimeSource.system());
      }
    }
    System.exit(0);
  }

  /**
   * Serves commands until the idle timeout expires, the socket is replaced or PIVM is upgraded.
   * Never returns while a command is running.
   */
  static void serve(CommandSocket socket, TimeSource time) throws InterruptedException {
    Duration idle = Duration.ZERO;
    long commands = 0;
    while (socket.isBusy() || (idle.compareTo(IDLE) < 0 && socket.isCurrent())) {
      time.sleep(TICK);
      idle = idle.plus(TICK);
      if (!socket.isBusy() && socket.commands() != commands) {
        commands = socket.commands();
        idle = Duration.ZERO;
        // Gives the memory used for a large plan back to the operating system.
        System.gc();
      }
    }
  }

  private Standby() {}
}
