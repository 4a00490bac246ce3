package pivm.engine.manifests;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import pivm.engine.store.Expiry;
import pivm.engine.store.Folders;

/**
 * The files with the versions of one manifest folder, and their expiry.
 *
 * <p>A version is a file {@code NUMBER-CAUSE-TEXTS-EVENT}, where the last two are checksums. Its
 * texts are in the file {@code TEXTS.texts}. The names alone tell whether anything is new. The
 * folder's modification time is that of its last use.
 */
record VersionFolder(Path path) {
  private static final Pattern ID = Pattern.compile("\\d{10}-\\w+-\\w+-\\w+");
  private static final int MOST = 500;
  private static final long MOST_BYTES = 16 << 20;
  private static final Duration LONGEST = Duration.ofDays(30);

  /** Returns the versions' ids, oldest first. */
  List<String> ids() throws IOException {
    return Folders.names(path).stream().filter(ID.asMatchPredicate()).toList();
  }

  Path event(String id) {
    return path.resolve(id);
  }

  Path texts(String id) {
    return path.resolve(textsOf(id) + ".texts");
  }

  /** Returns the checksum of a version's texts. */
  static String textsOf(String id) {
    return id.split("-", -1)[2];
  }

  void markUsed() {
    touch(path);
  }

  /**
   * Deletes the old versions of all manifest folders, since some may never be used again. The
   * parent's modification time is that of the last expiry, and ages count up to that.
   */
  static void expireAllIfDue(Path parent) {
    try {
      Instant last = Files.getLastModifiedTime(parent).toInstant();
      Instant now = Instant.now();
      if (last.isAfter(now)) {
        touch(parent);
      } else if (Expiry.reached(Stream.of(last), now).equals(last)) {
        for (String name : Folders.names(parent)) {
          if (Files.isDirectory(parent.resolve(name), LinkOption.NOFOLLOW_LINKS)) {
            new VersionFolder(parent.resolve(name)).expire(last.minus(LONGEST));
          }
        }
        touch(parent);
      }
    } catch (IOException | UncheckedIOException unreadable) {
      // The next command tries again.
    }
  }

  /** Deletes the versions beyond the limits of number and size. */
  void trim() {
    expire(Instant.MIN);
  }

  private void expire(Instant before) {
    try {
      if (isOlder(path, before)) {
        empty(path);
        Files.delete(path);
      } else {
        FileTime used = Files.getLastModifiedTime(path);
        deleteOldVersions(before);
        Files.setLastModifiedTime(path, used);
      }
    } catch (IOException | UncheckedIOException failed) {
      // Another process may be doing the same. The other folders still get their turn.
    }
  }

  /** A version's age counts from when the next one replaced it. */
  private void deleteOldVersions(Instant before) throws IOException {
    Set<Path> kept = new HashSet<>();
    int count = 0;
    long bytes = 0;
    boolean full = false;
    for (String id : ids().reversed()) {
      if (full) {
        if (!kept.contains(texts(id))) {
          Files.deleteIfExists(texts(id));
        }
        Files.deleteIfExists(event(id));
      } else {
        count++;
        kept.add(event(id));
        bytes += Files.size(event(id)) + (kept.add(texts(id)) ? texts(id).toFile().length() : 0);
        full = count == MOST || bytes > MOST_BYTES || isOlder(event(id), before);
      }
    }
    // A killed process may have left texts without a version.
    for (String name : Folders.names(path)) {
      if (!kept.contains(path.resolve(name)) && isOlder(path.resolve(name), before)) {
        Files.deleteIfExists(path.resolve(name));
      }
    }
  }

  static void empty(Path folder) throws IOException {
    for (String name : Folders.names(folder)) {
      Files.deleteIfExists(folder.resolve(name));
    }
  }

  private static boolean isOlder(Path file, Instant time) {
    try {
      return Files.getLastModifiedTime(file).toInstant().isBefore(time);
    } catch (IOException missing) {
      return false;
    }
  }

  /** Does nothing if the folder is missing or read-only. */
  private static void touch(Path folder) {
    var _ = folder.toFile().setLastModified(Instant.now().toEpochMilli());
  }
}
