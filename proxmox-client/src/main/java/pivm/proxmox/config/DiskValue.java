package pivm.proxmox.config;

import java.util.regex.Pattern;
import pivm.proxmox.schema.GuestKey;
import pivm.proxmox.schema.SubKey;

/** A disk, CD-ROM, mount point or unused volume of a guest. */
public record DiskValue(VolumeRef volume, PropertyString string) {

  // drive_is_cloudinit of qemu-server, src/PVE/QemuServer/Drive.pm.
  private static final Pattern CLOUD_INIT =
      Pattern.compile(".*[:/](?:vm-\\d+-)?cloudinit(?:\\.(?:raw|qcow|qed|qcow2|vmdk|cloop))?");

  /**
   * Parses the value of a key that refers to a volume.
   *
   * @throws PropertyString.Malformed if it is not a property string, or names no volume
   */
  public static DiskValue parse(GuestKey key, String text) {
    SubKey part = key.defaultPart();
    if (part == null || !key.holdsVolume()) {
      throw new IllegalArgumentException(key.pattern() + " holds no volume");
    }
    PropertyString string = PropertyString.parse(key, text);
    String reference = string.get(part.name());
    if (reference == null) {
      throw new PropertyString.Malformed("names no volume");
    }
    return new DiskValue(VolumeRef.parse(reference), string);
  }

  public boolean cdrom() {
    return "cdrom".equals(string.get("media"));
  }

  public boolean cloudInit() {
    return volume instanceof VolumeRef.CloudInit || CLOUD_INIT.matcher(volume.toString()).matches();
  }
}
