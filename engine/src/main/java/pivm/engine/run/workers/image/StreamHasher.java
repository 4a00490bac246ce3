package pivm.engine.run.workers.image;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingDeque;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingDeque;
import pivm.engine.model.manifest.Checksum;

/**
 * Computes a checksum in a separate thread, in parallel with reading and writing. Only one thread
 * may borrow buffers with {@link #buffer}. Each buffer is reused once its content has been hashed.
 */
final class StreamHasher implements AutoCloseable {
  static final int BUFFER = 1 << 18;

  /**
   * There are enough buffers for reading to continue while the JVM is still compiling the hash
   * function.
   */
  private static final int BUFFERS = 64;

  private static final Chunk LAST = new Chunk(new byte[0], -1);

  /** The used part of a buffer. */
  private static final class Chunk {
    final byte[] bytes;
    final int length;

    Chunk(byte[] bytes, int length) {
      this.bytes = bytes;
      this.length = length;
    }
  }

  private final MessageDigest digest;

  /** The most recently returned buffer is reused first, as it is still in the CPU cache. */
  private final BlockingDeque<byte[]> free = new LinkedBlockingDeque<>();

  private int allocatedBuffers;
  private final BlockingQueue<Chunk> full = new ArrayBlockingQueue<>(BUFFERS + 1);
  private final Thread thread;
  private final String algorithm;

  /**
   * @param algorithm a name used by {@link Checksum}
   */
  StreamHasher(String algorithm) {
    this.algorithm = algorithm;
    this.digest = digest(algorithm);
    this.thread = Thread.ofPlatform().daemon().name("hashing").start(this::work);
  }

  private static MessageDigest digest(String algorithm) {
    try {
      return MessageDigest.getInstance(new Checksum(algorithm, "").javaName());
    } catch (NoSuchAlgorithmException unknown) {
      throw new IllegalArgumentException("this Java has no " + algorithm, unknown);
    }
  }

  private void work() {
    try {
      for (Chunk chunk = full.take(); chunk != LAST; chunk = full.take()) {
        digest.update(chunk.bytes, 0, chunk.length);
        free.addFirst(chunk.bytes);
      }
    } catch (InterruptedException ended) {
      Thread.currentThread().interrupt();
    }
  }

  /** Returns an empty buffer; waits for one if hashing has fallen behind. */
  byte[] buffer() throws InterruptedException {
    byte[] back = free.pollFirst();
    if (back != null) {
      return back;
    }
    if (allocatedBuffers < BUFFERS) {
      allocatedBuffers++;
      return new byte[BUFFER];
    }
    return free.takeFirst();
  }

  /** Hashes the first bytes of a borrowed buffer. The caller must not modify it afterwards. */
  void hash(byte[] buffer, int length) throws InterruptedException {
    full.put(new Chunk(buffer, length));
  }

  /** Hashes the rest of a stream and returns the checksum of all data. */
  Checksum endOf(InputStream stream) throws IOException, InterruptedException {
    while (true) {
      byte[] buffer = buffer();
      int length = stream.read(buffer);
      if (length < 0) {
        return end();
      }
      hash(buffer, length);
    }
  }

  /** Returns the checksum of all data. */
  Checksum end() throws InterruptedException {
    full.put(LAST);
    thread.join();
    return new Checksum(algorithm, HexFormat.of().formatHex(digest.digest()));
  }

  @Override
  public void close() {
    thread.interrupt();
  }

  static Checksum of(Path file, String algorithm) throws IOException, InterruptedException {
    try (var hashing = new StreamHasher(algorithm);
        InputStream input = Files.newInputStream(file)) {
      return hashing.endOf(input);
    }
  }
}
