package pivm.simulator.api.qemu;

import org.jspecify.annotations.Nullable;
import pivm.simulator.state.ApiError;

/** The rules for a VM's {@code machine} (qemu-server, src/PVE/QemuServer/Machine.pm). */
final class MachineType {
  private static final String VERSION = "10.0+pve1";

  private MachineType() {}

  /**
   * Windows VMs keep the machine version that they were installed with.
   *
   * @return the value with a version; null if it stays as it is
   */
  static @Nullable String pinned(@Nullable String machine, String ostype) {
    if (!ostype.startsWith("w")) {
      return null;
    }
    String[] parts = (machine == null ? "pc" : machine.replaceFirst("^type=", "")).split(",", 2);
    String rest = parts.length > 1 ? "," + parts[1] : "";
    return switch (parts[0]) {
      case "pc" -> "pc-i440fx-" + VERSION + rest;
      case "q35" -> "pc-q35-" + VERSION + rest;
      default -> null;
    };
  }

  static void check(String machine) {
    if (machine.contains("viommu=intel") && !machine.contains("q35")) {
      throw ApiError.die("to use Intel vIOMMU please set the machine type to q35");
    }
    if (machine.contains("aw-bits=") && !machine.contains("viommu=")) {
      throw ApiError.die("cannot set aw-bits if no vIOMMU is configured");
    }
  }
}
