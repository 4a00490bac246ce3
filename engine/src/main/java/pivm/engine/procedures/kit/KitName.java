package pivm.engine.procedures.kit;

import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.TextDigest;

/**
 * The name of a kit's file. Earlier kits can't be opened without the offline key, so their names
 * decide which are kept.
 *
 * @param cluster the start of the cluster's fingerprint
 * @param keys identifies the kit's backup keys; empty if it has none
 * @param grade empty for a complete kit, {@code -token} without root, {@code -partial} if something
 *     couldn't be read
 */
record KitName(String file, String keys, String cluster, String time, String grade) {
  private static final Pattern NAME =
      Pattern.compile(
          "pivm-kit-[\\w-]*?(|-keys_[0-9a-f]{8})-([0-9a-f]{12})-(\\d{8}T\\d{6})Z(|-token|-partial)\\.tar\\.age");
  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("yyyyMMdd'T'HHmmss", Locale.ROOT).withZone(ZoneOffset.UTC);
  private static final int MONTHS = 3;

  static KitName of(Kit whole) {
    KitSummary kit = whole.summary();
    String keys = keys(whole.files());
    String cluster =
        kit.cluster().toLowerCase(Locale.ROOT).replaceAll("[^0-9a-f]", "").substring(0, 12);
    String time = TIME.format(kit.written());
    String grade = !kit.unread().isEmpty() ? "-partial" : kit.root() ? "" : "-token";
    return new KitName(
        "pivm-kit-%s%s-%s-%sZ%s.tar.age"
            .formatted(kit.name().replaceAll("[^\\w-]", "-"), keys, cluster, time, grade),
        keys,
        cluster,
        time,
        grade);
  }

  private static String keys(KitFiles files) {
    String folder = KitFiles.PVE + "priv/storage/";
    String keys =
        files.below(folder).stream()
            .filter(name -> name.endsWith(".enc"))
            .map(name -> files.text(folder + name))
            .collect(Collectors.joining());
    return keys.isEmpty() ? "" : "-keys_" + TextDigest.of(keys, 4);
  }

  /** Returns null for any other file. */
  static @Nullable KitName parse(String file) {
    Matcher found = NAME.matcher(file);
    return found.matches()
        ? new KitName(file, found.group(1), found.group(2), found.group(3), found.group(4))
        : null;
  }

  static List<KitName> newestFirst(Collection<String> files) {
    return files.stream()
        .map(KitName::parse)
        .filter(Objects::nonNull)
        .sorted(Comparator.comparing(KitName::time).reversed())
        .toList();
  }

  /**
   * Returns the files that this kit displaces: older ones of the same cluster, grade and backup
   * keys. The last of some days and months stay, so that one bad day can't displace them all.
   */
  List<String> displaced(Collection<String> files, int keep) {
    List<KitName> older =
        newestFirst(files).stream()
            .filter(one ->
                one.cluster.equals(cluster)
                    && one.grade.equals(grade)
                    && one.keys.equals(keys)
                    && one.time.compareTo(time) < 0)
            .toList();
    var days = new HashSet<>(Set.of(time.substring(0, 8)));
    var months = new HashSet<>(Set.of(time.substring(0, 6)));
    List<String> displaced = new ArrayList<>();
    int count = 1;
    for (KitName one : older) {
      boolean ofDay = days.add(one.time.substring(0, 8)) && days.size() <= keep;
      boolean ofMonth = months.add(one.time.substring(0, 6)) && months.size() <= MONTHS;
      if (++count > keep && !ofDay && !ofMonth) {
        displaced.add(one.file);
      }
    }
    return displaced;
  }
}
