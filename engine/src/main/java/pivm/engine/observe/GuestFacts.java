package pivm.engine.observe;

import java.util.Objects;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.ConfiguredMemory;
import pivm.engine.model.inventory.HaResource;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.PowerState;
import pivm.proxmox.config.GuestConfig;
import pivm.proxmox.json.Json;

/** Replaces facts from the cluster's resource list with values from more accurate sources. */
final class GuestFacts {
  private GuestFacts() {}

  /**
   * Adds the configuration to a guest, and replaces the guest's listed values with those from the
   * configuration. The resource list takes the name, memory and template flag from statistics that
   * can be ten seconds old.
   */
  static ObservedGuest with(ObservedGuest guest, GuestConfig config) {
    return guest.with(draft -> {
      draft.name =
          Objects.requireNonNullElseGet(
              config.name(),
              () -> guest.name().isEmpty() ? "" : guest.type().madeUpName(guest.vmid()));
      if ("suspended".equals(config.lock()) && guest.power() == PowerState.STOPPED) {
        draft.power = PowerState.SUSPENDED;
      }
      draft.template = config.template();
      draft.lock = config.lock();
      draft.maxMemory =
          Objects.requireNonNullElse(ConfiguredMemory.bytes(config.value("memory")), 0L);
      draft.tags = config.tags();
      draft.config = config;
    });
  }

  /** Updates a guest from {@code status/current}, which is always up to date. */
  static ObservedGuest withStatus(ObservedGuest guest, Json.Obj status) {
    return guest.with(draft -> {
      draft.power = ResourceReading.power(status);
      if (guest.config() == null) {
        draft.maxMemory = status.integer("maxmem", guest.maxMemory());
      }
      draft.usedMemory = status.integer("mem", 0);
      draft.uptime = status.integer("uptime", 0);
    });
  }

  static ObservedGuest withHa(ObservedGuest guest, @Nullable HaResource ha) {
    return guest.with(draft -> draft.ha = ha);
  }

  static ObservedGuest withPower(ObservedGuest guest, PowerState power) {
    return guest.with(draft -> draft.power = power);
  }
}
