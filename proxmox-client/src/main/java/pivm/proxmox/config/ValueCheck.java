package pivm.proxmox.config;

import org.jspecify.annotations.Nullable;
import pivm.proxmox.schema.GuestKey;
import pivm.proxmox.schema.NumberCheck;
import pivm.proxmox.schema.SubKey;
import pivm.proxmox.schema.ValueConstraint;
import pivm.proxmox.schema.ValueKind;

/** Checks config values before they are sent to Proxmox. */
public final class ValueCheck {

  private ValueCheck() {}

  /**
   * Returns the reason why Proxmox would reject a value, as a phrase to be appended to the key's
   * name; null if the value is valid according to the schema.
   */
  public static @Nullable String problem(GuestKey key, String value) {
    String lines = lines(key.constraint(), value);
    if (lines != null || key.kind() != ValueKind.PROPERTY_STRING) {
      return lines != null ? lines : problem(key.constraint(), value);
    }
    try {
      return problem(key, PropertyString.parse(key, value));
    } catch (PropertyString.Malformed malformed) {
      return malformed.getMessage();
    }
  }

  private static @Nullable String lines(ValueConstraint constraint, String value) {
    boolean several = constraint.kind() == ValueKind.PROSE;
    return !several && value.indexOf('\n') >= 0 ? "must be one line" : null;
  }

  private static @Nullable String problem(GuestKey key, PropertyString string) {
    for (SubKey part : key.parts().values()) {
      String value = string.get(part.name());
      if (value == null) {
        if (part.required()) {
          return "lacks the part '" + part.name() + "'";
        }
        continue;
      }
      String problem = problem(part.constraint(), value);
      if (problem != null
          && part.name().equals("host")
          && key.parts().containsKey("mapping")
          && value.matches("[A-Za-z][\\w-]*")) {
        return "part 'host' is '"
            + value
            + "', which is not the address of a device; for a mapping, write mapping="
            + value;
      }
      if (problem != null) {
        return "part '" + part.name() + "' " + problem;
      }
      String requires = part.requires();
      if (requires != null && string.get(requires) == null) {
        return "part '" + part.name() + "' also requires the part '" + requires + "'";
      }
    }
    return null;
  }

  /** Variant for a value that is not a property string, such as a parameter of a call. */
  public static @Nullable String problem(ValueConstraint constraint, String value) {
    if (constraint.kind() == ValueKind.BOOLEAN && BooleanText.parse(value) == null) {
      return "is '" + value + "', which is neither true nor false";
    }
    String number = NumberCheck.problem(constraint, value);
    if (number != null) {
      return "is invalid: " + number;
    }
    if (!constraint.words().isEmpty() && !constraint.words().contains(value)) {
      return "is '" + value + "', which is not one of " + String.join(", ", constraint.words());
    }
    Integer maxLength = constraint.maxLength();
    if (maxLength != null && value.length() > maxLength) {
      return "is longer than " + maxLength + " characters";
    }
    String pattern = constraint.pattern();
    if (pattern != null && !CachedPatterns.matches(pattern, value)) {
      return "is '" + value + "', which does not match the pattern " + pattern;
    }
    return ValueFormats.problem(constraint, value);
  }
}
