package pivm.engine.model.reach;

import java.util.BitSet;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import pivm.engine.model.firewall.NumberSet;

/**
 * Some of the hosts of a {@link SenderTable}, and addresses outside the cluster.
 *
 * @param hosts their positions in the table; never modified
 */
record Senders(BitSet hosts, NumberSet outside) {
  static final Senders NONE = new Senders(new BitSet(), NumberSet.NONE);

  static Senders at(NumberSet outside) {
    return new Senders(NONE.hosts, outside);
  }

  boolean isEmpty() {
    return hosts.isEmpty() && outside.isEmpty();
  }

  Senders or(Senders other) {
    return isEmpty()
        ? other
        : other.isEmpty() ? this : new Senders(with(other, BitSet::or), outside.or(other.outside));
  }

  Senders and(Senders other) {
    return isEmpty() ? this : new Senders(with(other, BitSet::and), outside.and(other.outside));
  }

  Senders minus(Senders other) {
    return isEmpty() || other.isEmpty()
        ? this
        : new Senders(with(other, BitSet::andNot), outside.minus(other.outside));
  }

  /** Leaves out the ranges of addresses that only stand for hosts. */
  Senders without(NumberSet taken) {
    return outside.isEmpty()
        ? this
        : new Senders(
            hosts,
            NumberSet.of(
                outside.ranges().stream()
                    .filter(one -> !taken.covers(NumberSet.of(List.of(one))))
                    .toList()));
  }

  private BitSet with(Senders other, BiConsumer<BitSet, BitSet> change) {
    var copy = (BitSet) hosts.clone();
    change.accept(copy, other.hosts);
    return copy;
  }

  /** Selects the positions of the items that pass a test. */
  static <T> Senders of(List<T> items, Predicate<T> test) {
    var bits = new BitSet();
    for (int i = 0; i < items.size(); i++) {
      bits.set(i, test.test(items.get(i)));
    }
    return new Senders(bits, NumberSet.NONE);
  }
}
