package pivm.gitops.agent;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import pivm.engine.store.OwnerOnly;

/**
 * Ensures that only one agent at a time works on a machine: either the one in the service or the
 * one in the web server. When the process that holds the lock ends, the other agent takes over.
 */
final class AgentLock implements AutoCloseable {
  private final Path file;
  private @Nullable FileChannel channel;

  AgentLock(Path file) {
    this.file = file;
  }

  /** Returns true if this agent has the lock. */
  boolean taken() {
    if (channel != null) {
      return true;
    }
    try {
      FileChannel opened = OwnerOnly.open(file);
      FileLock lock = lock(opened);
      if (lock == null) {
        opened.close();
        return false;
      }
      channel = opened;
      return true;
    } catch (IOException unwritable) {
      throw new UncheckedIOException(file + " can't be written", unwritable);
    }
  }

  private static @Nullable FileLock lock(FileChannel opened) throws IOException {
    try {
      return opened.tryLock();
    } catch (OverlappingFileLockException inThisProcess) {
      return null;
    }
  }

  @Override
  public void close() {
    try {
      if (channel != null) {
        channel.close();
      }
    } catch (IOException closed) {
      throw new UncheckedIOException(closed);
    }
  }
}
