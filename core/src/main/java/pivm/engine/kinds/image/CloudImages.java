package pivm.engine.kinds.image;

import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The download URLs of VM images published by Linux distributions. */
public final class CloudImages {
  private static final String DEBIAN = "https://cloud.debian.org/images/cloud/";
  private static final String UBUNTU = "https://cloud-images.ubuntu.com/releases/";

  private static final Map<String, Published> KNOWN =
      Map.of(
          "debian-12",
          new Published(DEBIAN + "bookworm/latest/debian-12-genericcloud-amd64.qcow2", null),
          "debian-13",
          new Published(DEBIAN + "trixie/latest/debian-13-genericcloud-amd64.qcow2", null),
          "ubuntu-22.04",
          new Published(
              UBUNTU + "22.04/release/ubuntu-22.04-server-cloudimg-amd64.img",
              "ubuntu-22.04-server-cloudimg-amd64.qcow2"),
          "ubuntu-24.04",
          new Published(
              UBUNTU + "24.04/release/ubuntu-24.04-server-cloudimg-amd64.img",
              "ubuntu-24.04-server-cloudimg-amd64.qcow2"));

  /**
   * A published image.
   *
   * @param renamed a file name that Proxmox can import; null to keep the original name
   */
  public record Published(String url, @Nullable String renamed) {
    public String file() {
      return renamed == null ? url.substring(url.lastIndexOf('/') + 1) : renamed;
    }
  }

  /** Names of the supported distributions. */
  public static Set<String> names() {
    return KNOWN.keySet();
  }

  /** Returns the image of a distribution, {@code debian-13} for example; null if not supported. */
  public static @Nullable Published of(String distribution) {
    return KNOWN.get(distribution);
  }

  private CloudImages() {}
}
