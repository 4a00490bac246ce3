package pivm.proxmox.command;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A root shell on the nodes of a cluster, for operations that the Proxmox API doesn't offer.
 * Thread-safe.
 */
public interface NodeShell {

  /** Returns true if a shell is configured for the node; the node may still be offline. */
  boolean reaches(String node);

  /**
   * Runs a command as root and waits for it to exit. Its bytes pass unchanged, as they come.
   *
   * @param in replaces the task's input; null to use that
   * @return the exit code; {@link Result#TIMED_OUT} if it exceeded its time limit
   * @throws IOException if it can't be run; the message is a sentence fragment: {@code no shell on
   *     pve-02}. Only after {@link Lost} and {@link BrokenStream} may it have begun
   * @throws InterruptedException if the thread is interrupted; the command is stopped if possible,
   *     but may continue on a remote node
   */
  int stream(String node, Task task, @Nullable InputStream in, OutputStream out, OutputStream err)
      throws IOException, InterruptedException;

  /**
   * Like {@link #stream}, for text, of which it keeps 4 MiB from each stream.
   *
   * @param lines receives each line of standard output and standard error as it arrives, from one
   *     thread at a time
   */
  default Result run(String node, Task task, Consumer<String> lines)
      throws IOException, InterruptedException {
    return CommandText.of(
        lines, CommandText.USUAL, (out, err) -> stream(node, task, null, out, err));
  }

  /**
   * Runs a command as root with this process's terminal, and returns its exit code.
   *
   * @throws IOException if it can't be run; the message is a sentence fragment
   */
  default int interact(String node, List<String> command) throws IOException, InterruptedException {
    throw new Missing(node + " has no terminal for PIVM");
  }

  /** True if ssh's last words say that it never logged in, so that no command has begun. */
  static boolean isFailedLogin(String lastLine) {
    return lastLine.matches(
        "ssh: .*|.*(Permission denied \\(|Host key verification failed|during banner exchange).*");
  }

  /** Thrown if it is unknown how a command has ended. */
  final class Lost extends IOException {
    Lost(String message, @Nullable Throwable cause) {
      super(message, cause);
    }
  }

  /** Thrown if one of the caller's streams has failed. The command was stopped then. */
  final class BrokenStream extends IOException {
    private final IOException cause;

    public BrokenStream(IOException cause) {
      super(cause.getMessage());
      this.cause = cause;
    }

    @Override
    public synchronized IOException getCause() {
      return cause;
    }
  }

  /** Thrown if PIVM has no way to run commands on a node. */
  final class Missing extends IOException {
    Missing(String message) {
      super(message);
    }
  }

  /** Thrown if a login is refused or leads to the wrong machine, which a person has to mend. */
  class Refused extends IOException {
    Refused(String message) {
      super(message);
    }
  }

  /**
   * Thrown if a machine isn't the one that was meant: its host key, its cluster or its name is
   * another.
   */
  final class WrongMachine extends Refused {
    WrongMachine(String message) {
      super(message);
    }
  }

  /**
   * A command to run.
   *
   * @param command the command and its arguments; must not contain secrets, because other users can
   *     see them
   * @param input the standard input; null for none
   * @param file a local file to use as standard input instead; null for none
   * @param limit the time limit; null for none
   * @param access what it changes on the node; null if it works in a {@link ServiceSandbox}
   */
  record Task(
      List<String> command,
      @Nullable String input,
      @Nullable Path file,
      @Nullable Duration limit,
      @Nullable WriteAccess access) {
    public Task {
      command = List.copyOf(command);
    }

    public Task(List<String> command, @Nullable String input, @Nullable Duration limit) {
      this(command, input, null, limit, null);
    }

    /**
     * Creates a command that reads its standard input from a local file. This also works if the
     * command runs on another node.
     */
    public static Task reading(Path file, List<String> command) {
      return new Task(command, null, file, null, null);
    }

    public static Task of(String... command) {
      return new Task(List.of(command), null, null);
    }

    /** A script for {@code /bin/sh}, passed on standard input. */
    public static Task script(String script) {
      return new Task(List.of("/bin/sh", "-s"), script, null);
    }

    /** Opens its standard input. */
    public InputStream open() throws IOException {
      if (input != null) {
        return new ByteArrayInputStream(input.getBytes(StandardCharsets.UTF_8));
      }
      return file == null ? InputStream.nullInputStream() : Files.newInputStream(file);
    }

    public Task within(Duration longest) {
      return new Task(command, input, file, longest, access);
    }

    public Task needing(@Nullable WriteAccess needed) {
      return new Task(command, input, file, limit, needed);
    }
  }

  /**
   * The result of a command.
   *
   * @param exitCode {@link #TIMED_OUT} if it exceeded its time limit
   */
  record Result(int exitCode, String output, String errors) {
    /** The exit code that the coreutils command {@code timeout} uses. */
    public static final int TIMED_OUT = 124;

    /** The exit code of ssh if it can't connect. */
    public static final int NO_SSH = 255;

    public boolean ok() {
      return exitCode == 0;
    }

    /**
     * @throws IOException with the last line of the errors, if the command has failed
     */
    public Result orFail(String otherwise) throws IOException {
      if (!ok()) {
        throw new IOException(errors.strip().lines().reduce((_, last) -> last).orElse(otherwise));
      }
      return this;
    }
  }

  /** Runs a command without streaming its output to the caller. */
  default Result run(String node, Task task) throws IOException, InterruptedException {
    return run(node, task, _ -> {});
  }

  /** Runs a command over a connection that is opened for it. */
  default Result runAnew(String node, Task task) throws IOException, InterruptedException {
    return run(node, task);
  }

  /** A shell that can't run commands on any node. */
  static NodeShell none() {
    return new NodeShell() {
      @Override
      public boolean reaches(String node) {
        return false;
      }

      @Override
      public int stream(
          String node, Task task, @Nullable InputStream in, OutputStream out, OutputStream err)
          throws IOException {
        throw new Missing("no shell on " + node);
      }
    };
  }

  /**
   * Returns a shell that can reach all nodes of a cluster. The calling process must run as root on
   * one of the nodes. Like Proxmox, it uses ssh to reach the other nodes.
   *
   * @param local the name of this node
   * @param pmxcfs the mount point of the cluster file system
   * @param folder searched first for commands; null to use only the PATH
   */
  static NodeShell ofCluster(String local, Path pmxcfs, @Nullable Path folder) {
    return new ClusterShell(local, pmxcfs, folder);
  }

  /**
   * Returns a shell on the nodes of a simulator.
   *
   * @param socket the local socket on which the simulator accepts commands
   */
  static NodeShell ofSimulator(Path socket) {
    return new SimulatorShell(socket);
  }
}
