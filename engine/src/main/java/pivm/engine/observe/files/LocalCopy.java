package pivm.engine.observe.files;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributeView;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import pivm.engine.model.plan.CountedNouns;
import pivm.engine.store.Folders;
import pivm.engine.store.secret.ThisUser;
import pivm.engine.text.SpelledNumbers;

/** Writes a tree to this machine, under a name that is free. It appears whole, or not at all. */
public final class LocalCopy {
  private static final int SET_ID = 06000;

  private LocalCopy() {}

  /** Returns remarks on what differs from the source. */
  public static List<String> write(FileTree tree, Path target) throws IOException {
    Path folder = target.resolveSibling(".");
    FileEntry top = Objects.requireNonNull(tree.summary());
    if (top.size() > Files.getFileStore(folder).getUsableSpace()) {
      throw new IOException("there is no room here for its " + SpelledNumbers.size(top.size()));
    }
    // Nobody else gets in here, so nobody can swap a folder for a link meanwhile.
    Path work = Files.createTempDirectory(folder, ".pivm.");
    boolean isFolder = top.kind() == FileEntry.Kind.FOLDER;
    Path draft = isFolder ? work : work.resolve("new");
    try {
      // Links come last, in case this file system takes two names for the same.
      for (FileEntry.Kind kind :
          List.of(FileEntry.Kind.FOLDER, FileEntry.Kind.FILE, FileEntry.Kind.LINK)) {
        for (var one : tree.entries().entrySet()) {
          if (one.getValue().kind() == kind && !(isFolder && one.getKey().isEmpty())) {
            create(tree, one.getValue(), Path.of(draft + one.getKey()));
          }
        }
      }
      for (var one : tree.entries().descendingMap().entrySet()) {
        describe(one.getValue(), Path.of(draft + one.getKey()));
      }
      Files.move(draft, target);
    } catch (InvalidPathException name) {
      throw new IOException("a name in it needs a locale with UTF-8; set LC_ALL=C.UTF-8", name);
    } finally {
      if (Files.exists(work)) {
        Folders.delete(work);
      }
    }
    return remarks(tree);
  }

  private static void create(FileTree tree, FileEntry entry, Path path) throws IOException {
    if (entry.kind() == FileEntry.Kind.FOLDER) {
      Files.createDirectory(path);
    } else if (entry.kind() == FileEntry.Kind.LINK) {
      Files.createSymbolicLink(path, Path.of(entry.target()));
    } else {
      try (OutputStream out = Files.newOutputStream(path, StandardOpenOption.CREATE_NEW)) {
        tree.copy(entry, out);
      }
    }
  }

  private static void describe(FileEntry entry, Path path) throws IOException {
    FileEntry.Access access = entry.access();
    Files.getFileAttributeView(path, BasicFileAttributeView.class, LinkOption.NOFOLLOW_LINKS)
        .setTimes(FileTime.from(entry.modified(), TimeUnit.SECONDS), null, null);
    if (entry.kind() != FileEntry.Kind.LINK) {
      int mode = access == null ? 0600 : access.mode() & ~(isSetId(entry) ? SET_ID : 0);
      Files.setAttribute(path, "unix:mode", mode, LinkOption.NOFOLLOW_LINKS);
    }
    if (access != null && ThisUser.isRoot()) {
      Files.setAttribute(path, "unix:gid", (int) access.group(), LinkOption.NOFOLLOW_LINKS);
      Files.setAttribute(path, "unix:uid", (int) access.user(), LinkOption.NOFOLLOW_LINKS);
    }
  }

  private static boolean isSetId(FileEntry entry) {
    return entry.kind() == FileEntry.Kind.FILE
        && entry.access() != null
        && (entry.access().mode() & SET_ID) != 0;
  }

  private static List<String> remarks(FileTree tree) {
    List<String> remarks = new ArrayList<>();
    long programs = tree.entries().values().stream().filter(LocalCopy::isSetId).count();
    if (programs > 0) {
      remarks.add(
          "The setuid or setgid bit was taken from " + CountedNouns.of(programs, "file") + ".");
    }
    if (!ThisUser.isRoot()) {
      remarks.add("It belongs to you, since only root can keep the owners.");
    }
    return remarks;
  }
}
