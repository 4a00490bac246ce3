package pivm.proxmox.files;

import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;

/**
 * Replaces a file in a folder that exists. Readers see the old content or the new, even after a
 * kill or power failure. The content is written to a draft that only its owner can read.
 */
public final class AtomicFile {

  /** Gives the complete draft its mode or owner, before it takes the file's place. */
  @FunctionalInterface
  public interface Finish {
    /** Returns false to leave the file as it is. */
    boolean accepts(Path draft) throws IOException;
  }

  private AtomicFile() {}

  /** Only the owner can read the new file. */
  public static void replace(Path file, byte[] content) throws IOException {
    replace(file, content, _ -> true);
  }

  /** Returns false if the draft wasn't accepted. */
  public static boolean replace(Path file, byte[] content, Finish finish) throws IOException {
    Path folder = file.toAbsolutePath().resolveSibling("");
    Path draft = Files.createTempFile(folder, ".pivm-", ".tmp");
    try {
      overwrite(draft, content);
      if (!finish.accepts(draft)) {
        return false;
      }
      Files.move(draft, file, StandardCopyOption.ATOMIC_MOVE);
      sync(folder);
      return true;
    } finally {
      Files.deleteIfExists(draft);
    }
  }

  /** Writes to an existing file in place, and flushes it. This isn't atomic. */
  public static void overwrite(Path file, byte[] content) throws IOException {
    try (FileChannel channel =
        FileChannel.open(file, StandardOpenOption.WRITE, StandardOpenOption.TRUNCATE_EXISTING)) {
      Channels.newOutputStream(channel).write(content);
      channel.force(true);
    }
  }

  /** Flushes a folder's entries to disk, so that a new file in it survives a power failure. */
  public static void sync(Path folder) throws IOException {
    try (FileChannel entries = FileChannel.open(folder, StandardOpenOption.READ)) {
      entries.force(true);
    }
  }
}
