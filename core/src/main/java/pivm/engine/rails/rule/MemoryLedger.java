package pivm.engine.rails.rule;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.settings.RailPolicy;
import pivm.engine.rails.FormerMemory;
import pivm.engine.rails.NodeMemory;

/**
 * Reserves memory for running steps until that memory shows up in the node's statistics. The
 * statistics lag by up to ten seconds, so without reservations, parallel steps would all count on
 * the same free memory.
 *
 * <p>Thread-safe; each reservation is atomic.
 */
public final class MemoryLedger {

  /** The time after which a finished step is assumed to be included in the statistics. */
  static final Duration LAG = Duration.ofSeconds(60);

  /**
   * A request for memory.
   *
   * @param step the id of the step that needs it
   * @param bytes additional memory to allocate on the node; never negative
   * @param total the guest's total memory afterwards: if the statistics show this amount, they
   *     include the step
   */
  public record Claim(
      String step, int vmid, String node, long bytes, long total, @Nullable FormerMemory former) {

    private boolean repeats(Claim earlier) {
      return vmid == earlier.vmid && total > 0 && bytes == total && earlier.bytes >= bytes;
    }

    private boolean isReturn(NodeMemory.Known reading, long inFlight) {
      return former != null && former.covers(reading, Math.max(bytes, total), inFlight + bytes);
    }
  }

  private static final class Reservation {
    final Claim claim;
    @Nullable Instant done;
    @Nullable Instant shown;

    Reservation(Claim claim) {
      this.claim = claim;
    }

    /** True if the node's statistics don't include the reserved memory yet. */
    boolean missingIn(NodeMemory.Known reading, Instant begun) {
      Long seen = reading.running().get(claim.vmid());
      if (seen != null && seen >= claim.total()) {
        shown = shown == null || begun.isBefore(shown) ? begun : shown;
        return false;
      }
      if (shown != null && begun.isAfter(shown)) {
        return false;
      }
      return isRecent(begun);
    }

    boolean isRecent(Instant begun) {
      return done == null || begun.isBefore(done.plus(LAG));
    }
  }

  private final Map<String, List<Reservation>> byNode = new HashMap<>();

  /**
   * Reserves memory if enough would remain free on the node.
   *
   * @param reading the latest memory reading of the node
   * @param begun time at which the reading was requested
   * @return null on success, otherwise the reason
   */
  public @Nullable String reserve(
      Claim claim, NodeMemory reading, Instant begun, RailPolicy policy) {
    return reserve(claim, reading, begun, policy, false);
  }

  /**
   * @param measures true if the plan didn't have room for all guests in full. A guest then counts
   *     in full until it has had the time to boot, even if the statistics show it running
   */
  public synchronized @Nullable String reserve(
      Claim claim, NodeMemory reading, Instant begun, RailPolicy policy, boolean measures) {
    release(claim.step());
    NodeMemory.Known known = reading.allocations();
    long inFlight = known == null ? 0 : inFlight(known, begun);
    if (known == null || (reading.known() == null && !claim.isReturn(known, inFlight))) {
      return RamRail.unknown(reading);
    }
    // A guest that both HA and a step start doesn't need its memory twice.
    if (byNode.getOrDefault(claim.node(), List.of()).stream()
        .anyMatch(one -> claim.repeats(one.claim) && one.missingIn(known, begun))) {
      return null;
    }
    long promised =
        known.promised(
            policy.ramBasis(),
            inFlight,
            measures ? Math.max(inFlight, unsettled(claim.node(), begun)) : inFlight);
    if (claim.bytes() > 0
        && !claim.isReturn(known, inFlight)
        && !known.holds(promised + claim.bytes(), policy)) {
      return RamRail.refusal(claim.step(), known, promised, claim.bytes(), policy).message();
    }
    byNode.computeIfAbsent(claim.node(), _ -> new ArrayList<>()).add(new Reservation(claim));
    return null;
  }

  private long inFlight(NodeMemory.Known reading, Instant begun) {
    long sum = 0;
    for (Reservation one : byNode.getOrDefault(reading.node(), List.of())) {
      sum += one.missingIn(reading, begun) ? one.claim.bytes() : 0;
    }
    return sum;
  }

  /**
   * Returns the memory of the node's guests whose use can't be measured yet, in bytes.
   *
   * @param begun time at which the reading was requested
   */
  public synchronized long unsettled(String node, Instant begun) {
    return byNode.getOrDefault(node, List.of()).stream()
        .filter(one -> one.isRecent(begun))
        .mapToLong(one -> one.claim.bytes())
        .sum();
  }

  /**
   * Marks the step as complete. From now on, the node's statistics may include the memory reserved
   * for the step.
   */
  public synchronized void done(String step, Instant at) {
    byNode.values().stream()
        .flatMap(List::stream)
        .filter(one -> one.claim.step().equals(step))
        .forEach(one -> one.done = at);
  }

  /** Releases the reservation, because the step has failed or its guest no longer exists. */
  public synchronized void release(String step) {
    byNode.values().forEach(all -> all.removeIf(one -> one.claim.step().equals(step)));
  }

  /**
   * Returns the reserved memory that a reading doesn't include yet, in bytes.
   *
   * @param begun time at which the reading was requested
   */
  public synchronized long promised(NodeMemory.Known reading, Instant begun) {
    return inFlight(reading, begun);
  }
}
