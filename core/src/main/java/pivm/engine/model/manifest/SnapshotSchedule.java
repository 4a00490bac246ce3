package pivm.engine.model.manifest;

import java.time.DayOfWeek;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneId;
import java.time.temporal.ChronoUnit;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The value of {@code keep_snapshots}: for how many hours, days, weeks and months a guest keeps the
 * first snapshot of each.
 *
 * @param counts all positive; empty if the schedule is off
 */
public record SnapshotSchedule(SortedMap<Period, Integer> counts) implements RecordText.Added {
  public static final String FIELD = "keep_snapshots";

  /** For the JSON Schema, whose patterns can't ignore case. */
  public static final String FORM =
      "[,; ]*([Oo][Ff][Ff]|[Nn]o|[Nn]one|false|([A-Za-z_-]+(ly|LY) *[=:] *[0-9]+[,; ]*)+) *";

  public static final SnapshotSchedule OFF = new SnapshotSchedule(new TreeMap<>());

  /** Each snapshot repeats the guest's configuration in a file that may have 1 MiB. */
  private static final int MOST = 200;

  private static final Pattern RULE = Pattern.compile("(?:keep[-_])?([a-z]+)[=:](.*)");

  /** Thousands of entries share a few texts. */
  private static final Map<String, SnapshotSchedule> PARSED = new ConcurrentHashMap<>();

  private static final int MOST_PARSED = 200;

  /** The shortest first. Days are those of the cluster's time zone. */
  public enum Period {
    HOURLY(ChronoUnit.HOURS),
    DAILY(ChronoUnit.DAYS),
    WEEKLY(ChronoUnit.WEEKS),
    MONTHLY(ChronoUnit.MONTHS);

    private final ChronoUnit unit;

    Period(ChronoUnit unit) {
      this.unit = unit;
    }

    /** Returns the start of the period that contains a time. */
    public Instant start(Instant time, ZoneId zone) {
      LocalDate day = LocalDate.ofInstant(time, zone);
      return switch (this) {
        case HOURLY -> time.truncatedTo(ChronoUnit.HOURS);
        case DAILY -> day.atStartOfDay(zone).toInstant();
        case WEEKLY -> day.with(DayOfWeek.MONDAY).atStartOfDay(zone).toInstant();
        case MONTHLY -> day.withDayOfMonth(1).atStartOfDay(zone).toInstant();
      };
    }

    public Instant after(Instant time, long periods, ZoneId zone) {
      return time.atZone(zone).plus(periods, unit).toInstant();
    }

    private String word() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  public SnapshotSchedule {
    counts = Collections.unmodifiableSortedMap(new TreeMap<>(counts));
  }

  /**
   * Parses {@code hourly=24,daily=7} or {@code off}. The spelling of a backup's retention, {@code
   * keep-daily=7}, works too.
   *
   * @throws IllegalArgumentException with the reason
   */
  public static SnapshotSchedule parse(String text) {
    if (PARSED.size() > MOST_PARSED) {
      PARSED.clear();
    }
    return PARSED.computeIfAbsent(text, SnapshotSchedule::read);
  }

  private static SnapshotSchedule read(String text) {
    String plain = text.strip().toLowerCase(Locale.ROOT).replaceAll("\\s*([=:])\\s*", "$1");
    if (plain.matches("off|none|no|false")) {
      return OFF;
    }
    var counts = new TreeMap<Period, Integer>();
    for (String part : plain.split("[,;\\s]+", -1)) {
      if (part.isEmpty()) {
        continue;
      }
      Matcher rule = RULE.matcher(part);
      if (!rule.matches()) {
        throw new IllegalArgumentException("'" + part + "' is not a period with a number");
      }
      Period period = period(rule.group(1));
      if (!rule.group(2).matches("\\d{1,8}")) {
        throw new IllegalArgumentException(period.word() + " needs a whole number");
      }
      if (counts.put(period, Integer.valueOf(rule.group(2))) != null) {
        throw new IllegalArgumentException(period.word() + " is given twice");
      }
    }
    if (counts.isEmpty()) {
      throw new IllegalArgumentException("it names no period");
    }
    if (counts.values().stream().mapToInt(Integer::intValue).sum() > MOST) {
      throw new IllegalArgumentException("a guest can keep at most " + MOST + " snapshots");
    }
    counts.values().removeIf(count -> count == 0);
    return new SnapshotSchedule(counts);
  }

  private static Period period(String word) {
    List<String> words = Arrays.stream(Period.values()).map(Period::word).toList();
    if (!words.contains(word)) {
      throw new IllegalArgumentException(
          "'" + word + "' is not one of " + String.join(", ", words));
    }
    return Period.valueOf(word.toUpperCase(Locale.ROOT));
  }

  public boolean isOn() {
    return !counts.isEmpty();
  }

  /** Says what a guest loses by the change from an earlier schedule; null if nothing. */
  public @Nullable String lossAfter(SnapshotSchedule earlier) {
    if (!isOn() && earlier.isOn()) {
      return "scheduled snapshots are no longer taken or pruned; pivm clean offers those that are left";
    }
    return earlier.counts.entrySet().stream()
            .anyMatch(one -> counts.getOrDefault(one.getKey(), 0) < one.getValue())
        ? "with the next scheduled snapshot, those beyond " + this + " are deleted for good"
        : null;
  }

  @Override
  public boolean asBefore() {
    return !isOn();
  }

  /** {@code hourly=24,daily=7}, or {@code off}. */
  @Override
  public String toString() {
    return isOn()
        ? counts.entrySet().stream()
            .map(one -> one.getKey().word() + "=" + one.getValue())
            .collect(Collectors.joining(","))
        : "off";
  }
}
