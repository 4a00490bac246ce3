package pivm.proxmox.command;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.function.Consumer;

/** Reads one of a command's streams as lines of text, whichever way they end. */
final class CommandText extends OutputStream {
  /** Enough for the output of any of PIVM's scripts, yet many can run at once. */
  static final int USUAL = 4 << 20;

  /** The maximum length of a forwarded line; longer lines are truncated. */
  private static final int LONGEST_LINE = 1 << 16;

  /** Runs a command, and returns its exit code. */
  @FunctionalInterface
  interface Source {
    int writeTo(OutputStream out, OutputStream err) throws IOException, InterruptedException;
  }

  private final Consumer<String> lines;
  private final int most;
  private final ByteArrayOutputStream captured = new ByteArrayOutputStream();
  private final ByteArrayOutputStream line = new ByteArrayOutputStream();
  private int before = '\n';

  private CommandText(Consumer<String> lines, int most) {
    this.lines = lines;
    this.most = most;
  }

  /**
   * @param most the bytes to keep of each stream, because a program may print endlessly
   */
  static NodeShell.Result of(Consumer<String> lines, int most, Source command)
      throws IOException, InterruptedException {
    var output = new CommandText(lines, most);
    var errors = new CommandText(lines, most);
    int code = command.writeTo(output, errors);
    return new NodeShell.Result(code, output.whole(), errors.whole());
  }

  @Override
  public void write(int one) {
    write(new byte[] {(byte) one}, 0, 1);
  }

  @Override
  public synchronized void write(byte[] bytes, int from, int length) {
    int start = from;
    for (int at = from; at < from + length; at++) {
      int one = bytes[at];
      if (one == '\n' || one == '\r') {
        append(bytes, start, at - start);
        start = at + 1;
        if (one != '\n' || before != '\r') {
          endLine();
        }
      }
      before = one;
    }
    append(bytes, start, from + length - start);
  }

  private void append(byte[] bytes, int from, int length) {
    captured.write(bytes, from, Math.min(length, most - captured.size()));
    line.write(bytes, from, Math.min(length, LONGEST_LINE - line.size()));
  }

  private void endLine() {
    if (captured.size() < most) {
      captured.write('\n');
    }
    synchronized (lines) {
      lines.accept(line.toString(StandardCharsets.UTF_8));
    }
    line.reset();
  }

  private synchronized String whole() {
    if (line.size() > 0) {
      endLine();
    }
    return captured.toString(StandardCharsets.UTF_8);
  }
}
