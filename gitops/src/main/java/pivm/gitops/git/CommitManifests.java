package pivm.gitops.git;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.manifests.ManifestSize;
import pivm.engine.store.Folders;

/**
 * Writes the manifests of a commit to a folder for PIVM to read. Settings are left out: a
 * repository must not be able to choose the cluster or the limits on changes.
 */
public final class CommitManifests {
  static final String SETTINGS = "variables.json";

  /** A subfolder that exists in every manifest folder. */
  private static final String GUESTS = ResourceKinds.GUESTS.location().folder();

  private static final long LARGEST_SCRIPT = 1 << 20;
  private static final int MOST_FILES = 20_000;
  private static final long MOST_OF_OTHERS = 16 << 20;
  private static final int MOST_FILES_OF_OTHERS = 2_000;

  private final RepositoryMirror mirror;
  private final Path trees;

  /**
   * @param trees contains a folder for each commit
   */
  public CommitManifests(RepositoryMirror mirror, Path trees) {
    this.mirror = mirror;
    this.trees = trees;
  }

  /**
   * Checks the size of an untrusted commit.
   *
   * @throws GitException if it is too large
   */
  public void checkSize(Commit commit, String below) throws GitException, InterruptedException {
    List<TreeFile> files = mirror.files(commit, below);
    long bytes = files.stream().mapToLong(TreeFile::size).sum();
    if (bytes > MOST_OF_OTHERS || files.size() > MOST_FILES_OF_OTHERS) {
      throw new GitException(GitException.Kind.UNUSABLE, "it is larger than PIVM allows");
    }
  }

  /**
   * Returns the folder with the manifests of a commit. The manifests are written only once, and the
   * folder is never left incomplete, even if the process is killed.
   *
   * @param below the folder in the repository that contains them; empty for the top
   * @throws GitException if there are no manifests, or some can't be used
   */
  public Path of(Commit commit, String below) throws GitException, InterruptedException {
    String part = below.isEmpty() ? "" : "-" + below.replace('/', '+');
    Path folder = trees.resolve(commit.id() + part);
    if (Files.isDirectory(folder)) {
      return folder;
    }
    List<TreeFile> wanted = wanted(mirror.files(commit, below));
    if (wanted.stream().map(TreeFile::path).noneMatch(CommitManifests::suffices)) {
      throw new GitException(
          GitException.Kind.UNUSABLE,
          "it has no manifests: there is no " + (below.isEmpty() ? "" : below + "/") + GUESTS);
    }
    try {
      Path fresh = Files.createTempDirectory(Files.createDirectories(trees), ".new-");
      write(wanted, mirror.contents(wanted), fresh);
      Files.move(fresh, folder, StandardCopyOption.ATOMIC_MOVE);
      return folder;
    } catch (InvalidPathException foreign) {
      throw new GitException(
          GitException.Kind.UNUSABLE,
          "this machine can't write a file named " + foreign.getInput() + "; set LANG=C.UTF-8");
    } catch (IOException unwritable) {
      if (Files.isDirectory(folder)) {
        // Another thread or process has just written the same commit.
        return folder;
      }
      mirror.mend();
      throw new GitException(
          GitException.Kind.FAILED, "its manifests can't be written: " + unwritable.getMessage());
    }
  }

  private static List<TreeFile> wanted(List<TreeFile> files) throws GitException {
    var wanted = new ArrayList<TreeFile>();
    for (TreeFile file : files) {
      String name = file.path().substring(file.path().lastIndexOf('/') + 1);
      if (name.equals(SETTINGS)) {
        continue;
      }
      // Don't skip the manifest, or its objects would appear to be no longer declared.
      if (file.manifest() && (!file.regular() || file.size() > ManifestSize.LARGEST)) {
        throw new GitException(
            GitException.Kind.UNUSABLE,
            file.path() + (file.regular() ? ManifestSize.TOO_LARGE : " is a link, not a file"));
      }
      if (file.regular() && (file.manifest() || file.size() <= LARGEST_SCRIPT)) {
        wanted.add(file);
      }
    }
    if (wanted.size() > MOST_FILES) {
      throw new GitException(
          GitException.Kind.UNUSABLE,
          "it has "
              + wanted.size()
              + " files, which is too many; keep the manifests in a separate folder");
    }
    return wanted;
  }

  /** Each object is preceded by the line {@code OBJECT blob SIZE} and ends with a line break. */
  private static void write(List<TreeFile> files, byte[] contents, Path folder) throws IOException {
    int at = 0;
    for (TreeFile file : files) {
      int end = at;
      while (contents[end] != '\n') {
        end++;
      }
      String[] head = new String(contents, at, end - at, StandardCharsets.US_ASCII).split(" ");
      if (head.length != 3) {
        throw new IOException("the git object for " + file.path() + " is missing");
      }
      int size = Integer.parseInt(head[2]);
      Path place = folder.resolve(file.path());
      Files.createDirectories(place.resolveSibling(""));
      try (var out = Files.newOutputStream(place)) {
        out.write(contents, end + 1, size);
      }
      at = end + 1 + size + 1;
    }
  }

  /** Deletes the manifests of commits that are no longer used. */
  public void forget(List<String> retained, Instant before) throws IOException {
    for (Path folder : Folders.list(trees)) {
      boolean old = Files.getLastModifiedTime(folder).toInstant().isBefore(before);
      String name = String.valueOf(folder.getFileName());
      if (old && retained.stream().noneMatch(name::startsWith)) {
        Folders.delete(folder);
      }
    }
  }

  /** Rules, permissions and their promises also make sense without declared guests. */
  private static boolean suffices(String path) {
    return path.startsWith(GUESTS + "/")
        || path.equals(ResourceKinds.FIREWALL.path())
        || path.equals("cluster/permissions.json");
  }
}
