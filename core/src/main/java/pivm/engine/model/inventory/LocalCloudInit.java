package pivm.engine.model.inventory;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import pivm.proxmox.config.GuestConfig;

/** Finds a VM's cloud-init drives on storages that aren't shared. */
public final class LocalCloudInit {
  private static final Pattern VOLUME =
      Pattern.compile("(?:file=)?(([\\w.-]+):[^,]*vm-\\d+-cloudinit[^,]*).*");

  private LocalCloudInit() {}

  /** Returns their volume IDs. */
  public static List<String> volumes(ObservedGuest guest, Inventory inventory) {
    GuestConfig config = guest.config();
    List<String> volumes = new ArrayList<>();
    for (String value : config == null ? List.<String>of() : config.values().values()) {
      if (!value.contains("-cloudinit")) {
        continue;
      }
      Matcher drive = VOLUME.matcher(value);
      Storage storage = drive.matches() ? inventory.storage(drive.group(2)) : null;
      if (storage != null && !storage.shared()) {
        volumes.add(drive.group(1));
      }
    }
    return volumes;
  }
}
