package pivm.engine.kinds.guest.change;

import java.util.List;
import org.jspecify.annotations.Nullable;
import pivm.engine.kinds.guest.compare.KeyDifference;
import pivm.engine.model.inventory.ConfiguredMemory;
import pivm.engine.model.manifest.Setting;
import pivm.engine.model.plan.ChangeEffect;
import pivm.proxmox.config.GuestConfig;

/** Predicts how changes affect the memory allocated to a guest, in bytes. */
final class MemoryForecast {
  private final GuestConfig config;

  MemoryForecast(GuestConfig config) {
    this.config = config;
  }

  /**
   * Returns the increase (or decrease) in memory that takes effect immediately on a running guest.
   */
  long grantedLive(List<KeyDifference> differences) {
    for (KeyDifference difference : differences) {
      if (difference
              instanceof KeyDifference.Set(String key, Setting setting, ChangeEffect effect, var _)
          && key.equals("memory")
          && effect == ChangeEffect.LIVE
          && setting instanceof Setting.Value(String text)) {
        return bytes(text) - bytes(config.value("memory"));
      }
    }
    return 0;
  }

  /** Returns the guest's memory after all changes, including pending ones, have taken effect. */
  long after(List<KeyDifference> differences) {
    for (KeyDifference difference : differences) {
      if (difference
              instanceof KeyDifference.Set(String key, Setting setting, ChangeEffect _, var _)
          && key.equals("memory")
          && setting instanceof Setting.Value(String text)) {
        return bytes(text);
      }
    }
    return bytes(config.next("memory"));
  }

  private static long bytes(@Nullable String memory) {
    Long bytes = ConfiguredMemory.bytes(memory);
    return bytes == null ? 0 : bytes;
  }
}
