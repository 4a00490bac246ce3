package pivm.engine.kinds.guest.create;

import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import pivm.engine.kinds.guest.compare.DiskFormats;
import pivm.engine.kinds.guest.compare.DiskParameter;
import pivm.engine.kinds.guest.compare.GuestDiff;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.DiskSetting;
import pivm.engine.model.manifest.SecretVariables;
import pivm.engine.model.manifest.Setting;
import pivm.proxmox.GuestType;

/**
 * Builds the parameters of {@code POST /nodes/N/lxc} and {@code POST /nodes/N/qemu} for a new
 * guest.
 */
final class CreationParameters {
  private static final long DEFAULT_BYTES = 8L << 30;

  /**
   * Proxmox ignores the requested size for EFI and TPM disks and uses this fixed size instead
   * (qemu-server, QemuServer/OVMF.pm).
   */
  private static final long FIRMWARE_BYTES = 1L << 30;

  /** A VM's cloud-init password. It is set in a separate call after the VM has been created. */
  static final String PASSWORD = "cipassword";

  private final DesiredGuest guest;
  private final DiskFormats formats;
  private final Map<String, Setting> settings;

  CreationParameters(DesiredGuest guest, Inventory inventory, Map<String, Setting> settings) {
    this.guest = guest;
    this.formats = new DiskFormats(inventory);
    this.settings = settings;
  }

  /**
   * @param template the volume from which a container is created
   */
  SortedMap<String, Setting> parameters(@Nullable String template) {
    var parameters = new TreeMap<String, Setting>(guest.creation());
    settings.forEach((name, setting) -> parameters.put(name, sent(name, setting)));
    parameters.remove(PASSWORD);
    parameters.keySet().removeIf(SecretVariables::isKey);
    if (guest.type() == GuestType.LXC && template != null) {
      parameters.put("ostemplate", Setting.of(template));
    }
    if (guest.hostname() != null) {
      parameters.put(GuestDiff.nameKey(guest.type()), Setting.of(guest.hostname()));
    }
    if (guest.pool() != null && !guest.pool().isEmpty()) {
      parameters.put("pool", Setting.of(guest.pool()));
    }
    return parameters;
  }

  private Setting sent(String name, Setting setting) {
    if (!(setting instanceof Setting.Value(String text))
        || !DiskSetting.isDisk(guest.type(), name)) {
      return setting;
    }
    DiskSetting disk = DiskSetting.parse(guest.type(), name, text);
    boolean firmware = DiskSetting.isFirmware(name);
    return Setting.of(
        DiskParameter.text(
            DiskParameter.backedUp(name, disk),
            formats.forNewDisk(guest.type(), disk),
            firmware ? FIRMWARE_BYTES : DEFAULT_BYTES));
  }
}
