package pivm.engine.observe.inside;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.observe.GuestLocation;
import pivm.proxmox.Proxmox;
import pivm.proxmox.TimeSource;
import pivm.proxmox.command.NodeShell;

/**
 * The one way into guests: a root shell on the node for containers, the guest agent for VMs. A
 * command runs as root, in root's home, without the node's environment. It is never sent twice.
 *
 * <p>It checks no rights: whoever has the node's shell gets into every guest there. Thread-safe.
 */
public final class GuestShell {
  /** The most bytes of input that a command in a VM can get through its guest agent. */
  public static final int MOST_VM_INPUT = 64 << 20;

  /** The bytes that {@link #run} keeps of each stream. */
  private static final int KEPT = 4 << 20;

  /** Shell commands that complete the environment. An image's own variables stay. */
  static final String LOGIN =
      "export HOME=\"${HOME:-/root}\" USER=\"${USER:-root}\" LANG=\"${LANG:-C.UTF-8}\";"
          + " cd 2>/dev/null || cd /";

  static final String SH = "/bin/sh";

  /** Starts root's own shell, as a login would. */
  private static final String ROOTS_SHELL =
      "; SHELL=$(sed -n 's/^root:.*://p' /etc/passwd 2>/dev/null);"
          + " case $SHELL in */*sh) [ -x \"$SHELL\" ] ;; *) false ;; esac || SHELL=/bin/sh;"
          + " export SHELL; exec \"$SHELL\" -l";

  private final NodeShell nodes;
  private final ContainerAttach containers;
  private final AgentExec vms;

  public GuestShell(Proxmox proxmox, NodeShell nodes, TimeSource time) {
    this.nodes = nodes;
    this.containers = new ContainerAttach(nodes);
    this.vms = new AgentExec(proxmox, nodes, time);
  }

  /**
   * A program and its arguments, which arrive unchanged.
   *
   * @param words other users of the node can see them, so a secret belongs in the input
   * @param input null for none
   * @param limit after which the command and its children are ended; null for none
   * @param confined see {@link #inSandbox}
   * @param hasty see {@link #inHaste}
   */
  public record Command(
      List<String> words,
      @Nullable String input,
      @Nullable Duration limit,
      boolean confined,
      boolean hasty) {
    public Command {
      words = List.copyOf(words);
      if (words.isEmpty() || words.stream().anyMatch(word -> word.indexOf(0) >= 0)) {
        throw new IllegalArgumentException("a command needs a name, and has no null character");
      }
    }

    public Command(List<String> words, @Nullable String input, @Nullable Duration limit) {
      this(words, input, limit, false, false);
    }

    /**
     * A script for {@code /bin/sh}.
     *
     * @param name shown in the guest's process list
     */
    public static Command script(
        String name, String text, @Nullable Duration limit, String... arguments) {
      return new Command(
          Stream.concat(Stream.of(SH, "-c", text, name), Stream.of(arguments)).toList(),
          null,
          limit);
    }

    public Command reading(@Nullable String text) {
      return new Command(words, text, limit, confined, hasty);
    }

    /**
     * For a command that only looks. Under a timer, it stays in the service's sandbox, which saves
     * starting a unit on the node, but forbids setuid programs in a container.
     */
    public Command inSandbox() {
      return new Command(words, input, limit, true, hasty);
    }

    /**
     * For a command that is soon repeated anyway. A guest agent that misses one call isn't asked
     * again, so it only costs the 3 to 5 s for which Proxmox waits. A slow command isn't affected.
     */
    public Command inHaste() {
      return new Command(words, input, limit, confined, true);
    }
  }

  /**
   * How a command has ended.
   *
   * @param exitCode always the command's own; 128 and more for a signal, 127 if it wasn't found
   * @param cut true if it printed more than has arrived
   */
  public record Result(int exitCode, String output, String errors, boolean cut) {
    public boolean ok() {
      return exitCode == 0;
    }

    /**
     * @param subject begins the message, such as "the command"
     * @throws IOException with the exit code and the last line of the errors, if it has failed
     */
    public Result orFail(String subject) throws IOException {
      if (!ok()) {
        String last = lastLine(errors);
        throw new IOException(
            subject + " exits with " + exitCode + (last.isEmpty() ? "" : ": " + last));
      }
      return this;
    }
  }

  /**
   * The command never began. The message is a fragment that says what is missing. If Proxmox has
   * refused, its exception is the cause.
   */
  public static final class Unavailable extends IOException {
    private final boolean inGuest;

    /** For a reason outside the guest, such as a missing right. */
    public Unavailable(String message) {
      this(message, false, null);
    }

