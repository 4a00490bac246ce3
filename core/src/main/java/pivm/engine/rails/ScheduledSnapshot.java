package pivm.engine.rails;

import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.temporal.ChronoUnit;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.function.IntUnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.Snapshot;

/**
 * A snapshot that {@code keep_snapshots} has taken. Its name and description are a stored format.
 *
 * <p>The description repeats the name and the VMID. So a snapshot is the user's once it has been
 * renamed, described differently, or has come along from another guest. It is never an {@link
 * OwnSnapshot}, and so no safety copy.
 *
 * @param taken by the nodes' clock
 * @param number gives the order of a guest's snapshots, even if the clock has jumped
 */
public record ScheduledSnapshot(int vmid, Instant taken, long number) {
  private static final String PREFIX = "scheduled_";
  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("uuuuMMdd'T'HHmmss'Z'", Locale.ROOT).withZone(ZoneOffset.UTC);
  private static final Pattern NAME =
      Pattern.compile(PREFIX + "(\\d{4})(\\d\\d)(\\d\\d)T(\\d\\d)(\\d\\d)(\\d\\d)Z");
  private static final Pattern NUMBER = Pattern.compile(" as number (\\d{1,18}) ");

  public ScheduledSnapshot {
    taken = taken.truncatedTo(ChronoUnit.SECONDS);
  }

  /** Returns null for any snapshot that this guest's schedule may not prune. */
  public static @Nullable ScheduledSnapshot of(int vmid, Snapshot snapshot) {
    return of(vmid, snapshot.name(), snapshot.description());
  }

  public static @Nullable ScheduledSnapshot of(int vmid, String name, String description) {
    Instant taken = timeIn(name);
    Matcher number = NUMBER.matcher(description);
    if (taken == null || !number.find()) {
      return null;
    }
    var found = new ScheduledSnapshot(vmid, taken, Long.parseLong(number.group(1)));
    // Proxmox may end a description with a line break.
    return found.description(name).equals(description.strip()) ? found : null;
  }

  /** Returns null unless a schedule gives such names. The name alone proves no ownership. */
  public static @Nullable Instant timeIn(String name) {
    // A formatter would take a noticeable part of a large cluster's check.
    Matcher parts = NAME.matcher(name);
    if (!parts.matches()) {
      return null;
    }
    IntUnaryOperator part = group -> Integer.parseInt(parts.group(group));
    try {
      return LocalDate.of(part.applyAsInt(1), part.applyAsInt(2), part.applyAsInt(3))
          .atTime(part.applyAsInt(4), part.applyAsInt(5), part.applyAsInt(6))
          .toInstant(ZoneOffset.UTC);
    } catch (DateTimeException other) {
      return null;
    }
  }

  public static boolean is(int vmid, Snapshot snapshot) {
    return of(vmid, snapshot) != null;
  }

  /** Returns the scheduled ones among a guest's snapshots, in the order of their taking. */
  public static List<ScheduledSnapshot> among(int vmid, List<Snapshot> snapshots) {
    return snapshots.stream()
        .map(snapshot -> of(vmid, snapshot))
        .filter(Objects::nonNull)
        .sorted(
            Comparator.comparingLong(ScheduledSnapshot::number)
                .thenComparing(ScheduledSnapshot::taken))
        .toList();
  }

  /** Like {@link #among}, without those that a task is still taking or deleting. */
  public static List<ScheduledSnapshot> completeAmong(int vmid, List<Snapshot> snapshots) {
    return among(vmid, snapshots.stream().filter(Snapshot::complete).toList());
  }

  /** {@code scheduled_20270109T170012Z}. */
  public String name() {
    return PREFIX + TIME.format(taken);
  }

  public String description() {
    return description(name());
  }

  private String description(String name) {
    return OwnSnapshot.MARK
        + "took "
        + name
        + " as number "
        + number
        + " of guest "
        + vmid
        + ", for keep_snapshots. Edit this text to keep it.";
  }
}
