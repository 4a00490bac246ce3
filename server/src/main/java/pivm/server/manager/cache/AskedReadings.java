package pivm.server.manager.cache;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.TimeoutException;
import pivm.engine.model.inventory.AccessRights;
import pivm.engine.orders.Manager;
import pivm.engine.rails.Actor;
import pivm.proxmox.TimeSource;
import pivm.server.manager.ManagerFactory;
import pivm.server.service.RunLine;
import pivm.server.service.ServiceUnavailable;

/**
 * Slow readings about one guest, which are only made for a user who asks. An open page gets the
 * same answer until a run has changed the guest, so that it doesn't keep the guest or its node
 * busy.
 */
public record AskedReadings(ClusterCache cache, ManagerFactory managers, TimeSource time) {
  private static final Duration KEPT = Duration.ofDays(1);

  /** An answer lasts this many times as long as its reading, so that a slow one can be fetched. */
  private static final int LASTS = 5;

  /**
   * @param at when its reading ended
   */
  public record Timed<T>(T value, Instant at, Duration took) {}

  /**
   * @param about tells this reading from the guest's others
   * @param anyAge true to take the last answer, however old it is
   * @throws ServiceUnavailable if the reading takes long. It goes on, and a later call gets it
   */
  public <T> Timed<T> get(
      AccessRights rights,
      int vmid,
      List<?> about,
      boolean anyAge,
      ClusterCache.Reading<T> reading) {
    List<RunLine> last = RunIndex.forGuest(cache.view().records(), vmid, 1).seenBy(rights);
    var key = new ClusterCache.Costly(List.of(rights, vmid, last, about).toString());
    cache.requireDatabase();
    Instant asked = time.now();
    try {
      Timed<T> known = cache.keep(key, KEPT, () -> read(reading));
      return anyAge || !asked.isAfter(known.at().plus(known.took().multipliedBy(LASTS)))
          ? known
          : cache.keep(key, Duration.ZERO, () -> read(reading));
    } catch (ServiceUnavailable away) {
      throw away.getCause() instanceof TimeoutException
          ? new ServiceUnavailable(
              "This is still being read, which can take minutes. Reload the page to see it.", away)
          : away;
    }
  }

  /** The engine only compares the lines of files for a person. */
  private <T> Timed<T> read(ClusterCache.Reading<T> reading) throws InterruptedException {
    Instant began = time.now();
    try (Manager manager = managers.open(new Actor.Human("page"))) {
      T value = reading.read(manager);
      Instant ended = time.now();
      return new Timed<>(value, ended, Duration.between(began, ended));
    }
  }
}
