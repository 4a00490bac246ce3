package pivm.engine.run.workers.image;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.zip.GZIPInputStream;
import pivm.engine.kinds.image.Compression;
import pivm.engine.model.manifest.Checksum;

/**
 * Decompresses files. Gzip is handled in Java. Other formats are handled by Debian's command-line
 * tools, which are faster than any Java library and always support the latest version of each
 * format.
 */
final class Unpacker {

  /** Checks the free space while a file is decompressed. */
  @FunctionalInterface
  interface SpaceCheck {
    /**
     * @throws IOException if the disk is full
     */
    void check(long written) throws IOException;
  }

  /**
   * Decompresses a file into a sparse file, and computes the checksum of the decompressed data.
   *
   * @return the SHA-256 checksum of the decompressed file
   * @throws IOException if the format is invalid or the disk is full
   */
  static Checksum unpack(Path from, Path to, Compression form, SpaceCheck check)
      throws IOException, InterruptedException {
    Files.deleteIfExists(to);
    if (form == Compression.GZ) {
      try (InputStream unpacked = new GZIPInputStream(Files.newInputStream(from), 1 << 16)) {
        return copy(unpacked, to, check);
      } catch (java.util.zip.ZipException wrong) {
        throw new IOException("is not a complete gz file: " + wrong.getMessage(), wrong);
      }
    }
    return byTool(from, to, form, check);
  }

  private static Checksum byTool(Path from, Path to, Compression form, SpaceCheck check)
      throws IOException, InterruptedException {
    String tool =
        switch (form) {
          case XZ -> "xz";
          case ZST -> "zstd";
          case BZ2 -> "bzip2";
          case GZ, NONE -> throw new IllegalArgumentException("no tool for " + form);
        };
    Path errorFile = Files.createTempFile(to.toAbsolutePath().getParent(), "unpack", ".err");
    Process process = null;
    try {
      process = start(List.of(tool, "-d", "-c", from.toString()), errorFile);
      Checksum checksum;
      try (InputStream unpacked = process.getInputStream()) {
        checksum = copy(unpacked, to, check);
      }
      if (process.waitFor() != 0) {
        String errorOutput = Files.readString(errorFile).strip();
        throw new IOException(
            "can't be unpacked: " + errorOutput.lines().findFirst().orElse(tool + " failed"));
      }
      return checksum;
    } finally {
      if (process != null) {
        process.destroyForcibly();
      }
      Files.deleteIfExists(errorFile);
    }
  }

  private static Process start(List<String> command, Path errorFile) throws IOException {
    try {
      return new ProcessBuilder(command)
          .redirectError(errorFile.toFile())
          .redirectInput(ProcessBuilder.Redirect.from(Path.of("/dev/null").toFile()))
          .start();
    } catch (IOException absent) {
      String tool = command.getFirst();
      String owner = tool.equals("xz") ? "xz-utils" : tool;
      throw new IOException(
          "can't be unpacked: "
              + tool
              + " is not installed here; install it with: apt install "
              + owner,
          absent);
    }
  }

  private static Checksum copy(InputStream from, Path to, SpaceCheck check)
      throws IOException, InterruptedException {
    long written = 0;
    try (var hashing = new StreamHasher("sha256");
        var out = new SparseFile(to)) {
      while (true) {
        byte[] buffer = hashing.buffer();
        int length = from.readNBytes(buffer, 0, buffer.length);
        if (length == 0) {
          break;
        }
        check.check(written + length);
        out.write(buffer, length);
        hashing.hash(buffer, length);
        written += length;
      }
      out.finish();
      return hashing.end();
    }
  }

  /** A sparse file: blocks of zeros take no disk space. */
  private static final class SparseFile implements AutoCloseable {
    private static final byte[] ZEROS = new byte[1 << 16];
    private final java.io.RandomAccessFile file;
    private long at;

    SparseFile(Path path) throws IOException {
      file = new java.io.RandomAccessFile(path.toFile(), "rw");
    }

    void write(byte[] bytes, int length) throws IOException {
      for (int from = 0; from < length; from += ZEROS.length) {
        int block = Math.min(ZEROS.length, length - from);
        if (!Arrays.equals(bytes, from, from + block, ZEROS, 0, block)) {
          file.seek(at);
          file.write(bytes, from, block);
        }
        at += block;
      }
    }

    void finish() throws IOException {
      file.setLength(at);
    }

    @Override
    public void close() throws IOException {
      file.close();
    }
  }

  private Unpacker() {}
}
