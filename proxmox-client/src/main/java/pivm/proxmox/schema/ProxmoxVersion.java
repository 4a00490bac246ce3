package pivm.proxmox.schema;

import java.util.Arrays;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The version of Proxmox VE on a node, which is that of its package pve-manager. */
public record ProxmoxVersion(int major, int minor, int patch)
    implements Comparable<ProxmoxVersion> {
  private static final Pattern FORM = Pattern.compile("(\\d{1,4})\\.(\\d{1,4})[.-](\\d{1,4})");

  /** Returns null if the text doesn't start with a version such as {@code 9.2.11}. */
  public static @Nullable ProxmoxVersion parse(String text) {
    Matcher found = FORM.matcher(text);
    return found.lookingAt()
        ? new ProxmoxVersion(
            Integer.parseInt(found.group(1)),
            Integer.parseInt(found.group(2)),
            Integer.parseInt(found.group(3)))
        : null;
  }

  public boolean isSupported() {
    return major >= 9;
  }

  public boolean isBefore(ProxmoxVersion other) {
    return compareTo(other) < 0;
  }

  @Override
  public int compareTo(ProxmoxVersion other) {
    return Arrays.compare(
        new int[] {major, minor, patch}, new int[] {other.major, other.minor, other.patch});
  }

  @Override
  public String toString() {
    return major + "." + minor + "." + patch;
  }
}
