package pivm.cli;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.List;
import java.util.Queue;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A user at a terminal, who types each line once the matching question appears. The input ends
 * after the last line.
 */
final class Typist extends InputStream {

  /**
   * A line of input.
   *
   * @param after text that must appear after the previous answer
   */
  record Line(String after, Supplier<String> text) {
    Line(String after, String text) {
      this(after, () -> text);
    }
  }

  private static final Pattern PROMPT = Pattern.compile("Type (\\S+?)(?::| to)[^\n]*$");

  /** Ends the input of a program that keeps asking. */
  private static final int MOST_ANSWERS = 20;

  private final Queue<Line> lines;
  private final Screen screen = new Screen();
  private byte[] typed = new byte[0];
  private int at;
  private int answered;

  Typist(Line... lines) {
    this.lines = new ArrayDeque<>(List.of(lines));
  }

  /** A reader who types what each question asks for. The answers appear on the screen. */
  static Typist agreeing() {
    var typist = new Typist();
    typist.lines.addAll(Collections.nCopies(MOST_ANSWERS, new Line("", typist::agree)));
    return typist;
  }

  private String agree() {
    Matcher prompt = PROMPT.matcher(screen.toString(StandardCharsets.UTF_8));
    String word = prompt.find() ? prompt.group(1) : "";
    screen.writeBytes((word + "\n").getBytes(StandardCharsets.UTF_8));
    return word;
  }

  /** Receives the program's output. */
  ByteArrayOutputStream screen() {
    return screen;
  }

  /** Runs an action after the terminal has shown a text a number of times. */
  void whenShown(String text, int times, Runnable action) {
    Thread.ofVirtual()
        .start(() -> {
          try {
            int from = 0;
            for (int i = 0; i < times; i++) {
              from = screen.await(text, from);
            }
            action.run();
          } catch (IOException interrupted) {
            throw new UncheckedIOException(interrupted);
          }
        });
  }

  @Override
  public int read() throws IOException {
    byte[] one = new byte[1];
    return read(one, 0, 1) < 0 ? -1 : one[0];
  }

  /** Returns at most one line, like a terminal. */
  @Override
  public int read(byte[] into, int from, int length) throws IOException {
    if (at == typed.length) {
      Line next = lines.poll();
      if (next == null) {
        return -1;
      }
      answered = screen.await(next.after(), answered);
      typed = (next.text().get() + "\n").getBytes(StandardCharsets.UTF_8);
      at = 0;
    }
    int count = Math.min(length, typed.length - at);
    System.arraycopy(typed, at, into, from, count);
    at += count;
    return count;
  }

  private static final class Screen extends ByteArrayOutputStream {
    @Override
    public synchronized void write(byte[] bytes, int from, int length) {
      super.write(bytes, from, length);
      notifyAll();
    }

    @Override
    public synchronized void write(int one) {
      super.write(one);
      notifyAll();
    }

    /** Waits for a text and returns the position after it. */
    synchronized int await(String text, int from) throws IOException {
      try {
        while (true) {
          int found = toString(StandardCharsets.UTF_8).indexOf(text, from);
          if (found >= 0) {
            return found + text.length();
          }
          wait();
        }
      } catch (InterruptedException ended) {
        Thread.currentThread().interrupt();
        throw new InterruptedIOException();
      }
    }
  }
}
