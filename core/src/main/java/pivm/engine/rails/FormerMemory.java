package pivm.engine.rails;

import java.time.Duration;
import java.time.Instant;
import pivm.engine.model.settings.RailPolicy;

/**
 * The memory that a guest had before a run stopped, moved or changed it. The memory rail only
 * limits growth, so the guest may have it again as long as its node gets no fuller than it was.
 * Amounts are in bytes.
 *
 * @param allocated the memory of all guests that ran on the node
 * @param total the memory of the node
 * @param nodeUse the memory in use on the node; 0 if unknown
 * @param ownUse the guest's part of that
 */
public record FormerMemory(
    int vmid,
    String node,
    long bytes,
    long allocated,
    long total,
    long nodeUse,
    long ownUse,
    Instant since) {

  /** How long after a run has begun the node's statistics may still include its guests. */
  private static final Duration SETTLING = Duration.ofMinutes(10);

  /** A node's use varies by itself, so it only counts as higher beyond this share of its memory. */
  private static final int NOISE_PERCENT = 5;

  /** A guest that has moved has given up memory on each node that it left. */
  public record Key(int vmid, String node) {}

  public Key key() {
    return new Key(vmid, node);
  }

  /**
   * @param wanted the guest's memory afterwards
   * @param added what the node gets beyond its running guests, including this guest's share
   */
  public boolean covers(NodeMemory.Known now, long wanted, long added) {
    return now.node().equals(node) && wanted <= bytes && now.fitsAsBefore(added, allocated, total);
  }

  /** True if other guests have taken the place of this stopped guest, so that it no longer fits. */
  public boolean isTaken(NodeMemory.Known memory, RailPolicy policy, Instant now) {
    long use = memory.used() + (now.isBefore(since.plus(SETTLING)) ? 0 : ownUse);
    return nodeUse > 0
        && use > nodeUse + memory.total() / 100 * NOISE_PERCENT
        && !memory.holds(use, policy);
  }
}
