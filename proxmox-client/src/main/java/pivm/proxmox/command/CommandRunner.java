package pivm.proxmox.command;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Runs a command on a node and waits for it to exit. */
@FunctionalInterface
public interface CommandRunner {

  /**
   * Runs a command.
   *
   * @param command the command and its arguments; must not contain secrets, because every process
   *     can read them
   * @param input the standard input; null for none
   * @param lines receives each line of standard output, immediately if possible
   * @throws IOException if the command can't be started
   * @throws InterruptedException if the thread is interrupted; the command is stopped too
   */
  NodeShell.Result run(List<String> command, @Nullable String input, Consumer<String> lines)
      throws IOException, InterruptedException;

  /** Runs one of Proxmox's commands with further arguments that other processes can't read. */
  default NodeShell.Result runHiding(
      List<String> command, List<String> hidden, Consumer<String> lines)
      throws IOException, InterruptedException {
    throw new IOException("its arguments would expose the secret to other users");
  }

  /**
   * Runs a command without standard input. A process that exceeds the limit is stopped, and gets
   * the exit code {@link NodeShell.Result#TIMED_OUT}.
   */
  default NodeShell.Result runWithin(List<String> command, Duration limit)
      throws IOException, InterruptedException {
    return run(command);
  }

  /** Returns a runner for commands that change this machine. */
  default CommandRunner needing(WriteAccess access) {
    return this;
  }

  /** Runs a command without standard input. */
  default NodeShell.Result run(List<String> command) throws IOException, InterruptedException {
    return run(command, null, _ -> {});
  }

  /**
   * Runs commands on this machine.
   *
   * @param folder the folder of the commands; null to search the PATH
   */
  static CommandRunner local(@Nullable Path folder) {
    return new LocalRunner(folder, null);
  }
}
