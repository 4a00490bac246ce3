package pivm.proxmox.command;

import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;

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
  public Result run(String node, Task task, Consumer<String> lines)
      throws IOException, InterruptedException {
    List<String> words = new ArrayList<>(List.of("ssh", "root@" + node, "--"));
    task.command().forEach(word -> words.add(NodeCommand.quoted(word)));
    return send(words, task, lines);
  }

  /** Runs a command on the first node. */
  Result send(List<String> words, Task task, Consumer<String> lines)
      throws IOException, InterruptedException {
    var exchange = new FutureTask<>(() -> exchange(words, task, lines));
    Thread.ofVirtual().start(exchange);
    Duration limit = task.limit();
    try {
      return limit == null ? exchange.get() : exchange.get(limit.toMillis(), TimeUnit.MILLISECONDS);
    } catch (TimeoutException late) {
      return new Result(Result.TIMED_OUT, "", "");
    } catch (ExecutionException broken) {
      throw new IOException("the simulator doesn't answer", broken);
    } finally {
      exchange.cancel(true);
    }
  }

  private Result exchange(List<String> words, Task task, Consumer<String> lines)
      throws IOException {
    try (SocketChannel channel = SocketChannel.open(UnixDomainSocketAddress.of(socket));
        InputStream input = input(task)) {
      var from = new DataInputStream(new BufferedInputStream(Channels.newInputStream(channel)));
      var to = new DataOutputStream(new BufferedOutputStream(Channels.newOutputStream(channel)));
      to.writeInt(words.size());
      for (String word : words) {
        write(to, word.getBytes(StandardCharsets.UTF_8));
      }
      var output = new StringBuilder();
      var errors = new StringBuilder();
      while (true) {
        to.flush();
        int kind = from.readByte();
        switch (kind) {
          case OUT, ERR -> {
            var text = new String(from.readNBytes(from.readInt()), StandardCharsets.UTF_8);
            (kind == OUT ? output : errors).append(text);
            text.lines().forEach(lines);
          }
          case READ -> write(to, line(input));
          case EXIT -> {
            return new Result(from.readInt(), output.toString(), errors.toString());
          }
          default -> throw new IOException("unknown message " + kind);
        }
      }
    }
  }

  private static InputStream input(Task task) throws IOException {
    if (task.input() != null) {
      return new ByteArrayInputStream(task.input().getBytes(StandardCharsets.UTF_8));
    }
    return task.file() == null
        ? InputStream.nullInputStream()
        : new BufferedInputStream(Files.newInputStream(task.file()));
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
