package pivm.engine.text;

import java.math.BigDecimal;
import java.util.List;

/**
 * Formats configured sizes as people say them. Nothing is rounded, so different sizes never look
 * the same, and a manifest reads each text back to the same number of bytes.
 */
public final class SizeText {
  private static final long KIB = 1024;
  private static final List<String> UNITS = List.of("KiB", "MiB", "GiB", "TiB");
  private static final List<String> QUARTERS = List.of("", ".25", ".5", ".75");

  /** {@code 16 GiB}, {@code 1.5 GiB}, {@code 512 MiB}, {@code 1100 MiB}. */
  public static String of(long bytes) {
    for (int i = UNITS.size() - 1; i >= 0; i--) {
      long unit = KIB << (10 * i);
      long quarter = unit / 4;
      if (bytes >= unit && bytes % quarter == 0) {
        return bytes / unit + QUARTERS.get((int) (bytes % unit / quarter)) + " " + UNITS.get(i);
      }
    }
    return bytes == 0
        ? "0 MiB"
        : BigDecimal.valueOf(bytes).divide(BigDecimal.valueOf(KIB)).toPlainString() + " KiB";
  }

  /** {@code 12 → 16 GiB}, {@code 512 MiB → 1 GiB}. */
  public static String change(long from, long to) {
    String after = of(to);
    return of(from).replace(after.substring(after.indexOf(' ')), "") + " → " + after;
  }

  private SizeText() {}
}
