package pivm.engine.store.secret;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Checks whether other users could have modified a file. The check applies to files that PIVM found
 * by searching, not to files that the user named. The file is trusted if it, every parent folder
 * and every symbolic link on its path belong to this user or root, and are not writable by others.
 * Folders with the sticky bit, such as {@code /tmp}, may be writable by everyone, because a file in
 * such a folder can only be replaced by its owner. Group write permission is accepted if the group
 * is the {@linkplain OwnGroups user's private group}.
 *
 * <p>Java can't read access control lists. If a file has an access control list, its group
 * permissions include the permissions of every user on that list. PIVM accepts this limitation,
 * because only this user or root could have created the list.
 */
public final class FileTrust {
  /**
   * The environment variable that holds a colon-separated list of trusted paths. These paths and
   * everything below them are always trusted.
   */
  public static final String VARIABLE = "PIVM_TRUST";

  private static final int STICKY = 01000;
  private static final int GROUP_WRITES = 020;
  private static final int OTHERS_WRITE = 02;

  /** This is the same limit as in Linux (path_resolution(7)). */
  private static final int MOST_LINKS = 40;

  private final List<Path> allowed;
  private final int self;
  private final Supplier<OwnGroups> groups;

  /**
   * @param allowed absolute paths that the user has declared trusted
   */
  public FileTrust(Collection<Path> allowed) {
    this(allowed, OwnGroups::ofSystem);
  }

  FileTrust(Collection<Path> allowed, Supplier<OwnGroups> groups) {
    this.allowed = allowed.stream().map(Path::normalize).toList();
    this.self = ThisUser.number();
    this.groups = groups;
  }

  /** Returns the trusted paths that the environment variable lists. */
  public static List<Path> allowed(Map<String, String> environment, Path folder) {
    return List.of(environment.getOrDefault(VARIABLE, "").split(":")).stream()
        .filter(path -> !path.isEmpty())
        .map(folder::resolve)
        .toList();
  }

  private record Status(int owner, int group, int mode, boolean link, boolean folder) {
    static Status of(Path path) throws IOException {
      Map<String, Object> all =
          Files.readAttributes(
              path, "unix:uid,gid,mode,isSymbolicLink,isDirectory", LinkOption.NOFOLLOW_LINKS);
      Function<String, Object> value = name -> Objects.requireNonNull(all.get(name));
      return new Status(
          (int) value.apply("uid"),
          (int) value.apply("gid"),
          (int) value.apply("mode"),
          (boolean) value.apply("isSymbolicLink"),
          (boolean) value.apply("isDirectory"));
    }
  }

  /**
   * Returns a sentence that names the user or group that could have modified the file; null if the
   * file is trusted.
   */
  public @Nullable String problem(Path file) {
    Path path = file.toAbsolutePath();
    if (self < 0 || allowed.stream().anyMatch(path.normalize()::startsWith)) {
      return null;
    }
    try {
      return walk(path);
    } catch (IOException unreadable) {
      return "can't determine who may write to " + path + " (" + unreadable.getMessage() + ")";
    }
  }

  /** Resolves the path as the kernel does, link by link. */
  private @Nullable String walk(Path path) throws IOException {
    Path root = Objects.requireNonNull(path.getRoot());
    Deque<Path> ahead = names(path);
    Path at = root;
    String problem = problemOf(root, Status.of(root));
    for (int links = 0; problem == null && !ahead.isEmpty(); ) {
      Path name = ahead.pop();
      Path next = at.resolve(name).normalize();
      Status status;
      try {
        status = Status.of(next);
        problem = problemOf(next, status);
      } catch (NoSuchFileException missing) {
        return null;
      }
      if (!status.link) {
        at = next;
        continue;
      }
      if (++links > MOST_LINKS) {
        return path + " is a circular link";
      }
      Path target = Files.readSymbolicLink(next);
      names(target).descendingIterator().forEachRemaining(ahead::push);
      at = target.isAbsolute() ? root : at;
    }
    return problem;
  }

  private static Deque<Path> names(Path path) {
    Deque<Path> names = new ArrayDeque<>();
    path.forEach(names::add);
    return names;
  }

  private @Nullable String problemOf(Path path, Status status) throws IOException {
    if (status.owner != 0 && status.owner != self) {
      return path + " belongs to " + Files.getOwner(path, LinkOption.NOFOLLOW_LINKS).getName();
    }
    boolean sticky = (status.mode & STICKY) != 0 && status.folder;
    return status.link || sticky || !writtenByOthers(status)
        ? null
        : path + " can be modified by other users (to prevent this: chmod go-w)";
  }

  private boolean writtenByOthers(Status status) {
    return (status.mode & OTHERS_WRITE) != 0
        || ((status.mode & GROUP_WRITES) != 0 && !groups.get().isOwn(status.group, status.owner));
  }
}
