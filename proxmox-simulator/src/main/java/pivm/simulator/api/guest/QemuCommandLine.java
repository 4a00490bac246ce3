package pivm.simulator.api.guest;

import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import pivm.simulator.config.Drive;
import pivm.simulator.config.GuestConfig;
import pivm.simulator.config.Keys;
import pivm.simulator.config.Kind;
import pivm.simulator.state.ApiError;

/**
 * Proxmox only finds some mistakes in a VM's configuration when it writes QEMU's command line for a
 * start (qemu-server, src/PVE/QemuServer.pm {@code config_to_command}).
 */
public final class QemuCommandLine {
  private QemuCommandLine() {}

  /**
   * @throws ApiError if the VM can't start with this configuration
   */
  static void check(GuestConfig config) {
    config.values().forEach((key, value) -> checkDevice(config, key, value));
    checkMemory(config);
    checkMachine(config.get("machine", ""));
    checkClipboard(config.get("vga", ""));
    if (config.number("vcpus", 0) > config.number("sockets", 1) * config.number("cores", 1)
        || ("0".equals(config.get("kvm"))
            && config.get("cpu", "").matches("(cputype=)?host(,.*)?"))) {
      throw exited();
    }
  }

  /** A change of {@code vga} is checked at once, too. */
  public static void checkClipboard(String vga) {
    Matcher type = Pattern.compile("none|serial\\d").matcher(vga);
    if (vga.contains("clipboard=vnc") && type.find()) {
      throw ApiError.die("vga type " + type.group() + " is not compatible with VNC clipboard");
    }
  }

  private static void checkDevice(GuestConfig config, String key, String value) {
    if (key.startsWith("hostpci")
        && value.matches("(.*,)?pcie=(1|on|yes|true)(,.*)?")
        && !config.get("machine", "").contains("q35")) {
      throw ApiError.die("q35 machine model is not enabled");
    }
    if (key.matches("usb([5-9]|\\d\\d)")
        && !List.of("l26", "win8", "win10", "win11").contains(config.get("ostype", ""))) {
      throw ApiError.die(
          "using "
              + key
              + " is only possible with machine type >= 7.1 and ostype l26 or windows > 7");
    }
    if (value.contains("aio=native") && Keys.isDrive(Kind.QEMU, key)) {
      Map<String, String> options = Drive.parse(value).options();
      if (!options.getOrDefault("cache", "none").matches("none|directsync")) {
        throw exited();
      }
    }
  }

  private static void checkMachine(String machine) {
    Matcher type = Pattern.compile("pc-(?:q35|i440fx)-(\\d{1,4})\\.\\d+").matcher(machine);
    if (type.find() && Integer.parseInt(type.group(1)) > 10) {
      throw ApiError.die(
          "Installed QEMU version '10.0' is too old to run machine type '" + type.group() + "'");
    }
  }

  private static void checkMemory(GuestConfig config) {
    boolean hotplug = config.get("hotplug", "").contains("memory");
    if (hotplug && !config.flag("numa")) {
      throw ApiError.die("NUMA needs to be enabled for memory hotplug");
    }
    if (config.has("hugepages") && !config.flag("numa")) {
      throw ApiError.die("numa needs to be enabled to use hugepages");
    }
    if (!hotplug) {
      return;
    }
    long memory = Long.parseLong(config.get("memory", "512").replace("current=", ""));
    if (memory < 1024) {
      throw ApiError.die("minimum memory must be 1024MB");
    }
    if (memory % 512 != 0) {
      throw ApiError.die("memory size (" + memory + ") must be aligned to 512 for hotplugging");
    }
  }

  private static ApiError exited() {
    return ApiError.die("start failed: QEMU exited with code 1");
  }
}
