package pivm.cli.serve;

import java.io.IOException;
import java.io.OutputStream;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Map;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import java.util.stream.Stream;
import jdk.net.ExtendedSocketOptions;
import org.jspecify.annotations.Nullable;
import pivm.cli.CommandLineInterface;
import pivm.cli.terminal.CommandCall;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.engine.model.settings.SettingSource;
import pivm.engine.store.OwnerOnly;
import pivm.engine.workspace.StateFolder;

/**
 * Runs read-only commands in an already running process, on behalf of launchers started by the same
 * user. This avoids Java's start-up time. If this process refuses a command, the launcher starts a
 * new process for that command.
 */
public final class CommandSocket implements AutoCloseable {
  private static final int MOST_COMMANDS = 4;
  private static final long PAUSE_NANOS = 10_000_000;

  private final ServerSocketChannel channel;
  private final Path path;
  private final Object inode;
  private final Predicate<CommandCall> suitable;
  private final AtomicLong commands = new AtomicLong();
  private final ProcessContext here = ProcessContext.ofProcess();
  private final Semaphore room = new Semaphore(MOST_COMMANDS);

  private CommandSocket(ServerSocketChannel channel, Path path, Predicate<CommandCall> suitable)
      throws IOException {
    this.channel = channel;
    this.path = path;
    this.inode = inode(path);
    this.suitable = suitable;
  }

  /**
   * Starts listening. Returns null if that isn't possible, in which case launchers start new
   * processes.
   */
  public static @Nullable CommandSocket open(CommandCall call) {
    Path state = StateFolder.of(call.workspace());
    // The command must use the same state folder as this process, because a service can't write to
    // any other state folder.
    return open(
        state.resolve("serve").resolve("commands"),
        command -> StateFolder.of(command.workspace()).equals(state));
  }

  /**
   * Starts listening on the given socket.
   *
   * @param suitable tests whether this process can run a read-only command
   */
  static @Nullable CommandSocket open(Path path, Predicate<CommandCall> suitable) {
    try {
      OwnerOnly.makeFolder(path.resolveSibling(""));
      Files.setPosixFilePermissions(
          path.resolveSibling(""), PosixFilePermissions.fromString("rwx------"));
      Files.deleteIfExists(path);
      var channel = ServerSocketChannel.open(StandardProtocolFamily.UNIX);
      try {
        channel.bind(UnixDomainSocketAddress.of(path));
        Files.setPosixFilePermissions(path, PosixFilePermissions.fromString("rw-------"));
        var socket = new CommandSocket(channel, path, suitable);
        Thread.ofPlatform().daemon().name("commands").start(socket::accept);
        Runtime.getRuntime().addShutdownHook(Thread.ofPlatform().unstarted(socket::close));
        return socket;
      } catch (IOException unusable) {
        channel.close();
        return null;
      }
    } catch (IOException unusable) {
      return null;
    }
  }

  private static Object inode(Path path) throws IOException {
    return Files.getAttribute(path, "unix:ino", LinkOption.NOFOLLOW_LINKS);
  }

  private void accept() {
    while (channel.isOpen()) {
      try {
        SocketChannel caller = channel.accept();
        // Virtual threads can be interrupted while they wait for the network.
        Thread.ofVirtual().name("command").start(() -> answer(caller));
      } catch (ClosedChannelException ended) {
        return;
      } catch (IOException tooMany) {
        LockSupport.parkNanos(PAUSE_NANOS);
      }
    }
  }

  private void answer(SocketChannel caller) {
    try (caller) {
      ForwardedCommand command = ForwardedCommand.read(Channels.newInputStream(caller));
      if (!isOwn(caller) || !here.suit(command) || !isReadOnly(command) || !room.tryAcquire()) {
        send(caller, 'n', new byte[0], 0, 0);
        return;
      }
      try {
        run(command, caller);
      } finally {
        commands.incrementAndGet();
        room.release();
      }
    } catch (IOException gone) {
      // The launcher has exited, or is running the command itself.
    }
  }

