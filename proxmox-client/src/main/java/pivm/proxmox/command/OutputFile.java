package pivm.proxmox.command;

import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;

/**
 * Takes a command's output in place of a pipe, which would break if PIVM were killed. Proxmox's
 * commands abort their task then (pve-common, PVE/RESTEnvironment.pm, {@code tee_worker}). Only the
 * owner can read the file, and it has no name once the command has started.
 */
final class OutputFile implements AutoCloseable {
  private static final long POLL_MILLIS = 50;
  private static final long ROOM = 128L << 20;

  private final Path path = Files.createTempFile("pivm-output-", "");

  OutputFile() throws IOException {}

  /** True if the folder for temporary files can take a command's output. */
  static boolean hasRoom() {
    Path folder = Path.of(System.getProperty("java.io.tmpdir"));
    return Files.isWritable(folder) && folder.toFile().getUsableSpace() > ROOM;
  }

  ProcessBuilder.Redirect redirect() {
    return ProcessBuilder.Redirect.appendTo(path.toFile());
  }

  /** Returns what a process writes, until it has ended. */
  InputStream following(Process process) throws IOException {
    InputStream file = Files.newInputStream(path);
    return new InputStream() {
      @Override
      public int read() throws IOException {
        byte[] one = new byte[1];
        return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
      }

      @Override
      public int read(byte[] buffer, int offset, int length) throws IOException {
        boolean ended = !process.isAlive();
        int count = file.read(buffer, offset, length);
        while (count < 0 && !ended) {
          ended = awaitEnd(process);
          count = file.read(buffer, offset, length);
        }
        return count;
      }

      @Override
      public void close() throws IOException {
        file.close();
      }
    };
  }

  private static boolean awaitEnd(Process process) throws InterruptedIOException {
    try {
      return process.waitFor(POLL_MILLIS, TimeUnit.MILLISECONDS);
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException();
    }
  }

  /** Removes the file's name. */
  @Override
  public void close() throws IOException {
    Files.deleteIfExists(path);
  }
}
