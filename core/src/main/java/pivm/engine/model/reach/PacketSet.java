package pivm.engine.model.reach;

import java.util.ArrayList;
import java.util.List;
import java.util.function.BinaryOperator;
import pivm.engine.model.firewall.NumberSet;
import pivm.engine.model.firewall.Pieces;

/**
 * Any set of {@link Packets}, split at every boundary, so that comparisons are exact.
 *
 * @param peers by service, source port and own address
 */
public record PacketSet(Pieces<Pieces<Pieces<NumberSet>>> peers) {
  private static final Pieces<NumberSet> NO_ADDRESS = Pieces.all(NumberSet.NONE);
  private static final Pieces<Pieces<NumberSet>> NO_PORT = Pieces.all(NO_ADDRESS);

  public static final PacketSet NONE = new PacketSet(Pieces.all(NO_PORT));

  public static PacketSet of(Packets some) {
    return new PacketSet(
        some.services()
            .choose(
                some.sourcePorts()
                    .choose(some.own().choose(some.peers(), NumberSet.NONE), NO_ADDRESS),
                NO_PORT));
  }

  public boolean isEmpty() {
    return peers.equals(NONE.peers);
  }

  public PacketSet or(PacketSet other) {
    return isEmpty()
        ? other
        : other.isEmpty()
            ? this
            : new PacketSet(
                peers.with(
                    other.peers,
                    (one, two) ->
                        two.equals(NO_PORT)
                            ? one
                            : one.equals(NO_PORT) ? two : with(one, two, NumberSet::or)));
  }

  public PacketSet and(PacketSet other) {
    return minus(minus(other));
  }

  public PacketSet minus(PacketSet other) {
    return isEmpty() || other.isEmpty()
        ? this
        : new PacketSet(
            peers.with(
                other.peers,
                (one, two) ->
                    one.equals(NO_PORT) || two.equals(NO_PORT)
                        ? one
                        : with(one, two, NumberSet::minus)));
  }

  private static Pieces<Pieces<NumberSet>> with(
      Pieces<Pieces<NumberSet>> one,
      Pieces<Pieces<NumberSet>> two,
      BinaryOperator<NumberSet> combine) {
    return one.with(two, (first, second) -> first.with(second, combine));
  }

  /** Returns the peers by service, combined over some source ports and own addresses. */
  public Pieces<NumberSet> peers(
      NumberSet sourcePorts, NumberSet own, BinaryOperator<NumberSet> combine) {
    return peers.map(byPort -> {
      List<NumberSet> all = new ArrayList<>();
      for (Pieces<NumberSet> byOwn : byPort.on(sourcePorts)) {
        all.addAll(byOwn.on(own));
      }
      return Pieces.merged(all, NumberSet.NONE, combine);
    });
  }
}
