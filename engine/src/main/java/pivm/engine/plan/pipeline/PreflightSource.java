package pivm.engine.plan.pipeline;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.observe.preflight.PreflightReader;
import pivm.engine.rails.Preflight;

/** Collects the facts about a guest that users must see before a destructive change. */
@FunctionalInterface
public interface PreflightSource {

  /**
   * Reads as many of the facts as possible. If a fact can't be read, the result explains why.
   *
   * @throws InterruptedException if the wait for a guest's answer is interrupted
   */
  Preflight of(ObservedGuest guest, Inventory inventory) throws InterruptedException;

  /** Reads only the uptime and services of guests, which is enough for those that lose no data. */
  default List<Preflight> running(List<ObservedGuest> guests, Inventory inventory)
      throws InterruptedException {
    List<Preflight> checks = new ArrayList<>();
    for (ObservedGuest guest : guests) {
      checks.add(of(guest, inventory));
    }
    return checks;
  }

  /** Reads only which known servers are a running guest; empty if this source can't tell. */
  default Set<String> servers(ObservedGuest guest, Inventory inventory) {
    return Set.of();
  }

  static PreflightSource of(PreflightReader reader) {
    return new PreflightSource() {
      @Override
      public Preflight of(ObservedGuest guest, Inventory inventory) throws InterruptedException {
        return reader.read(guest, inventory);
      }

      @Override
      public List<Preflight> running(List<ObservedGuest> guests, Inventory inventory)
          throws InterruptedException {
        return reader.running(guests);
      }

      @Override
      public Set<String> servers(ObservedGuest guest, Inventory inventory) {
        return reader.servers(guest, inventory);
      }
    };
  }
}
