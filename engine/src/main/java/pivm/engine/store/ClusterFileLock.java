package pivm.engine.store;

import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributeView;
import java.nio.file.attribute.FileTime;
import java.time.Duration;

/**
 * A lock that prevents other nodes from changing PIVM's files in the cluster file system. That file
 * system has no file locks between nodes, but only one node can create a given folder in {@code
 * priv/lock}. A waiting node requests the lock by setting the folder's modification time to 0. If
 * the holder has crashed, the file system removes the folder two minutes after the first such
 * request (pve-cluster, {@code src/PVE/Cluster.pm cfs_lock}, {@code src/pmxcfs/memdb.c
 * memdb_lock_expired}).
 */
final class ClusterFileLock implements AutoCloseable {
  private static final Duration TIMEOUT = Duration.ofSeconds(150);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(100);
  private static final FileTime RELEASE = FileTime.fromMillis(0);

  private final Path lock;

  private ClusterFileLock(Path lock) {
    this.lock = lock;
  }

  /**
   * @throws IOException if the lock can't be acquired: nothing can be written without quorum
   */
  static ClusterFileLock take(Path pmxcfs) throws IOException {
    Path lock = pmxcfs.resolve("priv/lock/pivm");
    Files.createDirectories(lock.resolveSibling(""));
    for (long attempts = TIMEOUT.dividedBy(POLL_INTERVAL); attempts > 0; attempts--) {
      try {
        Files.createDirectory(lock);
        return new ClusterFileLock(lock);
      } catch (FileAlreadyExistsException taken) {
        askForRelease(lock);
        rest();
      }
    }
    throw new IOException("another node has held " + lock + " for several minutes");
  }

  private static void askForRelease(Path lock) {
    try {
      Files.getFileAttributeView(lock, BasicFileAttributeView.class)
          .setTimes(RELEASE, RELEASE, null);
    } catch (IOException stillHeld) {
      // The request fails as long as the holder isn't considered to have crashed. It also fails if
      // the lock has just been released.
      return;
    }
  }

  private static void rest() throws IOException {
    try {
      Thread.sleep(POLL_INTERVAL);
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw new IOException("interrupted while waiting for another node", interrupted);
    }
  }

  @Override
  public void close() throws IOException {
    Files.deleteIfExists(lock);
  }
}
