package pivm.engine.run.workers.image;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import pivm.engine.store.Folders;
import pivm.engine.store.OwnerOnly;

/**
 * The local folder in which images are downloaded, verified and decompressed before they are
 * uploaded.
 */
public final class ImageCache {
  /** Partial downloads older than this are deleted. */
  private static final Duration KEEP = Duration.ofDays(7);

  private static final long MOST_BYTES = 20L << 30;

  private final Path folder;

  /**
   * @param folder a local folder, created on the first download
   */
  public ImageCache(Path folder) {
    this.folder = folder;
  }

  CacheEntry entry(String url, String name) throws IOException {
    OwnerOnly.makeFolder(folder);
    return new CacheEntry(folder, url, name);
  }

  /** Free space in bytes. */
  long free() {
    // Files.getFileStore requires a mount point, which may be missing in a chroot.
    return folder.toFile().getUsableSpace();
  }

  Path folder() {
    return folder;
  }

  /**
   * Deletes expired files, then deletes the oldest remaining files until the cache is below its
   * maximum size.
   */
  public void prune(Instant now) throws IOException {
    if (!Files.isDirectory(folder)) {
      return;
    }
    record Kept(Path file, Instant changed, long size) {}
    List<Kept> files =
        Folders.list(folder).stream()
            .map(file -> new Kept(file, changed(file), size(file)))
            .sorted(Comparator.comparing(Kept::changed).reversed())
            .toList();
    long keptBytes = 0;
    for (Kept file : files) {
      keptBytes += file.size();
      if (file.changed().isBefore(now.minus(KEEP)) || keptBytes > MOST_BYTES) {
        Files.deleteIfExists(file.file());
      }
    }
  }

  private static Instant changed(Path file) {
    try {
      return Files.getLastModifiedTime(file).toInstant();
    } catch (IOException gone) {
      return Instant.EPOCH;
    }
  }

  private static long size(Path file) {
    try {
      return Files.size(file);
    } catch (IOException gone) {
      return 0;
    }
  }
}
