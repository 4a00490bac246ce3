package pivm.simulator.inside;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.time.Duration;
import java.util.List;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;
import pivm.simulator.state.Cluster;
import pivm.simulator.state.Guest;

/**
 * A command that runs in a guest. It has no thread: whoever holds the cluster's lock lets it {@link
 * #advance} until it has to wait, for the clock or for its input.
 */
public final class GuestProcess {
  /** What a command returns instead of an exit code, to be called again later. */
  static final int WAITS = -1;

  private static final int KILLED = 137;
  private static final int STOPPED = 143;

  private final Cluster cluster;
  private final Guest guest;
  private final long bootedMillis;
  private final List<String> words;
  private final ByteArrayOutputStream output = new ByteArrayOutputStream();
  private final ByteArrayOutputStream errors = new ByteArrayOutputStream();
  private byte @Nullable [] input;
  private @Nullable IntSupplier program;
  private boolean wantsInput;
  private @Nullable Long wakesMillis;
  private @Nullable Integer exitCode;

  public GuestProcess(Cluster cluster, Guest guest, List<String> words) {
    this.cluster = cluster;
    this.guest = guest;
    this.bootedMillis = guest.startedMillis();
    this.words = List.copyOf(words);
  }

  /** Runs it as far as it gets now. Returns its exit code; null while it waits. */
  public @Nullable Integer advance() {
    if (exitCode == null) {
      program = program != null ? program : Programs.of(this, words);
      boolean alive = guest.isRunning() && guest.startedMillis() == bootedMillis;
      int code = alive ? program.getAsInt() : KILLED;
      exitCode = code == WAITS ? null : code;
    }
    return exitCode;
  }

  public void stop() {
    if (exitCode == null) {
      exitCode = STOPPED;
    }
  }

  /** True if it waits for {@link #input}. */
  public boolean wantsInput() {
    return wantsInput;
  }

  public void input(byte[] all) {
    input = all.clone();
    wantsInput = false;
  }

  /** When its current wait ends at the latest; null if it doesn't wait for the clock. */
  public @Nullable Long wakesMillis() {
    return wakesMillis;
  }

  /** Returns what it has printed since the last call. */
  public byte[] takeOutput() {
    return take(output);
  }

  public byte[] takeErrors() {
    return take(errors);
  }

  private static byte[] take(ByteArrayOutputStream stream) {
    byte[] bytes = stream.toByteArray();
    stream.reset();
    return bytes;
  }

  Cluster cluster() {
    return cluster;
  }

  Guest guest() {
    return guest;
  }

  void out(String text) {
    out(text.getBytes(UTF_8));
  }

  void out(byte[] bytes) {
    output.writeBytes(bytes);
  }

  void err(byte[] bytes) {
    errors.writeBytes(bytes);
  }

  /** Prints a line of errors, and returns the exit code. */
  int fail(int code, String line) {
    err((line + "\n").getBytes(UTF_8));
    return code;
  }

  /** Returns the rest of the input; null if the command has to wait for it. */
  byte @Nullable [] read() {
    byte[] rest = input;
    wantsInput = rest == null;
    if (rest != null) {
      input = new byte[0];
    }
    return rest;
  }

  /** True while a condition holds, but no longer than the given time from the first call. */
  boolean waits(boolean condition, Duration longest) {
    long now = cluster.time().millis();
    if (wakesMillis == null) {
      wakesMillis = now + longest.toMillis();
    }
    if (!condition || now >= wakesMillis) {
      wakesMillis = null;
    }
    return wakesMillis != null;
  }
}
