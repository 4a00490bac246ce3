package pivm.simulator.state;

import java.time.Instant;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.time.temporal.ChronoUnit;
import java.time.temporal.IsoFields;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * A retention setting. It applies to all backups of a guest on a storage, whoever made them
 * (pve-storage, Storage.pm {@code prune_mark_backup_group}).
 */
public final class Pruning {
  /** What becomes of a backup. */
  public enum Mark {
    KEEP,
    REMOVE,
    PROTECTED,
    /** An archive whose name isn't the one that vzdump gave it. */
    RENAMED;

    public String word() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  private static final Pattern STANDARD_NAME =
      Pattern.compile(
          "backup/vzdump-(?:lxc|qemu)-\\d+-\\d{4}_\\d\\d_\\d\\d-\\d\\d_\\d\\d_\\d\\d\\.[a-z0-9.]+");

  private final Map<String, Integer> counts = new TreeMap<>();

  /** Reads a value of {@code prune-backups}; an empty one keeps everything. */
  public Pruning(String setting) {
    for (String part : setting.split(",", -1)) {
      String[] pair = part.split("=", 2);
      if (pair.length == 2 && pair[1].strip().matches("\\d{1,9}")) {
        counts.put(pair[0].strip(), Integer.parseInt(pair[1].strip()));
      }
    }
  }

  /** The greatest number of a guest's backups that are kept; 0 if all are. */
  public long limit() {
    return count("keep-all") > 0 ? 0 : counts.values().stream().mapToLong(n -> n).sum();
  }

  private int count(String option) {
    return counts.getOrDefault(option, 0);
  }

  /** Decides about each backup. Days, weeks and months are those of the given time zone. */
  public Map<Volume, Mark> marks(List<Volume> backups, ZoneId zone) {
    Map<Volume, Mark> marks = new LinkedHashMap<>();
    for (var group : groups(backups).values()) {
      markSpecial(group, marks);
      if (limit() > 0) {
        keep(group, marks, zone, "keep-last", time -> time);
        keep(
            group,
            marks,
            zone,
            "keep-hourly",
            time -> time.toLocalDateTime().truncatedTo(ChronoUnit.HOURS));
        keep(group, marks, zone, "keep-daily", ZonedDateTime::toLocalDate);
        keep(
            group,
            marks,
            zone,
            "keep-weekly",
            time ->
                List.of(
                    time.get(IsoFields.WEEK_BASED_YEAR),
                    time.get(IsoFields.WEEK_OF_WEEK_BASED_YEAR)));
        keep(
            group,
            marks,
            zone,
            "keep-monthly",
            time -> List.of(time.getYear(), time.getMonthValue()));
        keep(group, marks, zone, "keep-yearly", ZonedDateTime::getYear);
      }
      group.forEach(backup -> marks.putIfAbsent(backup, limit() > 0 ? Mark.REMOVE : Mark.KEEP));
    }
    return marks;
  }

  /** Each guest's backups, newest first. */
  private static Map<String, List<Volume>> groups(List<Volume> backups) {
    return backups.stream()
        .sorted(Collections.reverseOrder(Comparator.comparingLong(Volume::created)))
        .collect(Collectors.groupingBy(Pruning::group, TreeMap::new, Collectors.toList()));
  }

  private static String group(Volume backup) {
    return (backup.backupKind() == pivm.simulator.config.Kind.LXC ? "ct/" : "vm/") + backup.owner();
  }

  /** A backup server only keeps an unfinished backup if it is the newest, as it may be running. */
  private void markSpecial(List<Volume> group, Map<Volume, Mark> marks) {
    for (var backup : group) {
      if (backup.isProtected()) {
        marks.put(backup, Mark.PROTECTED);
      } else if (backup.isUnfinished() && limit() > 0) {
        marks.put(backup, backup.equals(group.getFirst()) ? Mark.KEEP : Mark.REMOVE);
      } else if (!backup.format().startsWith("pbs-")
          && !STANDARD_NAME.matcher(backup.name()).matches()) {
        marks.put(backup, Mark.RENAMED);
      }
    }
  }

  /** Keeps the newest backup of each period that an earlier option doesn't cover yet. */
  private void keep(
      List<Volume> group,
      Map<Volume, Mark> marks,
      ZoneId zone,
      String option,
      Function<ZonedDateTime, Object> period) {
    Function<Volume, Object> periodOf =
        backup -> period.apply(Instant.ofEpochSecond(backup.created()).atZone(zone));
    Set<Object> covered = new HashSet<>();
    group.stream()
        .filter(backup -> marks.get(backup) == Mark.KEEP && !backup.isUnfinished())
        .forEach(backup -> covered.add(periodOf.apply(backup)));
    Set<Object> kept = new HashSet<>();
    for (var backup : group) {
      var own = periodOf.apply(backup);
      if (marks.containsKey(backup) || covered.contains(own)) {
        continue;
      }
      if (!kept.contains(own) && kept.size() >= count(option)) {
        return;
      }
      marks.put(backup, kept.add(own) ? Mark.KEEP : Mark.REMOVE);
    }
  }

  /**
   * Removes the backups that aren't kept, and returns their number.
   *
   * @throws ApiError if a backup server doesn't let the storage's login prune
   */
  public int prune(Storage storage, Node node, List<Volume> backups, Consumer<String> log) {
    if (storage.isBackupServer()) {
      for (String group : groups(backups).keySet()) {
        log.accept("INFO: running 'proxmox-backup-client prune' for '" + group + "'");
        if (!storage.mayPrune()) {
          log.accept("ERROR: prune '" + group + "': " + storage.removalDenied());
        }
      }
    }
    checkAllowed(storage, backups);
    List<Volume> removed = new ArrayList<>();
    marks(backups, node.zone())
        .forEach((backup, mark) -> {
          if (mark == Mark.REMOVE) {
            removed.add(backup);
          }
        });
    for (var backup : removed) {
      if (!storage.isBackupServer()) {
        log.accept("INFO: removing backup '" + backup.id() + "'");
      }
      storage.space(node.name()).remove(backup);
    }
    return removed.size();
  }

  /** A backup server refuses even a dry run to a login that may not prune. */
  public static void checkAllowed(Storage storage, List<Volume> backups) {
    if (!storage.mayPrune() && !backups.isEmpty()) {
      throw ApiError.die("error pruning backups - check log");
    }
  }

  @Override
  public String toString() {
    return counts.entrySet().stream().map(Object::toString).collect(Collectors.joining(", "));
  }
}
