package pivm.simulator.command;

import java.util.Iterator;
import org.jspecify.annotations.Nullable;

/** The standard streams of a command. */
public interface Terminal {

  /** Writes the text to standard output verbatim. */
  void out(String text);

  /** Writes the text to standard error verbatim. */
  void err(String text);

  /** Reads the next line of standard input; returns null at the end of the input. */
  @Nullable String line();

  /** Stores the output in memory. */
  final class Buffered implements Terminal {
    private final Iterator<String> input;
    private final StringBuilder output = new StringBuilder();
    private final StringBuilder errors = new StringBuilder();

    public Buffered() {
      this("");
    }

    /** Creates a terminal with the given input. */
    public Buffered(String input) {
      this.input = input.lines().iterator();
    }

    @Override
    public @Nullable String line() {
      return input.hasNext() ? input.next() : null;
    }

    @Override
    public void out(String text) {
      output.append(text);
    }

    @Override
    public void err(String text) {
      errors.append(text);
    }

    public String output() {
      return output.toString();
    }

    public String errors() {
      return errors.toString();
    }
  }
}
