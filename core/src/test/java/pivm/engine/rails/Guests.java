package pivm.engine.rails;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.SortedSet;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.HaResource;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.Reading;

/** Variants of observed guests, and pre-flight checks for them. */
public final class Guests {
  private Guests() {}

  static ObservedGuest locked(ObservedGuest one, String lock) {
    return with(one, one.name(), lock, one.uptime(), one.tags());
  }

  static ObservedGuest tagged(ObservedGuest one, SortedSet<String> tags) {
    return with(one, one.name(), one.lock(), one.uptime(), tags);
  }

  static ObservedGuest named(ObservedGuest one, String name) {
    return with(one, name, one.lock(), one.uptime(), one.tags());
  }

  static ObservedGuest up(ObservedGuest one, long seconds) {
    return with(one, one.name(), one.lock(), seconds, one.tags());
  }

  static ObservedGuest unread(ObservedGuest one) {
    return new ObservedGuest(
        one.type(),
        one.vmid(),
        one.name(),
        one.node(),
        one.power(),
        one.template(),
        one.lock(),
        one.maxMemory(),
        one.usedMemory(),
        one.uptime(),
        one.pool(),
        one.tags(),
        one.ha(),
        one.config(),
        null,
        null);
  }

  private static ObservedGuest with(
      ObservedGuest one, String name, @Nullable String lock, long uptime, SortedSet<String> tags) {
    return new ObservedGuest(
        one.type(),
        one.vmid(),
        name,
        one.node(),
        one.power(),
        one.template(),
        lock,
        one.maxMemory(),
        one.usedMemory(),
        uptime,
        one.pool(),
        tags,
        one.ha(),
        one.config(),
        one.snapshots(),
        null);
  }

  /** A pre-flight check of a guest that runs only these services. */
  static Preflight preflight(ObservedGuest guest, Instant now, Reading<List<String>> services) {
    Reading<List<String>> none = Reading.of(List.of());
    return new Preflight(
        guest.type(),
        guest.vmid(),
        guest.name(),
        guest.node(),
        guest.power(),
        now,
        Duration.ofSeconds(guest.uptime()),
        0.02,
        1L << 20,
        1L << 30,
        none,
        services,
        Reading.of(List.of("tcp/443", "tcp/51234")),
        List.of(),
        none,
        Reading.of(List.of()),
        "",
        false,
        none,
        none,
        none,
        null,
        GuestRole.NONE,
        null,
        List.of(),
        List.of());
  }

  public static Preflight with(Preflight one, List<String> ports, Preflight.Backup... backups) {
    return new Preflight(
        one.type(),
        one.vmid(),
        one.name(),
        one.node(),
        one.power(),
        one.at(),
        one.uptime(),
        one.cpu(),
        one.memoryUsed(),
        one.memory(),
        one.addresses(),
        one.services(),
        Reading.of(ports),
        one.disks(),
        one.snapshots(),
        Reading.of(List.of(backups)),
        one.ha(),
        one.protection(),
        one.replication(),
        one.dependents(),
        one.goesToo(),
        one.lastDown(),
        GuestRole.NONE,
        null,
        List.of(),
        List.of());
  }

  /** A guest managed by HA. */
  public static ObservedGuest managed(ObservedGuest one) {
    return new ObservedGuest(
        one.type(),
        one.vmid(),
        one.name(),
        one.node(),
        one.power(),
        one.template(),
        one.lock(),
        one.maxMemory(),
        one.usedMemory(),
        one.uptime(),
        one.pool(),
        one.tags(),
        new HaResource("started", null, null, null, null),
        one.config(),
        one.snapshots(),
        null);
  }
}
