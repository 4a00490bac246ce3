package pivm.engine.text;

import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Formats numbers for messages. */
public final class SpelledNumbers {
  private static final long MIB = 1L << 20;
  private static final long GIB = 1L << 30;
  private static final List<String> UNITS = List.of("B", "KiB", "MiB", "GiB", "TiB");

  private SpelledNumbers() {}

  /**
   * Formats memory: {@code 2 GiB}, {@code 1100 MiB}, {@code 62.7 GiB}. Amounts below 10 GiB are
   * exact to the MiB, the unit in which guests' memory is configured.
   */
  public static String memory(long bytes) {
    return bytes >= 0 && bytes < 10 * GIB ? SizeText.of(bytes / MIB * MIB) : size(bytes);
  }

  /** {@code 12 GiB}, {@code 1.5 GiB}, {@code 512 MiB}, {@code -3 GiB}. */
  public static String size(long bytes) {
    return spelled(bytes, Long.MAX_VALUE);
  }

  /**
   * Formats an amount for table columns, dropping the fraction for values of 10 or more: {@code 221
   * GiB}, {@code 3.9 TiB}.
   */
  public static String roughly(long bytes) {
    return spelled(bytes, 10);
  }

  /**
   * Formats a file's size, always with one decimal: {@code 2.0 GiB}, {@code 12 bytes}. Plans of
   * downloads contain this text, so changing it makes their approvals lapse.
   */
  public static String fileSize(long bytes) {
    int unit = unit(bytes);
    return unit == 0
        ? bytes + " bytes"
        : String.format(Locale.ROOT, "%.1f %s", bytes / Math.pow(1024, unit), UNITS.get(unit));
  }

  /** Returns the index of the largest unit that gives a value of at least 1. */
  private static int unit(long bytes) {
    int unit = 0;
    while (unit < UNITS.size() - 1 && Math.abs((double) bytes) >= Math.pow(1024, unit + 1)) {
      unit++;
    }
    return unit;
  }

  /** {@code 12.2 of 32 GiB}, {@code 512 MiB of 2 GiB}. */
  public static String part(long done, long total) {
    String of = size(total);
    String part = size(done);
    String unit = of.substring(of.indexOf(' '));
    return part.endsWith(unit)
        ? part.substring(0, part.length() - unit.length()) + " of " + of
        : part + " of " + of;
  }

  /**
   * @param noDecimalsFrom the amount at or above which fractions are omitted
   */
  private static String spelled(long bytes, long noDecimalsFrom) {
    int unit = unit(bytes);
    double amount = Math.abs((double) bytes) / Math.pow(1024, unit);
    double tenths = Math.round(amount * 10) / 10.0;
    String number =
        tenths >= noDecimalsFrom
            ? Long.toString((long) tenths)
            : String.format(Locale.ROOT, "%.1f", tenths);
    return (bytes < 0 ? "-" : "") + number.replaceFirst("\\.0$", "") + " " + UNITS.get(unit);
  }

  /**
   * Returns a share in percent. The value is rounded down, so that an exceeded limit never appears
   * to be met.
   */
  public static long percent(long part, long total) {
    return Math.floorDiv(part * 100, total);
  }

  /** {@code a, b and c}. */
  public static String list(Collection<String> words) {
    List<String> all = List.copyOf(words);
    return all.size() < 2
        ? String.join("", all)
        : String.join(", ", all.subList(0, all.size() - 1)) + " and " + all.getLast();
  }

  public static <T> String list(Collection<T> things, Function<? super T, String> name) {
    return list(things.stream().map(name).toList());
  }

  /** Names the first few, and counts the rest: {@code a, b and 3 more}. */
  public static String first(int most, Collection<?> all) {
    String named = all.stream().limit(most).map(String::valueOf).collect(Collectors.joining(", "));
    return all.size() <= most ? named : named + " and " + (all.size() - most) + " more";
  }
}
