package pivm.engine.kinds.image;

import java.util.Locale;

/** Formats amounts of data for display. */
public final class DataAmounts {
  private static final String[] UNITS = {"bytes", "KiB", "MiB", "GiB", "TiB"};

  /**
   * Formats the amount with one decimal place, in the largest unit that gives a value of at least
   * 1.
   */
  public static String bytes(long bytes) {
    double amount = bytes;
    int unit = 0;
    while (amount >= 1024 && unit < UNITS.length - 1) {
      amount /= 1024;
      unit++;
    }
    return unit == 0
        ? bytes + " " + UNITS[0]
        : String.format(Locale.ROOT, "%.1f %s", amount, UNITS[unit]);
  }

  private DataAmounts() {}
}
