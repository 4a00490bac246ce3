package pivm.proxmox.config;

import java.util.Set;
import org.jspecify.annotations.Nullable;

/** What follows from the value of a VM's {@code ostype}. */
public final class OsType {
  private static final Set<String> WITH_XHCI = Set.of("l26", "win8", "win10", "win11");

  private OsType() {}

  /** In Proxmox, only the Windows types start with "w". */
  public static boolean isWindows(@Nullable String ostype) {
    return ostype != null && ostype.startsWith("w");
  }

  /** True if the VM gets the USB controller that can hotplug, and has more than five ports. */
  public static boolean hasNewUsb(@Nullable String ostype) {
    return ostype != null && WITH_XHCI.contains(ostype);
  }
}
