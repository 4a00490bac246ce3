package pivm.proxmox.config;

import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The VM key {@code hotplug}: the device types that can be added to and removed from a running VM.
 */
public final class HotplugFeatures {
  private static final String DEFAULT = "network,disk,usb";

  private HotplugFeatures() {}

  /**
   * Returns the enabled features.
   *
   * @param value the key's value; null if not set
   */
  public static SortedSet<String> parse(@Nullable String value) {
    String text = value == null || value.equals("1") ? DEFAULT : value;
    return text.equals("0") ? new TreeSet<>() : new TreeSet<>(WordList.split(text));
  }
}
