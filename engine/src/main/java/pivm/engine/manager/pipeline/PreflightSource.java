package pivm.engine.manager.pipeline;

import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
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
}
