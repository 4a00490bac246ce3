package pivm.engine.observe.preflight;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import pivm.proxmox.command.NodeShell;

/**
 * Runs scripts in containers. Proxmox has no API call for this, so a shell on the container's node
 * is required.
 */
@FunctionalInterface
public interface ContainerShell {
  /** The exit code of ssh if it can't connect. */
  int NO_SSH = 255;

  /**
   * Runs a script with the container's {@code /bin/sh}.
   *
   * @param node the node on which the container runs
   * @return its output
   * @throws IOException if it could not be run; the message is a sentence fragment: {@code no shell
   *     on pve-02}
   * @throws InterruptedException if the thread is interrupted
   */
  String run(String node, int vmid, String script) throws IOException, InterruptedException;

  /** Thrown if the script was not run, for a reason unrelated to the container. */
  final class Unavailable extends IOException {
    public Unavailable(String message) {
      super(message);
    }
  }

  /** The implementation to use if PIVM has no shell on any node. */
  static ContainerShell none() {
    return (node, _, _) -> {
      throw new Unavailable("no shell on " + node);
    };
  }

  /** Returns an implementation that uses a root shell on each container's node. */
  static ContainerShell over(NodeShell nodes) {
    return (node, vmid, script) -> {
      List<String> command =
          List.of("pct", "exec", Integer.toString(vmid), "--", "/bin/sh", "-c", script);
      NodeShell.Result result;
      try {
        result = nodes.run(node, new NodeShell.Task(command, null, Duration.ofSeconds(30)));
      } catch (IOException away) {
        throw new Unavailable(String.valueOf(away.getMessage()));
      }
      if (result.exitCode() == NO_SSH) {
        throw new Unavailable("can't reach " + node + ": " + result.errors().strip());
      }
      if (result.exitCode() == NodeShell.Result.TIMED_OUT) {
        throw new IOException("the command in the container timed out");
      }
      if (!result.ok()) {
        String stderr = result.errors().strip();
        throw new IOException(
            stderr.isEmpty()
                ? "the command in the container exited with " + result.exitCode()
                : "pct exec failed: " + stderr);
      }
      return result.output();
    };
  }
}
