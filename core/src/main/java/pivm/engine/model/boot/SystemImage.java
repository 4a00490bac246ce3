package pivm.engine.model.boot;

import java.util.Locale;
import java.util.regex.Pattern;
import pivm.engine.model.outage.CpuTypes;

/**
 * What the file name of an installer or a disk image says about its system.
 *
 * @param name in lower case; empty if the image is unknown
 */
public record SystemImage(String name) {
  private static final String ENTERPRISE_LINUX =
      "(rhel|rocky|alma|centos|oracle|^ol(?=\\d+u))\\D*(x86_64-)?";

  public static SystemImage of(String volume) {
    return new SystemImage(volume.substring(volume.indexOf('/') + 1).toLowerCase(Locale.ROOT));
  }

  private boolean has(String pattern) {
    return Pattern.compile(pattern).matcher(name).find();
  }

  boolean isDriverCd() {
    return has("virtio");
  }

  /** Returns Proxmox's {@code ostype}. Like its wizard, this assumes Linux. */
  public String osType() {
    if (!has("(?<![a-z])win(dows|xp|[-_ ]?(\\d|server))|x64fre")) {
      return has("bsd|(opn|pf)sense") ? "other" : "l26";
    }
    String version = "win(dows)?[-_ ]?";
    String server = "|server[-_ ]?";
    if (has(version + "xp")) {
      return "wxp";
    }
    if (has(version + "7" + server + "2008")) {
      return "win7";
    }
    if (has(version + "8" + server + "2012")) {
      return "win8";
    }
    return has(version + "10" + server + "201[69]") ? "win10" : "win11";
  }

  boolean isServer() {
    return has("server");
  }

  /** True for a system that sets up its own logins and network. */
  public boolean isAppliance() {
    return isHomeAssistant()
        || has("(opn|pf)sense|openwrt|routeros|^chr-|talos|truenas|debian-\\d+-nocloud");
  }

  /** True for a disk image that has no login until cloud-init makes one. */
  public boolean needsCloudInit() {
    return !isAppliance()
        && !has("coreos")
        && has("(?<!next|own)cloud|debian|ubuntu|fedora|" + ENTERPRISE_LINUX);
  }

  /** Returns a name for cloud-init's user that isn't {@linkplain #hasGroup a group's}. */
  public String user() {
    if (isUbuntu()) {
      return "ubuntu";
    }
    // Any other image may be built on Ubuntu.
    return has("debian|fedora|alpine|" + ENTERPRISE_LINUX) ? "admin" : "sysadmin";
  }

  /**
   * True if the image is known to have a group of this name. Cloud-init's {@code useradd} then
   * fails, and the image's own user isn't created either (cloud-init, distros/__init__.py).
   */
  boolean hasGroup(String user) {
    return (isUbuntu() && user.equals("admin"))
        || ((isUbuntu() || has("debian")) && user.matches("adm|operator|staff|sudo|users"));
  }

  private boolean isUbuntu() {
    return has("ubuntu|(server|minimal)-cloudimg|focal|jammy|noble");
  }

  /** True for a distribution's cloud image, which is nearly full until its disk is enlarged. */
  public boolean needsLargerDisk() {
    return needsCloudInit() && has("(?<![a-z])cloud|generic");
  }

  /** Proxmox's templates named {@code default}, and OCI images, usually have no SSH server. */
  public boolean mayLackSsh() {
    return has("-default_|[.]tar$");
  }

  /** Proxmox files every {@code .img} among the ISO images, even Ubuntu's cloud images. */
  boolean isMisfiledDisk() {
    return has("(cloudimg|genericcloud|openwrt|^chr-).*\\.img$");
  }

  /** Home Assistant OS only boots with UEFI, and so does an image that is named after it. */
  public boolean needsUefi() {
    return isHomeAssistant() || has("(?<![a-z])uefi");
  }

  private boolean isHomeAssistant() {
    return has("(?<![a-z])haos|hassos|home-?assistant");
  }

  /** The smallest cloud images boot without a driver for SATA, which q35 uses for IDE drives. */
  boolean lacksSata() {
    return has("debian.*genericcloud|minimal-cloudimg");
  }

  /** Returns the level of x86-64 that the system needs; 0 if that is unknown. */
  public int cpuLevel() {
    if (has(ENTERPRISE_LINUX + "10(?!\\d)") && !has("x86_64_v2")) {
      return 3;
    }
    if (has("talos|" + ENTERPRISE_LINUX + "(9|10)(?!\\d)")) {
      return 2;
    }
    return isAppliance() || has("debian|ubuntu|cloudimg|alpine|fedora|bsd") ? 1 : 0;
  }

  /** Returns the wizard's CPU type, unless the system needs more. */
  public String cpuType() {
    return cpuLevel() == 3 ? "x86-64-v3" : CpuTypes.COMMON;
  }
}
