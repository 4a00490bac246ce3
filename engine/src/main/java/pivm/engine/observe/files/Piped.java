package pivm.engine.observe.files;

import java.io.BufferedInputStream;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.Pipe;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** Lets one thread read what another writes. */
final class Piped extends FilterInputStream {
  @FunctionalInterface
  interface Writer {
    /** Leaves the stream open, or its failure could pass for the end. */
    void writeTo(OutputStream out) throws IOException, InterruptedException;
  }

  private final Thread thread;
  private volatile @Nullable IOException failure;

  private Piped(Pipe pipe, Writer writer) {
    super(new BufferedInputStream(Channels.newInputStream(pipe.source()), 1 << 16));
    thread = Thread.ofPlatform().daemon().unstarted(() -> write(pipe, writer));
  }

  /** The stream ends with the writer's failure, if any. Closing it stops the writer. */
  static InputStream from(Writer writer) throws IOException {
    var piped = new Piped(Pipe.open(), writer);
    piped.thread.start();
    return piped;
  }

  private void write(Pipe pipe, Writer writer) {
    try (Pipe.SinkChannel sink = pipe.sink()) {
      try {
        writer.writeTo(Channels.newOutputStream(sink));
      } catch (IOException | InterruptedException | RuntimeException failed) {
        failure = new IOException(String.valueOf(failed.getMessage()).strip(), failed);
      }
    } catch (IOException closed) {
      // The reader has gone.
    }
  }

  @Override
  public int read() throws IOException {
    return checked(super.read());
  }

  @Override
  public int read(byte[] bytes, int from, int length) throws IOException {
    return checked(super.read(bytes, from, length));
  }

  /** A pipe can't seek. */
  @Override
  public long skip(long count) throws IOException {
    return Math.max(0, read(new byte[Math.clamp(count, 0, 1 << 16)]));
  }

  private int checked(int result) throws IOException {
    IOException failed = failure;
    if (result < 0 && failed != null) {
      throw failed;
    }
    return result;
  }

  @Override
  public void close() throws IOException {
    super.close();
    thread.interrupt();
    try {
      // A node gets the time to clean up.
      thread.join(Duration.ofSeconds(10));
    } catch (InterruptedException stopped) {
      Thread.currentThread().interrupt();
    }
  }
}
