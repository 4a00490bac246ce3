package pivm.cli.terminal;

import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Wraps standard output when it is piped to a program that may stop reading, such as {@code head}.
 * If the program does stop, the command continues normally; any other write failure is an error.
 */
public final class PipedOutput extends FilterOutputStream {
  private static final Path OUTPUT = Path.of("/dev/fd/1");

  // See inode(7).
  private static final int FILE_TYPE = 0170000;
  private static final int PIPE = 0010000;

  private static volatile boolean left;

  PipedOutput(OutputStream to) {
    super(to);
  }

  @Override
  public void write(int one) throws IOException {
    write(new byte[] {(byte) one}, 0, 1);
  }

  @Override
  public void write(byte[] bytes, int from, int length) throws IOException {
    if (left) {
      return;
    }
    try {
      out.write(bytes, from, length);
    } catch (IOException failed) {
      if (!isPipe()) {
        throw failed;
      }
      left = true;
    }
  }

  /** True once nobody reads this process's standard output any more. */
  public static boolean isLeft() {
    return left;
  }

  private static boolean isPipe() throws IOException {
    return Files.exists(OUTPUT)
        && Files.getAttribute(OUTPUT, "unix:mode") instanceof Integer mode
        && (mode & FILE_TYPE) == PIPE;
  }
}
