package pivm.engine.procedures.rehearsal;

import org.jspecify.annotations.Nullable;
import pivm.engine.model.settings.RehearsalKeys;
import pivm.engine.model.settings.SettingKeys;
import pivm.engine.model.settings.Settings;

/**
 * The settings of rehearsals.
 *
 * @param firstVmid the lowest VMID of a copy
 * @param storage the storage for the copies' disks; null to use the storages of the originals
 */
public record RehearsalSettings(int firstVmid, @Nullable String storage, RehearsalCapacity room) {

  /**
   * @param storage overrides the setting; null to use the setting
   */
  public static RehearsalSettings of(Settings settings, @Nullable String storage) {
    return new RehearsalSettings(
        settings.integer(RehearsalKeys.VMID),
        storage == null ? settings.text(RehearsalKeys.STORAGE) : storage,
        new RehearsalCapacity(settings.railPolicy(), settings.integer(SettingKeys.STORAGE_LIMIT)));
  }
}
