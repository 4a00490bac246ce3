package pivm.engine.run.workers.network;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import pivm.engine.kinds.network.NetworkRollback;
import pivm.engine.kinds.network.NodeNetwork;
import pivm.engine.kinds.network.RollbackScript;
import pivm.proxmox.command.NodeShell;
import pivm.proxmox.command.WriteAccess;
import pivm.proxmox.json.JsonText;

/**
 * Controls the automatic rollback on a node through a root shell.
 *
 * <p>Arming it copies the interfaces file, and installs a timer and a service that runs at boot
 * before networking starts. If that fails, nothing is applied.
 */
public final class NodeRollback {
  private static final Duration SHORT = Duration.ofSeconds(20);
  private static final Duration RELOAD = Duration.ofMinutes(3);

  private final NodeShell shell;

  private final RollbackScript script;

  public NodeRollback(NodeShell shell, RollbackScript script) {
    this.script = script;
    this.shell = shell;
  }

  /** Thrown if a command of the rollback script fails; the message contains the reason. */
  public static final class CommandFailedException extends Exception {
    CommandFailedException(String message, @Nullable Throwable cause) {
      super(message, cause);
    }
  }

  /**
   * Saves the interfaces, or a firewall's file below {@code /etc/pve}, and starts the timer.
   *
   * @throws CommandFailedException if the rollback could not be armed; in that case, nothing is
   *     left behind on the node
   */
  public NetworkRollback.Status arm(String node, int seconds, String id, String... file)
      throws CommandFailedException, InterruptedException {
    return NetworkRollback.status(run(node, script.arm(seconds, id, file), SHORT));
  }

  /**
   * @throws CommandFailedException if the state can't be read
   */
  public NetworkRollback.Status status(String node)
      throws CommandFailedException, InterruptedException {
    return NetworkRollback.status(run(node, script.command("status"), SHORT, null));
  }

  /**
   * Confirms the change.
   *
   * @throws CommandFailedException if it was already reverted, or another change is waiting
   */
  public void confirm(String node, String id) throws CommandFailedException, InterruptedException {
    run(node, script.command("confirm", id), SHORT);
  }

  /**
   * Reverts the change immediately; does nothing if none is waiting.
   *
   * @throws CommandFailedException if that fails
   */
  public void back(String node) throws CommandFailedException, InterruptedException {
    run(node, script.command("now"), RELOAD);
  }

  /**
   * Returns the interfaces from before the last confirmed change, in Proxmox's format. Read-only.
   *
   * @throws CommandFailedException if no earlier interfaces are stored, changes are pending, or the
   *     earlier interfaces are already active
   */
  public NodeNetwork earlier(String node) throws CommandFailedException, InterruptedException {
    String listed = run(node, script.command("earlier"), SHORT);
    try {
      return NodeNetwork.of(JsonText.read(listed), null);
    } catch (JsonText.Malformed unreadable) {
      throw new CommandFailedException(
          "its previous interfaces can't be read: " + listed.strip(), unreadable);
    }
  }

  /**
   * Writes the interfaces from before the last confirmed change as pending changes.
   *
   * @throws CommandFailedException if no earlier interfaces are stored, or changes are pending
   */
  void restage(String node) throws CommandFailedException, InterruptedException {
    run(node, script.command("restage"), SHORT);
  }

  /**
   * Reverts the changes written by {@link #restage}; other pending changes are kept.
   *
   * @throws CommandFailedException if that fails
   */
  void unstage(String node) throws CommandFailedException, InterruptedException {
    run(node, script.command("unstage"), SHORT);
  }

  /**
   * Starts the time again.
   *
   * @throws CommandFailedException if it is already over
   */
  public void extend(String node, int seconds, String id)
      throws CommandFailedException, InterruptedException {
    run(node, script.command("extend", Integer.toString(seconds), id), SHORT);
  }

  private String run(String node, List<String> command, Duration limit)
      throws CommandFailedException, InterruptedException {
    return run(node, command, limit, access());
  }

  /** Reverting a network reloads it. A firewall's timer only needs its units and a few files. */
  private WriteAccess access() {
    String copies = Files.isDirectory(Path.of("/var/lib/pivm")) ? "/var/lib/pivm" : "/var/lib";
    return switch (script) {
      case NETWORK, SYSTEM -> WriteAccess.SYSTEM;
      case FIREWALL -> WriteAccess.to("/etc/systemd/system", "/run", "/etc/pve", copies);
    };
  }

  private String run(
      String node, List<String> command, Duration limit, @Nullable WriteAccess access)
      throws CommandFailedException, InterruptedException {
    try {
      NodeShell.Result result =
          shell.run(node, new NodeShell.Task(command, script.text(), limit).needing(access));
      if (!result.ok()) {
        String output = result.errors().isBlank() ? result.output() : result.errors();
        throw new CommandFailedException(output.strip().replace("\n", "; "), null);
      }
      return result.output();
    } catch (IOException noShell) {
      throw new CommandFailedException(String.valueOf(noShell.getMessage()), noShell);
    }
  }
}
