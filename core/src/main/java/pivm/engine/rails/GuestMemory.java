package pivm.engine.rails;

import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.ConfiguredMemory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.manifest.Setting;
import pivm.proxmox.GuestType;
import pivm.proxmox.config.GuestConfig;

/** Calculates the memory allocated to guests, in bytes. */
public final class GuestMemory {
  private GuestMemory() {}

  /**
   * Returns the memory that is currently allocated to the guest, not its usage or its balloon's
   * target. A running VM can have more memory than its configuration shows, but never less.
   *
   * @return null if unknown
   */
  public static @Nullable Long current(ObservedGuest guest) {
    GuestConfig config = guest.config();
    if (config == null) {
      return reported(guest);
    }
    Long configured = ConfiguredMemory.bytes(config.value("memory"));
    return configured == null ? null : (Long) Math.max(configured, guest.maxMemory());
  }

  /**
   * Returns the memory that is allocated to the guest after its next start, including pending
   * changes.
   *
   * @return null if unknown
   */
  public static @Nullable Long next(ObservedGuest guest) {
    GuestConfig config = guest.config();
    return config == null ? reported(guest) : ConfiguredMemory.bytes(config.next("memory"));
  }

  /** If the configuration was not read, returns the memory shown in the cluster's resource list. */
  private static @Nullable Long reported(ObservedGuest guest) {
    return guest.maxMemory() > 0 ? guest.maxMemory() : null;
  }

  /**
   * Parses the value that a step sets, like {@link ConfiguredMemory#bytes}; null if the step
   * doesn't set the memory.
   */
  static @Nullable Long set(@Nullable Setting setting) {
    return switch (setting) {
      case null -> null;
      case Setting.Value(String text) -> ConfiguredMemory.bytes(text);
      case Setting.Unset _ -> ConfiguredMemory.DEFAULT;
      case Setting.Secret _ -> null;
    };
  }

  /**
   * Returns the memory that a guest takes on the target of a migration, in bytes; 0 if unknown. A
   * running VM keeps its memory, whereas a container's restart applies pending changes.
   */
  public static long afterMove(ObservedGuest guest) {
    Long memory = guest.type() == GuestType.QEMU ? current(guest) : next(guest);
    return memory == null ? 0 : memory;
  }
}
