package pivm.engine.manifests;

import java.io.IOException;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.model.settings.GitKeys;
import pivm.engine.store.FileFailure;
import pivm.engine.text.UserText;

/**
 * Reads the files that entries name: setup scripts, cloud-init files, hooks and the nodes' files. A
 * file must be in the same manifest folder as its entry, and is only read if no other user can
 * write to it.
 */
public final class UserFiles {
  /** A larger file is probably not text. */
  private static final long LARGEST = 1 << 20;

  private final Workspace workspace;
  private final Path folder;

  UserFiles(Workspace workspace, Path folder) {
    this.workspace = workspace;
    this.folder = folder;
  }

  /** Returns the files that the manifests of a workspace can refer to. */
  public static UserFiles of(Workspace workspace) {
    return GuestManifests.of(workspace).userFiles();
  }

  /**
   * Returns the files that a manifest can refer to: those in the enclosing manifest folder or, if
   * there is no such folder, those in the folder that contains the file.
   */
  static UserFiles forManifest(Workspace workspace, Path manifest) {
    Path parent = manifest.toAbsolutePath().getParent();
    Path folder = parent == null ? workspace.directory() : parent;
    Path tree = Workspace.treeAbove(folder);
    return new UserFiles(workspace, tree == null ? folder : tree);
  }

  /**
   * Returns the text of a file.
   *
   * @throws IOException if it can't be read; the message is part of a sentence
   * @throws pivm.engine.PivmException if another user can write to it
   */
  public String text(String path) throws IOException {
    try {
      return UserText.decode(bytes(path));
    } catch (CharacterCodingException other) {
      throw new IOException(workspace.relative(checked(path)) + UserText.NOT_TEXT, other);
    }
  }

  /** Like {@link #text}, for a file that may be binary. */
  byte[] bytes(String path) throws IOException {
    Path file = checked(path);
    String supposed = workspace.supposed().text(file);
    return supposed == null ? Files.readAllBytes(file) : supposed.getBytes(StandardCharsets.UTF_8);
  }

  /** Returns the text of a file as it is stored, so that writing it gives the same bytes. */
  public String exactText(String path) throws IOException {
    Path file = checked(path);
    try {
      return Files.readString(file);
    } catch (IOException failed) {
      throw FileFailure.of(file, failed);
    }
  }

  /** True if other users can't read the file. */
  public boolean isPrivate(String path) throws IOException {
    return !Files.getPosixFilePermissions(checked(path)).contains(PosixFilePermission.OTHERS_READ);
  }

  /** True if anything has this path, even a link that leads nowhere. */
  public boolean has(String path) {
    return Files.exists(folder.resolve(path), LinkOption.NOFOLLOW_LINKS);
  }

  /**
   * True for a file that can only be an entry's own: it is no link, isn't hidden, and lies neither
   * among the manifests nor at the top of the folder, where settings and guides are.
   */
  public boolean isReplaceable(String path) throws IOException {
    Path file = folder.resolve(path);
    return path.matches("[^./][^/]*(/[^./][^/]*)+")
        && !ResourceKinds.folders().contains(path.substring(0, path.indexOf('/')))
        && Files.isRegularFile(file)
        && file.toRealPath().equals(folder.toRealPath().resolve(path));
  }

  /**
   * @throws IOException if writing to the path would leave the folder
   */
  public void requireInside(String path) throws IOException {
    Path existing = folder.resolve(path).normalize();
    while (existing != null && !Files.exists(existing, LinkOption.NOFOLLOW_LINKS)) {
      existing = existing.getParent();
    }
    if (existing == null
        || !Files.exists(existing)
        || !existing.toRealPath().startsWith(folder.toRealPath())) {
      throw new IOException(path + " is outside the manifest folder");
    }
  }

  private Path checked(String path) throws IOException {
    Path file = folder.resolve(path);
    if (!Files.isRegularFile(file)) {
      throw new IOException(
          Files.isSymbolicLink(file)
              ? workspace.relative(file) + " is a link, but not to a file in the manifest folder"
              : "there is no file "
                  + workspace.relative(file)
                  + (workspace.settings().text(GitKeys.URL) == null
                      ? ""
                      : " (links in commits don't count)"));
    }
    // Rejects links to other folders. Otherwise, any file that root can read could be run as a
    // script in a guest and end up in a log.
    if (!file.toRealPath().startsWith(folder.toRealPath())) {
      throw new IOException(workspace.relative(file) + " is outside the manifest folder");
    }
    // Git's own files may hold the repository's token.
    for (Path name : folder.toRealPath().relativize(file.toRealPath())) {
      if (name.toString().equalsIgnoreCase(".git")) {
        throw new IOException(workspace.relative(file) + " is one of git's own files");
      }
    }
    if (Files.size(file) > LARGEST) {
      throw new IOException(workspace.relative(file) + " is larger than 1 MiB");
    }
    return workspace.trusted(file);
  }
}
