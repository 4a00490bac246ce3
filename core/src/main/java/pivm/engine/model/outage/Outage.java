package pivm.engine.model.outage;

import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.outage.GuestOutcome.Cause;
import pivm.engine.model.outage.GuestOutcome.Result;

/**
 * The predicted result of a single outage.
 *
 * @param node the node that fails; null for a power cut, after which all nodes that are online now
 *     come back
 * @param quorate true if the cluster has quorum afterwards; null if unknown
 * @param votes a sentence that describes the votes; empty for a power cut and for a single node
 * @param fenced other nodes that reset themselves because quorum is lost
 * @param estimated true if HA may choose other nodes than predicted
 * @param guests the guests that go down, and guests that are stopped now but would start; worst
 *     first
 * @param partial true if something could not be read, so that more guests may be affected
 */
public record Outage(
    @Nullable String node,
    @Nullable Boolean quorate,
    String votes,
    List<String> fenced,
    boolean estimated,
    List<GuestOutcome> guests,
    boolean partial) {

  /** The worst comes last: a loss of quorum, then the most guests that don't come back. */
  public static final Comparator<Outage> BY_HARM =
      Comparator.comparing((Outage outage) -> Boolean.FALSE.equals(outage.quorate()))
          .thenComparingInt(outage -> outage.guests().size() - outage.with(Result.STARTS).size())
          .thenComparingInt(outage -> outage.letDown().size());

  Outage(
      @Nullable String node,
      @Nullable Boolean quorate,
      String votes,
      List<String> fenced,
      boolean estimated,
      List<GuestOutcome> guests) {
    this(node, quorate, votes, fenced, estimated, guests, false);
  }

  public Outage {
    fenced = List.copyOf(fenced);
    guests =
        guests.stream()
            .sorted(
                Comparator.comparing(GuestOutcome::fate)
                    .thenComparingInt(one -> one.guest().vmid()))
            .toList();
  }

  public List<GuestOutcome> with(Result result) {
    return guests.stream().filter(one -> one.fate() == result).toList();
  }

  /**
   * Returns true if quorum is lost, or if any guest stays down or doesn't fit in its node's memory.
   */
  public boolean harmful() {
    return Boolean.FALSE.equals(quorate)
        || !with(Result.STAYS_DOWN).isEmpty()
        || !with(Result.NO_ROOM).isEmpty();
  }

  public boolean uncertain() {
    return quorate == null || !with(Result.UNKNOWN).isEmpty();
  }

  /**
   * Returns the guests that are configured to restart after an outage but would fail to do so. A
   * guest without HA or {@code onboot} stays down by design.
   */
  public List<GuestOutcome> letDown() {
    return guests.stream()
        .filter(one -> one.fate() == Result.NO_ROOM || one.fate() == Result.STAYS_DOWN)
        .filter(one -> one.cause() != Cause.NO_HA && one.cause() != Cause.NO_ONBOOT)
        .filter(one -> one.cause() != Cause.NO_QUORUM || one.guest().byHa())
        .toList();
  }

  Outage only(Predicate<ObservedGuest> shown) {
    return new Outage(
        node,
        quorate,
        votes,
        fenced,
        estimated,
        guests.stream().filter(one -> shown.test(one.guest())).toList(),
        partial);
  }

  Outage withPartial(boolean partial) {
    return new Outage(node, quorate, votes, fenced, estimated, guests, partial);
  }
}
