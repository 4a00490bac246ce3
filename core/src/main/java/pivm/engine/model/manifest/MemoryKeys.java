package pivm.engine.model.manifest;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import pivm.proxmox.config.Digits;

/** Config keys that Proxmox stores in MiB. Manifests accept any unit: {@code "memory": "2G"}. */
public final class MemoryKeys {
  private static final Set<String> KEYS = Set.of("memory", "swap", "balloon");

  /** Sub-properties that hold an amount of memory within the value of another config key. */
  private static final Map<String, String> PARTS = Map.of("vga", "memory", "ivshmem", "size");

  private MemoryKeys() {}

  /** True if the whole value of a config key is an amount of memory. */
  public static boolean contains(String key) {
    return KEYS.contains(key);
  }

  /**
   * Converts an amount of memory to MiB without a unit, as Proxmox expects it. Values of other keys
   * are returned unchanged.
   *
   * @throws IllegalArgumentException if it isn't a whole number of MiB; the message is the end of a
   *     sentence that starts with the key
   */
  public static String inMib(String key, String text) {
    if (KEYS.contains(key)) {
      String amount = text.startsWith("current=") ? text.substring("current=".length()) : text;
      return isPlain(amount) ? text : mib(amount);
    }
    String part = PARTS.get(key);
    if (part == null || !text.contains(part + "=")) {
      return text;
    }
    List<String> parts = new ArrayList<>();
    for (String one : text.split(",", -1)) {
      String amount = one.startsWith(part + "=") ? one.substring(part.length() + 1) : "0";
      parts.add(isPlain(amount) ? one : part + "=" + mib(amount));
    }
    return String.join(",", parts);
  }

  /**
   * True if Proxmox would interpret the amount the same way PIVM does. The allowed range is checked
   * elsewhere.
   */
  private static boolean isPlain(String amount) {
    return Digits.only(amount.startsWith("-") ? amount.substring(1) : amount, Integer.MAX_VALUE);
  }

  private static String mib(String amount) {
    String size = amount.strip();
    long bytes = Size.isSize(size) ? Size.parseMemory(size) : 1;
    if (bytes % Size.MIB != 0) {
      throw new IllegalArgumentException(
          "is '" + amount + "'; use a whole number of MiB (2048), or add a unit (2G)");
    }
    return Long.toString(bytes / Size.MIB);
  }
}
