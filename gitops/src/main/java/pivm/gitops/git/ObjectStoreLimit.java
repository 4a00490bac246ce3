package pivm.gitops.git;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Limits how much git's object folder can grow while a command runs, because git itself accepts any
 * amount of data.
 *
 * @param most the limit in bytes, including the existing files
 */
record ObjectStoreLimit(Path folder, long most) {
  private static final int POLL_MILLIS = 500;

  /** Creates a limit that lets a folder grow by the given number of bytes. */
  static ObjectStoreLimit by(Path folder, long bytes) {
    return new ObjectStoreLimit(folder, size(folder) + bytes);
  }

  /**
   * Waits for a process to end, but stops waiting if the folder exceeds the limit.
   *
   * @return true if it exceeded the limit; its unfinished files are deleted
   */
  boolean exceededBy(Process process, Duration timeout) throws InterruptedException {
    long end = System.nanoTime() + timeout.toNanos();
    while (System.nanoTime() < end) {
      if (process.waitFor(POLL_MILLIS, TimeUnit.MILLISECONDS)) {
        return false;
      }
      if (size(folder) > most) {
        process.descendants().forEach(ProcessHandle::destroyForcibly);
        process.destroyForcibly().waitFor();
        clear();
        return true;
      }
    }
    return false;
  }

  private static long size(Path folder) {
    long size = 0;
    for (Path file : files(folder)) {
      size += file.toFile().length();
    }
    return size;
  }

  private static List<Path> files(Path folder) {
    try (Stream<Path> files = Files.walk(folder)) {
      return files.filter(Files::isRegularFile).toList();
    } catch (IOException | UncheckedIOException moving) {
      // Git renames and deletes files while it works; the next check sees the result.
      return List.of();
    }
  }

  private void clear() {
    for (Path file : files(folder)) {
      if (file.toFile().getName().startsWith("tmp_")) {
        // If a file can't be deleted now, git will clean it up later.
        file.toFile().delete();
      }
    }
  }
}
