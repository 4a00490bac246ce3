package pivm.proxmox.files;

import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermission;
import java.util.Set;

/**
 * Replaces a file in a folder that exists. Readers see the old content or the new, even after a
 * kill or power failure. The content is written to a draft that only its owner can read.
 */
public final class AtomicFile {
  /** A glob for the drafts that a killed process may leave in the file's folder. */
  public static final String DRAFTS = ".new-*.tmp";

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

  /** The file has its mode from the moment it appears. */
  public static void replace(Path file, byte[] content, Set<PosixFilePermission> mode)
      throws IOException {
    replace(
        file,
        content,
        draft -> {
          Files.setPosixFilePermissions(draft, mode);
          return true;
        });
  }

  /** Returns false if the draft wasn't accepted. */
  public static boolean replace(Path file, byte[] content, Finish finish) throws IOException {
    Path folder = file.toAbsolutePath().resolveSibling("");
    Path draft = Files.createTempFile(folder, ".new-", ".tmp");
    try {
      overwrite(draft, content);
      if (!finish.accepts(draft)) {
        return false;
      }
      rename(draft, file);
      return true;
    } finally {
      Files.deleteIfExists(draft);
    }
  }

  /** Puts a draft that is already flushed in the place of a file in the same folder. */
  public static void rename(Path draft, Path file) throws IOException {
    Files.move(draft, file, StandardCopyOption.ATOMIC_MOVE);
    sync(file.toAbsolutePath().resolveSibling(""));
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
