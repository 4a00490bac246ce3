package pivm.engine.model.plan;

import org.jspecify.annotations.Nullable;
import pivm.proxmox.config.RedactedValue;

/**
 * A difference between the declared and the actual value of a field.
 *
 * @param path a config key ({@code memory}) or a part of one ({@code net0.tag}); or {@code node},
 *     {@code power}, {@code pool}, {@code ha.state}
 * @param from null if it isn't set
 * @param to null to unset it
 * @param why the reason for the effect, if it isn't obvious: {@code restart: never; memory is not
 *     in hotplug}; may be empty
 */
public record FieldChange(
    String path,
    @Nullable String from,
    @Nullable String to,
    ChangeEffect effect,
    @Fingerprint.Omitted String why) {

  private static final int LONGEST = 60;

  public FieldChange {
    from = from == null ? null : RedactedValue.of(path, from);
    to = to == null ? null : RedactedValue.of(path, to);
  }

  /**
   * True if the entry declares a different value, but PIVM never applies that value to the guest.
   */
  public boolean isLeft() {
    return effect == ChangeEffect.REPORTED && to != null;
  }

  /** The unit of the values, {@code MiB}; empty if the values already include it. */
  public String unit() {
    return path.equals("memory") || path.equals("swap") ? "MiB" : "";
  }

  /** Returns a value with its unit: {@code 8192 MiB}. */
  public String counted(String value) {
    return unit().isEmpty() ? value : value + " " + unit();
  }

  /** Describes the change, omitting long values: {@code memory 1024 → 1536 MiB}. */
  public String sentence() {
    String words =
        (from == null ? "none" : to == null ? counted(from) : from)
            + " → "
            + (to == null ? "none" : counted(to));
    boolean fits = words.length() <= LONGEST && words.indexOf('\n') < 0;
    return fits ? path + " " + words : path;
  }
}
