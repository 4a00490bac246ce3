package pivm.engine.migration;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.store.FileStore;
import pivm.engine.store.FileStores;
import pivm.engine.store.OwnerOnly;
import pivm.engine.store.RecordCodec;
import pivm.engine.store.Store;
import pivm.proxmox.files.AtomicFile;
import pivm.proxmox.json.Json;
import pivm.proxmox.json.JsonText;

/**
 * Format 1 kept the state of all clusters in one folder. Each cluster gets a copy, except for the
 * runs that name another cluster, so that no hold is lost. If a cluster inherits a hold that it
 * doesn't need, the hold ends when the guest's entry next changes.
 */
public final class SharedFolder {
  private static final String RUNS = "runs";
  private static final Path DOWNLOADS = Path.of("images", "cache");

  /**
   * The documents to copy in addition to the runs, including those that an earlier version writes
   * during a run.
   */
  private static final List<String> NAMES =
      List.of(
          "consents.jsonl",
          "consents.json",
          "declared.json",
          "given-ids.json",
          "updates",
          "network",
          "network.json",
          "images");

  private record FirstLine(@Nullable String cluster) {}

  /** Returns a cluster's files, like {@link FileStores#of}, with what was kept for all clusters. */
  public static FileStore filesOf(Path state, String identity) {
    FileStore own = FileStores.of(state, identity);
    return Files.isDirectory(own.folder()) || !exist(state)
        ? own
        : new FileStore(takeAlong(state, own.folder(), identity));
  }

  private static boolean exist(Path state) {
    return Stream.concat(Stream.of(RUNS), NAMES.stream())
        .anyMatch(name -> Files.exists(state.resolve(name)));
  }

  /**
   * Copies the data to a cluster's new folder.
   *
   * @return the new folder. If a run of an earlier version is in progress or nothing can be
   *     written, the old folder is returned instead, so that its data stays in use
   */
  private static Path takeAlong(Path state, Path folder, String cluster) {
    try (var _ = new FileStore(state).lock("upgrade of its records")) {
      if (!Files.isDirectory(folder)) {
        Path clusters = folder.resolveSibling("");
        Path fresh = OwnerOnly.freshFolder(clusters);
        for (String name : NAMES) {
          copy(state.resolve(name), fresh.resolve(name), state.resolve(DOWNLOADS));
        }
        copyRuns(state, fresh, cluster);
        AtomicFile.sync(fresh);
        Files.move(fresh, folder, StandardCopyOption.ATOMIC_MOVE);
        AtomicFile.sync(clusters);
        takeDownloads(state.resolve(DOWNLOADS), folder.resolve(DOWNLOADS));
      }
      return folder;
    } catch (Store.Busy | IOException | UncheckedIOException asItWas) {
      return state;
    }
  }

  private static void copyRuns(Path state, Path fresh, String cluster) throws IOException {
    var shared = new FileStore(state);
    for (String run : shared.journals()) {
      String where = cluster(shared.journal(run));
      if (where == null || where.equals(cluster)) {
        Path journal = Path.of(RUNS, run + ".jsonl");
        copy(state.resolve(journal), fresh.resolve(journal), state.resolve(DOWNLOADS));
      }
    }
  }

  /**
   * Returns the cluster that the first line of a journal names; null if that line names no cluster.
   */
  private static @Nullable String cluster(String journal) {
    try {
      Json first = JsonText.read(journal.lines().findFirst().orElse("{}"));
      return RecordCodec.COMMON.read(FirstLine.class, first.asObject()).cluster();
    } catch (JsonText.Malformed torn) {
      return null;
    }
  }

  /** Copies a file or folder recursively and flushes it to disk. */
  private static void copy(Path from, Path to, Path except) throws IOException {
    if (from.equals(except) || !Files.exists(from, LinkOption.NOFOLLOW_LINKS)) {
      return;
    }
    if (Files.isDirectory(from, LinkOption.NOFOLLOW_LINKS)) {
      OwnerOnly.makeFolder(to);
      try (Stream<Path> inside = Files.list(from)) {
        for (Path one : inside.toList()) {
          copy(one, to.resolve(one.getFileName()), except);
        }
      }
      AtomicFile.sync(to);
      return;
    }
    Path above = to.getParent();
    if (above != null) {
      OwnerOnly.makeFolder(above);
    }
    Files.copy(from, to, StandardCopyOption.COPY_ATTRIBUTES);
    try (FileChannel written = FileChannel.open(to, StandardOpenOption.WRITE)) {
      written.force(true);
    }
  }

  /**
   * Downloads can be gigabytes in size, so they are moved to the first cluster's folder; other
   * clusters download them again.
   */
  private static void takeDownloads(Path from, Path to) throws IOException {
    if (Files.isDirectory(from)) {
      OwnerOnly.makeFolder(to.resolveSibling(""));
      Files.move(from, to, StandardCopyOption.REPLACE_EXISTING);
    }
  }

  private SharedFolder() {}
}
