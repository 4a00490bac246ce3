package pivm.engine.rails.prediction;

import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.manifest.DiskSetting;
import pivm.proxmox.GuestType;
import pivm.proxmox.config.GuestConfig;
import pivm.proxmox.config.PropertyString;
import pivm.proxmox.schema.GuestKey;
import pivm.proxmox.schema.GuestKeys;

/**
 * Predicts the config of a clone: the source's config without the keys that Proxmox doesn't copy
 * (pve-container and qemu-server, {@code clone_vm}).
 */
public final class CloneConfigForecast {
  private static final Set<String> NOT_COPIED =
      Set.of("template", "lock", "parent", "digest", "snaptime", "vmgenid", "smbios1", "meta");

  private final GuestType type;
  private final @Nullable String storage;

  /**
   * @param storage target storage of the volumes; null to keep the source's storages
   */
  public CloneConfigForecast(GuestType type, @Nullable String storage) {
    this.type = type;
    this.storage = storage;
  }

  /**
   * @param source if this is null or has no config, the clone is assumed to inherit nothing
   */
  public GuestConfig of(@Nullable ObservedGuest source) {
    var values = new TreeMap<String, String>();
    GuestConfig config = source == null ? null : source.config();
    if (config != null) {
      config
          .values()
          .forEach((name, text) -> {
            if (!NOT_COPIED.contains(name) && !name.startsWith("unused")) {
              values.put(name, inherited(name, text));
            }
          });
    }
    return new GuestConfig(type, values, new TreeMap<>(), null);
  }

  private String inherited(String name, String text) {
    if (DiskSetting.isDisk(type, name)) {
      return moved(name, text);
    }
    GuestKey key = GuestKeys.of(type).find(name);
    return key != null && key.pattern().equals("net[n]")
        ? PropertyString.parseLeniently(key, text)
            .with("macaddr", null)
            .with("hwaddr", null)
            .print()
        : text;
  }

  private String moved(String name, String text) {
    try {
      DiskSetting disk = DiskSetting.parse(type, name, text);
      String present = disk.storage();
      boolean copied =
          disk instanceof DiskSetting.Attach
              || disk instanceof DiskSetting.CdRom(DiskSetting.CdRom.CloudInit _, _);
      return storage != null && copied && present != null
          ? storage + text.substring(present.length())
          : text;
    } catch (IllegalArgumentException unreadable) {
      return text;
    }
  }
}
