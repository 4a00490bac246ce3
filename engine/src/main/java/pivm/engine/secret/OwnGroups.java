package pivm.engine.secret;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * Detects private groups. Debian, Ubuntu and Fedora create a group for each user, named after that
 * user. With a umask of 002, all of the user's files are writable by that group.
 *
 * @param users the lines of {@code /etc/passwd}
 * @param groups the lines of {@code /etc/group}
 */
record OwnGroups(List<String> users, List<String> groups) {

  /**
   * Groups that are not in these files, such as those from a directory service, count as shared.
   */
  static OwnGroups ofSystem() {
    try {
      return new OwnGroups(
          Files.readAllLines(Path.of("/etc/passwd")), Files.readAllLines(Path.of("/etc/group")));
    } catch (IOException unreadable) {
      return new OwnGroups(List.of(), List.of());
    }
  }

  /** Returns true if the group has the user's name and no other members. */
  boolean isOwn(int gid, int uid) {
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
