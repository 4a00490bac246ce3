package pivm.proxmox.schema;

import java.math.BigDecimal;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Validates numbers as Proxmox does (pve-common, src/PVE/JSONSchema.pm, {@code check_type}). */
public final class NumberCheck {
  private static final Pattern INTEGER = Pattern.compile("[+-]?\\d+");
  private static final Pattern NUMBER = Pattern.compile("[+-]?(?:\\d+\\.?\\d*|\\.\\d+)");

  private NumberCheck() {}

  /**
   * Returns the reason why a number is invalid or out of range.
   *
   * @return null if it is valid, or if the kind is not numeric
   */
  public static @Nullable String problem(ValueConstraint constraint, String value) {
    boolean integer = constraint.kind() == ValueKind.INTEGER;
    if (!integer && constraint.kind() != ValueKind.NUMBER) {
      return null;
    }
    if (!(integer ? INTEGER : NUMBER).matcher(value).matches()) {
      return "'" + value + "' is not a " + (integer ? "whole number" : "number");
    }

    String minimum = constraint.minimum();
    if (minimum != null && compare(value, minimum) < 0) {
      return value + " is less than the minimum " + minimum;
    }
    String maximum = constraint.maximum();
    if (maximum != null && compare(value, maximum) > 0) {
      return value + " is greater than the maximum " + maximum;
    }
    return null;
  }

  /** Avoids {@link BigDecimal} where possible, because its first use takes 15 ms. */
  private static int compare(String value, String limit) {
    try {
      return Long.compare(Long.parseLong(value), Long.parseLong(limit));
    } catch (NumberFormatException notLong) {
      return new BigDecimal(value).compareTo(new BigDecimal(limit));
    }
  }
}
