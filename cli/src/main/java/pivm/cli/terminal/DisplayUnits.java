package pivm.cli.terminal;

import org.jspecify.annotations.Nullable;
import pivm.engine.text.SpelledNumbers;

/** Formats numbers for table columns. Unknown values are left empty. */
public final class DisplayUnits {
  /** Formats a size, such as {@code 1.5 GiB}; empty if unknown. */
  public static String size(@Nullable Long bytes) {
    return bytes == null ? "" : SpelledNumbers.size(bytes);
  }

  /** Formats a size rounded for a column, such as {@code 221 GiB}; empty if unknown. */
  public static String roughly(@Nullable Long bytes) {
    return bytes == null ? "" : SpelledNumbers.roughly(bytes);
  }

  /** Formats a percentage, such as {@code 42 %}; empty if unknown. */
  public static String percent(@Nullable Double share) {
    return share == null ? "" : Math.round(share * 100) + " %";
  }

  private DisplayUnits() {}
}
