package pivm.engine.observe;

import java.util.Objects;
import java.util.SortedSet;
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
    String name =
        Objects.requireNonNullElseGet(
            config.name(),
            () -> guest.name().isEmpty() ? "" : guest.type().madeUpName(guest.vmid()));
    String lock = config.lock();
    Long memory = ConfiguredMemory.bytes(config.value("memory"));
    boolean suspended = "suspended".equals(lock) && guest.power() == PowerState.STOPPED;
    return new ObservedGuest(
        guest.type(),
        guest.vmid(),
        name,
        guest.node(),
        suspended ? PowerState.SUSPENDED : guest.power(),
        config.template(),
        lock,
        memory == null ? 0 : memory,
        guest.usedMemory(),
        guest.uptime(),
        guest.pool(),
        config.tags(),
        guest.ha(),
        config,
        guest.snapshots(),
        guest.root());
  }

  /** Updates a guest from {@code status/current}, which is always up to date. */
  static ObservedGuest withStatus(ObservedGuest guest, Json.Obj status) {
    long memory =
        guest.config() == null ? status.integer("maxmem", guest.maxMemory()) : guest.maxMemory();
    return with(
        guest,
        ResourceReading.power(status),
        memory,
        status.integer("mem", 0),
        status.integer("uptime", 0),
        guest.pool(),
        guest.ha());
  }

  static ObservedGuest withHa(ObservedGuest guest, @Nullable HaResource ha) {
    return with(
        guest,
        guest.power(),
        guest.maxMemory(),
        guest.usedMemory(),
        guest.uptime(),
        guest.pool(),
        ha);
  }

  static ObservedGuest withPower(ObservedGuest guest, PowerState power) {
    return with(
        guest,
        power,
        guest.maxMemory(),
        guest.usedMemory(),
        guest.uptime(),
        guest.pool(),
        guest.ha());
  }

  private static ObservedGuest with(
      ObservedGuest guest,
      PowerState power,
      long maxMemory,
      long usedMemory,
      long uptime,
      @Nullable String pool,
      @Nullable HaResource ha) {
    SortedSet<String> tags = guest.tags();
    return new ObservedGuest(
        guest.type(),
        guest.vmid(),
        guest.name(),
        guest.node(),
        power,
        guest.template(),
        guest.lock(),
        maxMemory,
        usedMemory,
        uptime,
        pool,
        tags,
        ha,
        guest.config(),
        guest.snapshots(),
        guest.root());
  }
}
