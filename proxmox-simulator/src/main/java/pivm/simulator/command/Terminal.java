package pivm.simulator.command;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import org.jspecify.annotations.Nullable;

/** The standard streams of a command. */
public interface Terminal {

  void out(byte[] bytes);

  void err(byte[] bytes);

  /** Reads the next line of standard input, with its line break; no bytes at the input's end. */
  byte[] read();

  /** Writes the text to standard output verbatim. */
  default void out(String text) {
    out(text.getBytes(UTF_8));
  }

  /** Writes the text to standard error verbatim. */
  default void err(String text) {
    err(text.getBytes(UTF_8));
  }

  /** Reads the next line of standard input; returns null at the end of the input. */
  default @Nullable String line() {
    byte[] line = read();
    return line.length == 0 ? null : new String(line, UTF_8).replaceFirst("\\r?\\n\\z", "");
  }

  /** Reads standard input to its end. */
  default byte[] rest() {
    var all = new ByteArrayOutputStream();
    for (byte[] line = read(); line.length > 0; line = read()) {
      all.writeBytes(line);
    }
    return all.toByteArray();
  }

  /** Stores the output in memory. */
  final class Buffered implements Terminal {
    private final InputStream input;
    private final ByteArrayOutputStream output = new ByteArrayOutputStream();
    private final ByteArrayOutputStream errors = new ByteArrayOutputStream();

    public Buffered() {
      this("");
    }

    /** Creates a terminal with the given input. */
    public Buffered(String input) {
      this(new ByteArrayInputStream(input.getBytes(UTF_8)));
    }

    public Buffered(InputStream input) {
      this.input = input;
    }

    @Override
    public byte[] read() {
      var line = new ByteArrayOutputStream();
      try {
        for (int one = input.read(); one >= 0; one = one == '\n' ? -1 : input.read()) {
          line.write(one);
        }
      } catch (IOException broken) {
        throw new UncheckedIOException(broken);
      }
      return line.toByteArray();
    }

    @Override
    public void out(byte[] bytes) {
      output.writeBytes(bytes);
    }

    @Override
    public void err(byte[] bytes) {
      errors.writeBytes(bytes);
    }

    public String output() {
      return output.toString(UTF_8);
    }

    public byte[] outputBytes() {
      return output.toByteArray();
    }

    public String errors() {
      return errors.toString(UTF_8);
    }
  }
}
