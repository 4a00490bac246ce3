package pivm.engine.store.secret;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Detects private groups. Debian, Ubuntu and Fedora create a group for each user, named after that
 * user. With a umask of 002, all of the user's files are writable by that group.
 */
final class OwnGroups {
  private static final Path USERS = Path.of("/etc/passwd");
  private static final Path GROUPS = Path.of("/etc/group");

  /**
   * With a umask of 002, each folder on each file's path asks, so they are only read if changed.
   */
  private static volatile @Nullable Read last;

  private record Read(List<FileTime> changed, OwnGroups groups) {}

  private final List<String> users;
  private final List<String> groups;
  private final Map<List<Integer>, Boolean> answers = new ConcurrentHashMap<>();

  /**
   * @param users the lines of {@code /etc/passwd}
   * @param groups the lines of {@code /etc/group}
   */
  OwnGroups(List<String> users, List<String> groups) {
    this.users = users;
    this.groups = groups;
  }

  /**
   * Groups that are not in these files, such as those from a directory service, count as shared.
   */
  static OwnGroups ofSystem() {
    try {
      var changed = List.of(Files.getLastModifiedTime(USERS), Files.getLastModifiedTime(GROUPS));
      Read known = last;
      if (known == null || !known.changed.equals(changed)) {
        known =
            new Read(changed, new OwnGroups(Files.readAllLines(USERS), Files.readAllLines(GROUPS)));
        last = known;
      }
      return known.groups;
    } catch (IOException unreadable) {
      return new OwnGroups(List.of(), List.of());
    }
  }

  /** Returns true if the group has the user's name and no other members. */
  boolean isOwn(int gid, int uid) {
    return answers.computeIfAbsent(List.of(gid, uid), _ -> lookUp(gid, uid));
  }

  private boolean lookUp(int gid, int uid) {
    List<String> names =
        users.stream()
            .map(line -> line.split(":", -1))
            .filter(user -> user.length > 3 && user[2].equals(String.valueOf(uid)))
            .map(user -> user[0])
            .toList();
    List<String[]> same =
        groups.stream()
            .map(line -> line.split(":", -1))
            .filter(group -> group.length > 3 && group[2].equals(String.valueOf(gid)))
            .toList();
    return same.size() == 1
        && names.contains(same.getFirst()[0])
        && List.of(same.getFirst()[3].split(",")).stream()
            .allMatch(member -> member.isEmpty() || names.contains(member))
        && users.stream()
            .map(line -> line.split(":", -1))
            .filter(user -> user.length > 3 && user[3].equals(String.valueOf(gid)))
            .allMatch(user -> names.contains(user[0]));
  }
}
