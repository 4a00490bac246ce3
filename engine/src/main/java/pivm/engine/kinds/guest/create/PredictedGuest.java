package pivm.engine.kinds.guest.create;

import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import pivm.engine.kinds.guest.compare.BootOrder;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.PowerState;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.DiskSetting;
import pivm.engine.model.manifest.Setting;
import pivm.proxmox.GuestType;
import pivm.proxmox.config.GuestConfig;

/**
 * Predicts a guest's state after the plan's steps, so that the same plan can clone other guests
 * from it.
 */
final class PredictedGuest {
  private PredictedGuest() {}

  /**
   * Returns the settings that Proxmox adds to new guests. They must be predicted so that they can
   * be removed from a clone whose entry declares them as unset (pve-container, src/PVE/API2/LXC.pm;
   * qemu-server, src/PVE/API2/Qemu.pm). The generated values are placeholders: only their presence
   * matters.
   */
  private static Map<String, String> generatedSettings(GuestType type) {
    return type == GuestType.LXC
        ? Map.of("swap", "512")
        : Map.of("boot", BootOrder.UNKNOWN, "smbios1", "uuid=00000000-0000-4000-8000-000000000000");
  }

  /** Predicts a guest that the plan creates. */
  static ObservedGuest created(
      DesiredGuest guest, String node, Map<String, Setting> settings, long memory) {
    var config =
        new GuestConfig(
            guest.type(), new TreeMap<>(generatedSettings(guest.type())), new TreeMap<>(), null);
    String name = guest.hostname() == null ? "" : guest.hostname();
    var predicted =
        new ObservedGuest(
            guest.type(),
            guest.vmid(),
            name,
            node,
            PowerState.STOPPED,
            false,
            null,
            memory,
            0,
            0,
            guest.pool(),
            new TreeSet<>(),
            null,
            config,
            null);
    return changed(guest, settings, predicted);
  }

  /** Predicts the state of an existing guest after its entry has been applied. */
  static ObservedGuest changed(
      DesiredGuest guest, Map<String, Setting> settings, ObservedGuest present) {
    GuestConfig config = present.config();
    if (config == null) {
      return present;
    }
    var values = new TreeMap<>(present.running() ? config.values() : config.nextValues());
    settings.forEach((key, setting) -> {
      String value = value(guest, key, setting, values.get(key));
      if (value == null) {
        values.remove(key);
      } else {
        values.put(key, value);
      }
    });
    boolean template = present.template() || guest.power() == DesiredGuest.Power.TEMPLATE;
    return new ObservedGuest(
        present.type(),
        present.vmid(),
        present.name(),
        present.node(),
        power(guest, present),
        template,
        present.lock(),
        present.maxMemory(),
        present.usedMemory(),
        present.uptime(),
        present.pool(),
        present.tags(),
        present.ha(),
        new GuestConfig(present.type(), values, new TreeMap<>(), null),
        present.snapshots());
  }

  private static PowerState power(DesiredGuest guest, ObservedGuest present) {
    return switch (guest.power()) {
      case RUNNING -> PowerState.RUNNING;
      case STOPPED, TEMPLATE -> PowerState.STOPPED;
      case ABSENT, UNMANAGED -> present.power();
    };
  }

  private static @Nullable String value(
      DesiredGuest guest, String key, Setting setting, @Nullable String present) {
    return switch (setting) {
      case Setting.Unset _ -> null;
      case Setting.Secret _ -> present;
      case Setting.Value(String text) ->
          DiskSetting.isDisk(guest.type(), key) ? disk(guest, key, text, present) : text;
    };
  }

  /**
   * Returns the declared disk in config format. If no size is declared, the disk keeps its current
   * size.
   */
  private static String disk(
      DesiredGuest guest, String key, String text, @Nullable String present) {
    DiskSetting disk = DiskSetting.parse(guest.type(), key, text);
    if (!disk.makesVolume()) {
      return text;
    }
    Long bytes =
        disk.bytes() == null && present != null
            ? DiskSetting.parse(guest.type(), key, present).bytes()
            : disk.bytes();
    String volume = disk.storage() + ":vm-" + guest.vmid() + "-disk-" + key;
    return new DiskSetting.Attach(volume, bytes, disk.options()).text();
  }
}