    Unavailable(String message, boolean inGuest, @Nullable Throwable cause) {
      super(message, cause);
      this.inGuest = inGuest;
    }

    /** True if the guest was reached, but is stopped, or has no shell or no working agent. */
    public boolean isInGuest() {
      return inGuest;
    }
  }

  /** The command may have run, or still runs: it took too long, or its answer was lost. */
  public static final class Unanswered extends IOException {
    private final boolean late;

    private Unanswered(String message, boolean late, @Nullable Throwable cause) {
      super(message, cause);
      this.late = late;
    }

    static Unanswered lost(String reason, @Nullable Throwable cause) {
      return new Unanswered(reason, false, cause);
    }

    static Unanswered late(Duration limit, boolean stopped) {
      return new Unanswered(
          "the command didn't end within "
              + seconds(limit)
              + (stopped ? " s, and was stopped" : " s, and may still run"),
          true,
          null);
    }

    /** True if it has exceeded its limit; false if the answer was lost. */
    public boolean isLate() {
      return late;
    }
  }

  /**
   * The thread was interrupted, and the command is known to run no more. What it has detached, such
   * as a service, goes on.
   */
  public static final class Stopped extends InterruptedException {}

  /**
   * Runs a command, and keeps the first 4 MiB of its output and of its errors.
   *
   * @throws IOException only {@link Unavailable} and {@link Unanswered}
   * @throws InterruptedException if the thread is interrupted; {@link Stopped} if that has ended
   *     the command
   */
  public Result run(GuestLocation guest, Command command) throws IOException, InterruptedException {
    return run(guest, command, null);
  }

  /**
   * @param in replaces the command's input, as for {@link #stream}
   */
  public Result run(GuestLocation guest, Command command, @Nullable InputStream in)
      throws IOException, InterruptedException {
    var output = new KeptBytes(KEPT);
    var errors = new KeptBytes(KEPT);
    Result end = stream(guest, command, in, output, errors);
    return new Result(
        end.exitCode(),
        output.text(),
        errors.text(),
        end.cut() || output.isCut() || errors.isCut());
  }

  /**
   * Runs a command with bytes, which stay unchanged. A container's flow as they come, without a
   * limit. A VM's agent takes the whole input first, at most 64 MiB, and the first 16 MiB of each
   * stream follow at the end.
   *
   * @param in replaces the command's input. A thread may go on waiting for it after the end
   * @return the end, with empty texts
   * @throws IOException {@link Unavailable}, {@link Unanswered}, or the failure of one of the given
   *     streams, which ends the command
   * @throws InterruptedException if the thread is interrupted; {@link Stopped} if that has ended
   *     the command
   */
  public Result stream(
      GuestLocation guest,
      Command command,
      @Nullable InputStream in,
      OutputStream out,
      OutputStream err)
      throws IOException, InterruptedException {
    String text = command.input();
    InputStream input =
        in != null || text == null ? in : new ByteArrayInputStream(text.getBytes(UTF_8));
    return switch (guest.type()) {
      case LXC -> containers.run(guest, command, input, out, err);
      case QEMU -> vms.run(guest, command, input, out, err);
    };
  }

  /**
   * Gives this process's terminal to root's shell in a container, or to a VM's serial console, and
   * returns the exit code. The container gets a terminal of its own, which lxc-attach relays.
   *
   * @param terminal the kind of terminal, as in TERM
   */
  public int enter(GuestLocation guest, String terminal) throws IOException, InterruptedException {
    String vmid = Integer.toString(guest.vmid());
    return nodes.interact(
        guest.node(),
        switch (guest.type()) {
          case LXC ->
              List.of(
                  "lxc-attach",
                  "-n",
                  vmid,
                  "--clear-env",
                  "-v",
                  "TERM=" + terminal.replaceAll("[^\\w.+-]", ""),
                  "--",
                  SH,
                  "-c",
                  LOGIN + ROOTS_SHELL);
          case QEMU -> List.of("/usr/sbin/qm", "terminal", vmid);
        });
  }

  /**
   * True if the guest is a VM whose agent says that it runs Windows, where no script works.
   *
   * @throws Unavailable if the agent can't be asked
   */
  public boolean isWindows(GuestLocation guest) throws Unavailable {
    return switch (guest.type()) {
      case LXC -> false;
      case QEMU -> vms.isWindows(guest);
    };
  }

  static long seconds(Duration limit) {
    return Math.max(1, Math.ceilDiv(limit.toMillis(), 1000));
  }

  static String lastLine(String text) {
    String all = text.strip();
    return all.substring(all.lastIndexOf('\n') + 1).strip();
  }
}