  private static boolean isOwn(SocketChannel caller) throws IOException {
    String user = caller.getOption(ExtendedSocketOptions.SO_PEERCRED).user().getName();
    return user.equals(System.getProperty("user.name"));
  }

  private boolean isReadOnly(ForwardedCommand command) {
    Predicate<String> ownFile = text -> ProcessFiles.isNamedIn(text, command.directory());
    Stream<String> variables =
        command.environment().entrySet().stream()
            .filter(one -> one.getKey().startsWith("PIVM_"))
            .map(Map.Entry::getValue);
    if (Stream.concat(Stream.of(command.arguments()), variables).anyMatch(ownFile)) {
      return false;
    }
    var discard = OutputStream.nullOutputStream();
    try {
      CommandCall call =
          new CommandLineInterface(command.shell(discard, discard))
              .parseReadOnly(command.arguments());
      return call != null
          && suitable.test(call)
          && call.settings().all().stream()
              .filter(one -> one.source() instanceof SettingSource.File)
              .noneMatch(one -> ownFile.test(String.valueOf(one.text())));
    } catch (PivmException wrong) {
      return false;
    }
  }

  private static void run(ForwardedCommand command, SocketChannel caller) throws IOException {
    send(caller, 'y', new byte[0], 0, 0);
    Thread runs = Thread.currentThread();
    Thread.ofVirtual().start(() -> endWith(caller, runs));
    var shell = command.shell(new ChunkedOutput(caller, 'o'), new ChunkedOutput(caller, 'e'));
    ExitCode exit = new CommandLineInterface(shell).run(command.arguments());
    byte[] code = Integer.toString(exit.code()).getBytes(StandardCharsets.US_ASCII);
    send(caller, 'x', code, 0, code.length);
  }

  /**
   * Interrupts the command when the launcher exits. The launcher sends no further data after the
   * command, so reading from the socket blocks until the launcher exits.
   */
  private static void endWith(SocketChannel caller, Thread command) {
    try {
      caller.read(ByteBuffer.allocate(1));
    } catch (IOException ended) {
      // The launcher has exited too.
    }
    command.interrupt();
  }

  /** Sends a block of output: its type, its length and the data. */
  private static void send(SocketChannel to, char kind, byte[] bytes, int from, int length)
      throws IOException {
    ByteBuffer piece =
        ByteBuffer.allocate(5 + length)
            .put((byte) kind)
            .putInt(length)
            .put(bytes, from, length)
            .flip();
    synchronized (to) {
      while (piece.hasRemaining()) {
        to.write(piece);
      }
    }
  }

  /** One of the command's output streams. */
  private static final class ChunkedOutput extends OutputStream {
    private final SocketChannel to;
    private final char kind;

    ChunkedOutput(SocketChannel to, char kind) {
      this.to = to;
      this.kind = kind;
    }

    @Override
    public void write(int one) throws IOException {
      write(new byte[] {(byte) one}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int from, int length) throws IOException {
      send(to, kind, bytes, from, length);
    }
  }

  /** Returns the number of commands that have ended. */
  long commands() {
    return commands.get();
  }

  boolean isBusy() {
    return room.availablePermits() < MOST_COMMANDS;
  }

  /** Returns false if the socket was deleted or replaced, or if PIVM was upgraded or removed. */
  boolean isCurrent() {
    try {
      return inode(path).equals(inode) && ProcessContext.ofProcess().equals(here);
    } catch (IOException gone) {
      return false;
    }
  }

  /** Deletes the socket, unless another manager has replaced it in the meantime. */
  @Override
  public void close() {
    try {
      channel.close();
      if (Files.exists(path, LinkOption.NOFOLLOW_LINKS) && inode(path).equals(inode)) {
        Files.deleteIfExists(path);
      }
    } catch (IOException left) {
      // If the file is left behind, launchers fail to connect to it and start a new process
      // instead.
    }
  }
}
