package pivm.engine.kinds.guest.compare;

import java.util.List;
import org.jspecify.annotations.Nullable;
import pivm.engine.text.SpelledNumbers;

/**
 * Checks the {@code lxc.idmap} of a container that is made from a template file or an image.
 * Proxmox only warns of a faulty map, and the start then fails (pve-container, src/PVE/LXC.pm).
 */
public final class NewIdMap {
  private static final long STANDARD = 100_000;
  private static final String RANGE = "[ug]( (0|[1-9]\\d{0,9})){2} [1-9]\\d{0,9}";

  private record Range(String type, long inside, long outside, long count) {
    static Range of(String text) {
      String[] words = text.split(" ", -1);
      return new Range(
          words[0], Long.parseLong(words[1]), Long.parseLong(words[2]), Long.parseLong(words[3]));
    }

    boolean overlaps(Range other) {
      return type.equals(other.type)
          && ((inside < other.inside + other.count && other.inside < inside + count)
              || (outside < other.outside + other.count && other.outside < outside + count));
    }
  }

  private NewIdMap() {}

  /** Returns why a new container can't have these ranges; null if it can. */
  static @Nullable String problem(List<String> map, boolean unprivileged) {
    if (!unprivileged) {
      return "lxc.idmap is for an unprivileged container; set unprivileged to true";
    }
    for (String text : map) {
      if (!text.matches(RANGE)) {
        return "lxc.idmap has '"
            + text
            + "'; write u or g, the first id in the container, the first on the node, and their number: u 1000 1000 1";
      }
    }
    List<Range> ranges = map.stream().map(Range::of).toList();
    for (int i = 0; i < ranges.size(); i++) {
      for (int j = 0; j < i; j++) {
        if (ranges.get(i).overlaps(ranges.get(j))) {
          return "lxc.idmap maps an id twice, in '%s' and '%s'".formatted(map.get(j), map.get(i));
        }
      }
    }
    for (String type : List.of("u", "g")) {
      if (ranges.stream()
          .noneMatch(one -> one.type.equals(type) && one.inside == 0 && one.outside == STANDARD)) {
        return "lxc.idmap needs a range that begins with '"
            + type
            + " 0 100000', because Proxmox makes a new container's disks for that root; from Proxmox VE 9.2, idmap= on the mount point can give root other ids there";
      }
    }
    return null;
  }

  /** True if giving a disk's files their owners for this map a second time changes nothing. */
  public static boolean isRepeatable(List<String> map) {
    return map.stream().allMatch(text -> text.matches(RANGE))
        && map.stream()
            .map(Range::of)
            .allMatch(one ->
                one.outside == STANDARD + one.inside
                    || one.outside + one.count <= STANDARD
                    || one.outside >= STANDARD + 65_536);
  }

  /** Returns what a plan says about {@link #nodeIds}; null if there are none. */
  public static @Nullable String note(List<String> map) {
    String ids = nodeIds(map);
    return ids == null ? null : "every node gets " + ids;
  }

  /** Lists the node's ids that root may not map by default; null if there are none. */
  public static @Nullable String nodeIds(List<String> map) {
    List<String> ids =
        map.stream()
            .filter(text -> text.matches(RANGE))
            .map(Range::of)
            .filter(one -> one.outside < STANDARD || one.outside + one.count > STANDARD + 65_536)
            .map(one -> "root:" + one.outside + ":" + one.count + " in /etc/sub" + one.type + "id")
            .toList();
    return ids.isEmpty() ? null : SpelledNumbers.list(ids);
  }
}
