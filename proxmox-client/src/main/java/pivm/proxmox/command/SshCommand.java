package pivm.proxmox.command;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.ArrayDeque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** One command over a shared login. It separates the command's bytes from what surrounds them. */
final class SshCommand {
  /** Whatever a login script prints comes before this line. */
  static final String BEGIN = "-- pivm: begin --";

  /** Follows a command whose exit code is the one with which ssh reports a lost connection. */
  static final String ENDED = "-- pivm: ended --";

  private static final String NO_SESSION = "Session open refused by peer";

  /** If a command never begins, the last lines before it say why. */
  private static final int LINES_OF_A_REFUSAL = 4;

  private final CompletableFuture<Boolean> begun = new CompletableFuture<>();
  private final Part output;
  private final Part errors;

  SshCommand(OutputStream out, OutputStream err) {
    this.output = new Part(out, "");
    this.errors = new Part(err, ENDED + "\n");
  }

  /** Returns the exit code of ssh. */
  int run(List<String> line, NodeShell.Task task, @Nullable InputStream in)
      throws IOException, InterruptedException {
    int code;
    try {
      code = RunningCommand.run(line, task, in == null ? null : afterBegin(in), output, errors);
    } finally {
      begun.complete(false);
    }
    try {
      if (code != NodeShell.Result.NO_SSH) {
        output.finish(errors.to);
        errors.finish(errors.to);
      }
    } catch (IOException closed) {
      throw new NodeShell.BrokenStream(closed);
    }
    return code;
  }

  /** A stream can't be read twice, so a session that is refused mustn't get any of it. */
  private InputStream afterBegin(InputStream in) {
    return new FilterInputStream(in) {
      @Override
      public int read(byte[] bytes, int from, int length) throws IOException {
        return begun.join() ? super.read(bytes, from, length) : -1;
      }
    };
  }

  /** True if ssh's code for a lost connection was the command's own. */
  boolean hasEnded() {
    return errors.held().equals(ENDED + "\n");
  }

  /** True if sshd had no room for the session, so that the command never began. */
  boolean wasRefused() {
    return !begun.join() && errors.before().contains(NO_SESSION);
  }

  /** One of the two streams. Each character of its texts stands for a byte. */
  private final class Part extends OutputStream {
    private final OutputStream to;
    private final String trailer;
    private final ArrayDeque<String> skipped = new ArrayDeque<>();
    private final StringBuilder line = new StringBuilder();
    private boolean passes;

    /** The latest bytes, as long as they may be the trailer. */
    private String held = "";

    Part(OutputStream to, String trailer) {
      this.to = to;
      this.trailer = trailer;
    }

    @Override
    public void write(int one) throws IOException {
      write(new byte[] {(byte) one}, 0, 1);
    }

    @Override
    public synchronized void write(byte[] bytes, int from, int length) throws IOException {
      int at = from;
      while (!passes && at < from + length) {
        skip((char) (bytes[at++] & 0xff));
      }
      if (trailer.isEmpty()) {
        to.write(bytes, at, from + length - at);
        return;
      }
      String all = held + new String(bytes, at, from + length - at, ISO_8859_1);
      int kept = Math.min(all.length(), trailer.length());
      while (!all.endsWith(trailer.substring(0, kept))) {
        kept--;
      }
      held = all.substring(all.length() - kept);
      to.write(all.getBytes(ISO_8859_1), 0, all.length() - kept);
    }

    private void skip(char one) {
      if (one != '\n') {
        if (line.length() < 1 << 12) {
          line.append(one);
        }
        return;
      }
      if (BEGIN.contentEquals(line)) {
        passes = true;
        begun.complete(true);
      } else if (skipped.add(line + "\n") && skipped.size() > LINES_OF_A_REFUSAL) {
        skipped.removeFirst();
      }
      line.setLength(0);
    }

    @Override
    public void flush() throws IOException {
      to.flush();
    }

    synchronized String held() {
      return held;
    }

    synchronized String before() {
      return passes ? "" : String.join("", skipped) + line;
    }

    void finish(OutputStream err) throws IOException {
      to.write(held().getBytes(ISO_8859_1));
      err.write(before().getBytes(ISO_8859_1));
      err.flush();
    }
  }
}
