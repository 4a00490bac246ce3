package pivm.engine.model.inventory;

import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import pivm.proxmox.config.Digits;

/** Parses the {@code memory} value of a guest's configuration. */
public final class ConfiguredMemory {
  private static final long MIB = 1L << 20;

  /** Proxmox's default memory size for both guest types, in bytes. */
  public static final long DEFAULT = 512 * MIB;

  /**
   * Accepts {@code current=2048} for VMs and plain numbers for containers, with an optional plus
   * sign, as Proxmox does.
   */
  private static final Pattern FORM = Pattern.compile("(?:current=)?\\+?(\\d{1,12})");

  private ConfiguredMemory() {}

  /**
   * Parses a value in MiB.
   *
   * @param text null for the default
   * @return the memory in bytes; null if the value is invalid
   */
  public static @Nullable Long bytes(@Nullable String text) {
    if (text == null) {
      return DEFAULT;
    }
    if (Digits.only(text, 12)) {
      return Long.parseLong(text) * MIB;
    }
    Matcher form = FORM.matcher(text.strip());
    return form.matches() ? (Long) (Long.parseLong(form.group(1)) * MIB) : null;
  }
}
