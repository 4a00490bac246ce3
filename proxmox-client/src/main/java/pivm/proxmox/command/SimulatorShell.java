package pivm.proxmox.command;

import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * Sends commands to the simulator's nodes over a local socket. It never starts a process, so even a
 * command that the simulator doesn't know can't run on this machine.
 */
record SimulatorShell(Path socket) implements NodeShell {
  // The kinds of messages that the simulator sends.
  private static final int OUT = 1;
  private static final int ERR = 2;
  private static final int EXIT = 3;
  private static final int READ = 4;

  @Override
  public boolean reaches(String node) {
    return true;
  }

  @Override
  public int stream(
      String node, Task task, @Nullable InputStream in, OutputStream out, OutputStream err)
      throws IOException, InterruptedException {
    List<String> words = new ArrayList<>(List.of("ssh", "root@" + node, "--"));
    task.command().forEach(word -> words.add(NodeCommand.quoted(word)));
    return send(words, task, in, out, err);
  }

  /** Runs a command on the first node. The folder of its program doesn't count. */
  int send(
      List<String> command, Task task, @Nullable InputStream in, OutputStream out, OutputStream err)
      throws IOException, InterruptedException {
    var words = new ArrayList<>(command);
    words.set(0, command.getFirst().substring(command.getFirst().lastIndexOf('/') + 1));
    var exchange =
        new FutureTask<>(() -> {
          try (InputStream own = task.open()) {
            return exchange(words, new BufferedInputStream(in == null ? own : in), out, err);
          }
        });
    // The caller's input may be a terminal, which would block a virtual thread's carrier.
    (in == null ? Thread.ofVirtual() : Thread.ofPlatform().daemon()).start(exchange);
    Duration limit = task.limit();
    try {
      return limit == null ? exchange.get() : exchange.get(limit.toMillis(), TimeUnit.MILLISECONDS);
    } catch (TimeoutException late) {
      return Result.TIMED_OUT;
    } catch (ExecutionException broken) {
      throw switch (broken.getCause()) {
        case BrokenStream callers -> callers;
        case EOFException _ -> new Lost("the simulator doesn't answer", broken);
        case null, default -> new IOException("the simulator doesn't answer", broken);
      };
    } finally {
      exchange.cancel(true);
    }
  }

  private int exchange(List<String> words, InputStream input, OutputStream out, OutputStream err)
      throws IOException {
    try (SocketChannel channel = SocketChannel.open(UnixDomainSocketAddress.of(socket))) {
      var from = new DataInputStream(new BufferedInputStream(Channels.newInputStream(channel)));
      var to = new DataOutputStream(new BufferedOutputStream(Channels.newOutputStream(channel)));
      to.writeInt(words.size());
      for (String word : words) {
        write(to, word.getBytes(StandardCharsets.UTF_8));
      }
      while (true) {
        to.flush();
        int kind = from.readByte();
        switch (kind) {
          case OUT, ERR -> pass(from.readNBytes(from.readInt()), kind == OUT ? out : err);
          case READ -> write(to, line(input));
          case EXIT -> {
            return from.readInt();
          }
          default -> throw new IOException("unknown message " + kind);
        }
      }
    }
  }

  private static void pass(byte[] bytes, OutputStream to) throws BrokenStream {
    try {
      to.write(bytes);
      to.flush();
    } catch (IOException closed) {
      throw new BrokenStream(closed);
    }
  }

  /** Returns the next line, including its line break; no bytes at the end of the input. */
  private static byte[] line(InputStream input) throws IOException {
    var line = new ByteArrayOutputStream();
    for (int octet = input.read(); octet >= 0; octet = input.read()) {
      line.write(octet);
      if (octet == '\n') {
        break;
      }
    }
    return line.toByteArray();
  }

  private static void write(DataOutputStream to, byte[] bytes) throws IOException {
    to.writeInt(bytes.length);
    to.write(bytes);
  }
}
