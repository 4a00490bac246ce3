package pivm.engine.model.manifest;

import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import pivm.proxmox.config.ByteSize;
import pivm.proxmox.config.Digits;

/**
 * Parses and formats sizes of disks and memory: {@code 2G}, {@code 2048M}, {@code 2 GB}.
 *
 * <p>Units are powers of 1024, as in Proxmox's web interface. A number without a unit means GiB for
 * a disk in a manifest or for a new volume. For memory, such a number means MiB, and for {@code
 * size=} in a config, it means bytes.
 */
public final class Size {
  public static final long KIB = 1L << 10;
  public static final long MIB = 1L << 20;
  public static final long GIB = 1L << 30;
  private static final long TIB = 1L << 40;

  private static final Pattern SIZE =
      Pattern.compile("(\\d+(?:\\.\\d+)?)(?:\\s*([KMGT])(?:i?B)?)?", Pattern.CASE_INSENSITIVE);

  private static final Pattern SIZE_LIKE =
      Pattern.compile("[+-]?[\\d.]*\\d[\\d.]*\\s*(?:[a-z]|[a-z]?i?b)?", Pattern.CASE_INSENSITIVE);

  private static final Pattern FRACTION =
      Pattern.compile("[\\w.-]+:(\\d{1,6}\\.\\d{21,30})(?:,|$)");

  private Size() {}

  /** True if the text is a size in the manifest's format. */
  public static boolean isSize(String text) {
    return isWholeNumber(text) || (startsWithDigit(text) && SIZE.matcher(text).matches());
  }

  /**
   * True if the text looks like a malformed size rather than a volume name: {@code -5}, {@code
   * 1,5G}.
   */
  static boolean looksLikeSize(String text) {
    return !text.isEmpty()
        && !Character.isLetter(text.charAt(0))
        && SIZE_LIKE.matcher(text).matches();
  }

  /**
   * Parses a disk size in the manifest's format, in GiB or with a unit ({@code 12}, {@code 2252M},
   * {@code 1.5T}).
   *
   * @throws IllegalArgumentException if it is invalid
   */
  public static long parse(String text) {
    return parse(text, GIB);
  }

  /**
   * Parses the value of {@code size=} in a config, in bytes or with a unit (pve-common,
   * src/PVE/JSONSchema.pm, {@code parse_size}).
   *
   * @throws IllegalArgumentException if it is invalid
   */
  static long parseConfig(String text) {
    return parse(text, 1);
  }

  /**
   * Parses an amount of memory, in MiB or with a unit ({@code 2048}, {@code 2G}).
   *
   * @throws IllegalArgumentException if it is invalid
   */
  public static long parseMemory(String text) {
    return parse(text, MIB);
  }

  private static boolean startsWithDigit(String text) {
    return !text.isEmpty() && text.charAt(0) >= '0' && text.charAt(0) <= '9';
  }

  /**
   * True if the text is a whole number that fits in a long. The check is the same for every unit.
   */
  private static boolean isWholeNumber(String text) {
    return Digits.only(text, 6);
  }

  private static long parse(String text, long bare) {
    if (isWholeNumber(text)) {
      return Long.parseLong(text) * bare;
    }
    // Parses the format that configs usually use, faster than a regular expression would.
    ByteSize usual = Character.isLetter(lastOf(text)) ? ByteSize.parse(text) : null;
    return usual != null ? usual.bytes() : parseAny(text, bare);
  }

  private static char lastOf(String text) {
    return text.isEmpty() ? ' ' : text.charAt(text.length() - 1);
  }

  private static long parseAny(String text, long bare) {
    Matcher size = SIZE.matcher(text);
    if (!size.matches()) {
      throw new IllegalArgumentException(
          "'"
              + text
              + "' is not a size; use a number of GiB (12), or add the unit K, M, G or T (2252M)");
    }
    String unit = size.group(2);
    var bytes = new BigDecimal(size.group(1)).multiply(BigDecimal.valueOf(unit(unit, bare)));
    if (bytes.compareTo(BigDecimal.valueOf(Long.MAX_VALUE)) > 0) {
      throw new IllegalArgumentException("'" + text + "' is too large for any storage");
    }
    return bytes.longValue();
  }

  @SuppressWarnings("NullAway") // group(2) is null for a number without a unit
  private static long unit(String unit, long bare) {
    if (unit == null) {
      return bare;
    }
    return switch (unit.charAt(0)) {
      case 'K', 'k' -> KIB;
      case 'M', 'm' -> MIB;
      case 'T', 't' -> TIB;
      default -> GIB;
    };
  }

  /**
   * Formats a size for a manifest, in the shortest form that is still exact: {@code 12}, {@code
   * 2252M}.
   */
  public static String text(long bytes) {
    if (bytes % GIB == 0) {
      return Long.toString(bytes / GIB);
    }
    if (bytes % MIB == 0) {
      return bytes / MIB + "M";
    }
    return bytes % KIB == 0 ? bytes / KIB + "K" : gib(bytes);
  }

  /**
   * Returns the exact size in GiB as a decimal number, which is the format that Proxmox expects for
   * new volumes.
   */
  public static String gib(long bytes) {
    return BigDecimal.valueOf(bytes)
        .divide(BigDecimal.valueOf(GIB))
        .stripTrailingZeros()
        .toPlainString();
  }

  /** Shortens a disk's exact number of GiB to what was written: {@code local:0.1,mp=/srv}. */
  public static String shortened(String disk) {
    Matcher size = FRACTION.matcher(disk);
    if (!size.lookingAt()) {
      return disk;
    }
    var exact = new BigDecimal(size.group(1));
    String brief = exact.setScale(6, RoundingMode.UP).stripTrailingZeros().toPlainString();
    return parse(brief) == parse(size.group(1))
        ? disk.substring(0, size.start(1)) + brief + disk.substring(size.end(1))
        : disk;
  }
}
