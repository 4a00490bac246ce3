package pivm.cli.serve;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.cli.terminal.CommandCall;
import pivm.engine.manifests.StateFolder;
import pivm.engine.store.Folders;
import pivm.engine.store.OwnerOnly;
import pivm.engine.store.secret.ThisUser;

/**
 * The folder that holds the sockets that connect the manager to the web process. It also holds
 * copies of any classes that the web process isn't allowed to read in their original location. If
 * the manager is root, the web process runs as {@code nobody}.
 *
 * @param lowered true if the web process runs as another user
 */
record ServeFolder(Path folder, boolean lowered) implements AutoCloseable {
  static final String NOBODY = "nobody";

  private static final Path LOWERING = Path.of("/usr/bin/setpriv");
  private static final Path OF_ROOT = Path.of("/run/pivm-serve");

  /** Creates the folder, and removes any folders left behind by managers that were killed. */
  static ServeFolder of(CommandCall call) throws IOException {
    if (!ThisUser.isRoot()) {
      return shared(call);
    }
    String obstacle = obstacle();
    if (obstacle != null) {
      call.printProgress("warning: the listening process runs as root, " + obstacle);
      return shared(call);
    }
    Files.createDirectories(OF_ROOT);
    enterable(OF_ROOT);
    try (Stream<Path> others = Files.list(OF_ROOT)) {
      for (Path other : others.filter(ServeFolder::isLeft).toList()) {
        try {
          Folders.delete(other);
        } catch (IOException | UncheckedIOException raced) {
          // Another manager that is starting removes it too.
        }
      }
    }
    Path folder = Files.createTempDirectory(OF_ROOT, ProcessHandle.current().pid() + "-");
    enterable(folder);
    return new ServeFolder(folder, true);
  }

  private static ServeFolder shared(CommandCall call) throws IOException {
    Path folder = StateFolder.of(call.workspace()).resolve("serve");
    OwnerOnly.makeFolder(folder);
    return new ServeFolder(folder, false);
  }

  /** Returns the reason why root can't start Java as another user; null if it can. */
  private static @Nullable String obstacle() throws IOException {
    if (!Files.isExecutable(LOWERING)) {
      return "because " + LOWERING + " is missing: apt install util-linux";
    }
    return isOpen(java())
        ? null
        : "because no other user can start "
            + java()
            + ": use a JDK under /usr/lib/jvm, or the PIVM package";
  }

  static Path java() {
    return Path.of(System.getProperty("java.home"), "bin", "java");
  }

  /** Lets other users open files in the folder by name, but doesn't let them list the folder. */
  private static void enterable(Path folder) throws IOException {
    Files.setPosixFilePermissions(folder, PosixFilePermissions.fromString("rwx--x--x"));
  }

  private static boolean isLeft(Path folder) {
    String number = folder.getFileName().toString().replaceFirst("-.*", "");
    return Files.isDirectory(folder, LinkOption.NOFOLLOW_LINKS)
        && number.matches("\\d{1,18}")
        && ProcessHandle.of(Long.parseLong(number)).isEmpty();
  }

  Path socket(String name) {
    return folder.resolve(name);
  }

  /** Restricts a socket so that only the web process can connect to it. */
  void give(Path socket) throws IOException {
    if (lowered) {
      Files.setOwner(
          socket,
          socket.getFileSystem().getUserPrincipalLookupService().lookupPrincipalByName(NOBODY));
    }
  }

  /** Returns the command prefix that drops all privileges. */
  List<String> lowering() {
    return lowered
        ? List.of(
            LOWERING.toString(),
            "--reuid=" + NOBODY,
            "--regid=nogroup",
            "--clear-groups",
            "--no-new-privs",
            "--")
        : List.of();
  }

  /**
   * Returns a class path that the web process can read. The original class path may be unreadable
   * to that process, for example if it is in root's home folder.
   *
   * @param path a class path in Java's format, with {@code FOLDER/*} for all jars in a folder
   */
  String readable(String path) throws IOException {
    if (!lowered) {
      return path;
    }
    var entries = new ArrayList<Path>();
    for (String entry : path.split(File.pathSeparator)) {
      if (entry.endsWith("/*")) {
        Path jars = Path.of(entry.substring(0, entry.length() - 2));
        if (Files.isDirectory(jars)) {
          try (Stream<Path> all = Files.list(jars)) {
            all.filter(file -> file.toString().endsWith(".jar")).sorted().forEach(entries::add);
          }
        }
      } else if (!entry.isEmpty() && Files.exists(Path.of(entry))) {
        entries.add(Path.of(entry));
      }
    }
    var copies = new HashMap<Path, Path>();
    var readable = new ArrayList<String>();
    for (Path entry : entries) {
      readable.add((isOpen(entry) ? entry : copied(entry, copies)).toString());
    }
    return String.join(File.pathSeparator, readable);
  }

  /**
   * Copies a folder of classes, or a jar together with the neighbouring jars that its manifest
   * refers to.
   *
   * @param copies maps each folder that was already copied to its copy
   */
  private Path copied(Path entry, Map<Path, Path> copies) throws IOException {
    boolean classes = Files.isDirectory(entry);
    Path from = classes ? entry : entry.toAbsolutePath().resolveSibling("");
    Path copy = copies.get(from);
    if (copy == null) {
      copy = folder.resolve("classes-" + copies.size());
      copies.put(from, copy);
      try (Stream<Path> files = Files.walk(from, classes ? Integer.MAX_VALUE : 1)) {
        for (Path file : files.toList()) {
          if (classes || file.equals(from) || file.toString().endsWith(".jar")) {
            copy(file, file.equals(from) ? copy : copy.resolve(from.relativize(file)));
          }
        }
      }
    }
    return classes ? copy : copy.resolve(entry.getFileName());
  }

  private static void copy(Path file, Path to) throws IOException {
    Files.copy(file, to);
    String mode = Files.isDirectory(to) ? "rwxr-xr-x" : "rw-r--r--";
    Files.setPosixFilePermissions(to, PosixFilePermissions.fromString(mode));
  }

  /**
   * Returns true if all users can read a file, considering its permissions and those of its parent
   * folders.
   */
  private static boolean isOpen(Path file) throws IOException {
    Path real = file.toRealPath();
    if (Files.isDirectory(real)
        || !Files.getPosixFilePermissions(real).contains(PosixFilePermission.OTHERS_READ)) {
      return false;
    }
    for (Path above = real.getParent(); above != null; above = above.getParent()) {
      if (!Files.getPosixFilePermissions(above).contains(PosixFilePermission.OTHERS_EXECUTE)) {
        return false;
      }
    }
    return true;
  }

  /** Deletes the folder if the manager runs as root; otherwise the folder is kept for reuse. */
  @Override
  public void close() {
    if (lowered) {
      try {
        Folders.delete(folder);
      } catch (IOException | UncheckedIOException inUse) {
        // The next manager that starts will delete the folder.
      }
    }
  }
}
