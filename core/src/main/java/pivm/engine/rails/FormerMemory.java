package pivm.engine.rails;

import java.time.Instant;

/**
 * The memory that a guest had before a run stopped, moved or changed it. The memory rail only
 * limits growth, so the guest may have it again as long as its node gets no fuller than it was.
 * Amounts are in bytes.
 *
 * @param allocated the memory of all guests that ran on the node
 * @param total the memory of the node
 */
public record FormerMemory(
    int vmid, String node, long bytes, long allocated, long total, Instant since) {

  /**
   * @param wanted the guest's memory afterwards
   * @param added what the node gets beyond its running guests, including this guest's share
   */
  public boolean covers(NodeMemory.Known now, long wanted, long added) {
    return now.node().equals(node) && wanted <= bytes && now.fitsAsBefore(added, allocated, total);
  }
}
