package pivm.engine.model.inventory;

import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The version of QEMU's virtual hardware. A node only runs the versions that its QEMU knows. */
public record MachineVersion(int major, int minor) implements Comparable<MachineVersion> {
  private static final Pattern IN_TYPE =
      Pattern.compile("\\b(?:pc-i440fx|pc-q35|pc|virt)-(\\d{1,3})\\.(\\d{1,3})");

  /** Reads a machine type such as {@code pc-q35-10.0+pve1}; null if it names no version. */
  public static @Nullable MachineVersion of(@Nullable String type) {
    Matcher found = IN_TYPE.matcher(type == null ? "" : type);
    return found.find()
        ? new MachineVersion(Integer.parseInt(found.group(1)), Integer.parseInt(found.group(2)))
        : null;
  }

  public boolean isBefore(MachineVersion other) {
    return compareTo(other) < 0;
  }

  @Override
  public int compareTo(MachineVersion other) {
    return major == other.major
        ? Integer.compare(minor, other.minor)
        : Integer.compare(major, other.major);
  }

  @Override
  public String toString() {
    return major + "." + minor;
  }
}
