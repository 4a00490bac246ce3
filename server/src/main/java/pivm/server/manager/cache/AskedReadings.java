package pivm.server.manager.cache;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.AccessRights;
import pivm.engine.orders.Manager;
import pivm.engine.rails.Actor;
import pivm.server.manager.ManagerFactory;
import pivm.server.service.RunLine;
import pivm.server.service.ServiceUnavailable;

/**
 * Slow readings about one guest, which are only made for a user who asks. An open page gets the
 * same answer until a run has changed the guest, so that it doesn't keep the guest or its node
 * busy.
 */
public record AskedReadings(
    ClusterCache cache, ManagerFactory managers, AccessRights rights, int vmid) {
  private static final Duration KEPT = Duration.ofDays(1);

  /**
   * @param about tells this reading from the guest's others
   * @param fresh how old an answer may be; null to take any
   * @throws ServiceUnavailable if the reading takes long. It goes on, and a later call gets it
   */
  public <T> T get(List<?> about, @Nullable Duration fresh, ClusterCache.Reading<T> reading) {
    List<RunLine> last = RunIndex.forGuest(cache.view().records(), vmid, 1).seenBy(rights);
    var key = new ClusterCache.Costly(List.of(rights, vmid, last, about).toString());
    cache.requireDatabase();
    try {
      return cache.keep(
          key,
          fresh == null ? KEPT : fresh,
          () -> {
            // The engine only compares the lines of files for a person.
            try (Manager manager = managers.open(new Actor.Human("page"))) {
              return reading.read(manager);
            }
          });
    } catch (ServiceUnavailable away) {
      throw away.getCause() instanceof TimeoutException
          ? new ServiceUnavailable(
              "This is still being read, which can take minutes. Reload the page to see it.", away)
          : away;
    }
  }
}
