package pivm.engine.model.firewall;

import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;

/** A set of ports, {@link Addresses} or {@link Services}, as ranges of numbers. */
public record NumberSet(Pieces<Boolean> pieces) {
  /** Larger than any number in use. */
  static final BigInteger END = BigInteger.ONE.shiftLeft(130);

  public static final NumberSet NONE = new NumberSet(Pieces.all(false));
  public static final NumberSet ALL = new NumberSet(Pieces.all(true));

  /** Includes both ends. */
  public record Range(BigInteger first, BigInteger last) {
    public BigInteger size() {
      return last.subtract(first).add(BigInteger.ONE);
    }
  }

  public static NumberSet of(long first, long last) {
    return of(BigInteger.valueOf(first), BigInteger.valueOf(last));
  }

  public static NumberSet of(BigInteger only) {
    return of(only, only);
  }

  public static NumberSet of(BigInteger first, BigInteger last) {
    return of(List.of(new Range(first, last)));
  }

  /**
   * @param ranges in ascending order, without overlaps
   */
  public static NumberSet of(List<Range> ranges) {
    var pieces = new Pieces.Builder<Boolean>();
    pieces.from(BigInteger.ZERO, false);
    for (Range range : ranges) {
      pieces.from(range.first, true);
      BigInteger end = range.last.add(BigInteger.ONE);
      if (end.compareTo(END) < 0) {
        pieces.from(end, false);
      }
    }
    return new NumberSet(pieces.build());
  }

  public static NumberSet union(List<NumberSet> sets) {
    return Pieces.merged(sets, NONE, NumberSet::or);
  }

  public boolean isEmpty() {
    return pieces.size() == 1 && !pieces.value(0);
  }

  private boolean isAll() {
    return pieces.size() == 1 && pieces.value(0);
  }

  public NumberSet or(NumberSet other) {
    return other.isEmpty() || isAll() || equals(other)
        ? this
        : isEmpty() || other.isAll()
            ? other
            : new NumberSet(pieces.with(other.pieces, Boolean::logicalOr));
  }

  public NumberSet and(NumberSet other) {
    return isEmpty() || other.isAll() || equals(other)
        ? this
        : other.isEmpty() || isAll()
            ? other
            : new NumberSet(pieces.with(other.pieces, Boolean::logicalAnd));
  }

  public NumberSet minus(NumberSet other) {
    return isEmpty() || other.isEmpty()
        ? this
        : other.isAll() || equals(other)
            ? NONE
            : new NumberSet(pieces.with(other.pieces, (own, others) -> own && !others));
  }

  public boolean has(BigInteger number) {
    return pieces.at(number);
  }

  boolean hasAny(BigInteger start, BigInteger end) {
    int piece = pieces.piece(start);
    return pieces.value(piece) || pieces.end(piece).compareTo(end) < 0;
  }

  public boolean overlaps(NumberSet other) {
    if (pieces.size() > other.pieces.size()) {
      return other.overlaps(this);
    }
    for (int i = pieces.value(0) ? 0 : 1; i < pieces.size(); i += 2) {
      if (other.hasAny(pieces.start(i), pieces.end(i))) {
        return true;
      }
    }
    return false;
  }

  public boolean covers(NumberSet other) {
    return isAll() || !pieces.on(other).contains(false);
  }

  /** The set must not be empty. */
  public BigInteger first() {
    return pieces.start(pieces.value(0) ? 0 : 1);
  }

  /** The set must not be empty. */
  public BigInteger last() {
    int piece = pieces.size() - 1;
    return pieces.end(pieces.value(piece) ? piece : piece - 1).subtract(BigInteger.ONE);
  }

  public List<Range> ranges() {
    List<Range> ranges = new ArrayList<>();
    for (int i = pieces.value(0) ? 0 : 1; i < pieces.size(); i += 2) {
      ranges.add(new Range(pieces.start(i), pieces.end(i).subtract(BigInteger.ONE)));
    }
    return ranges;
  }

  public BigInteger size() {
    return ranges().stream().map(Range::size).reduce(BigInteger.ZERO, BigInteger::add);
  }

  /** Adds an offset to each number. */
  NumberSet shifted(long offset) {
    BigInteger by = BigInteger.valueOf(offset);
    return of(
        ranges().stream().map(one -> new Range(one.first.add(by), one.last.add(by))).toList());
  }

  /** Gives the set's numbers one value, and all other numbers another. */
  public <V> Pieces<V> choose(V inside, V outside) {
    return pieces.map(member -> member ? inside : outside);
  }

  /** Splits all numbers into the parts that none of some sets divides. */
  public static Collection<NumberSet> parts(List<NumberSet> sets) {
    List<Pieces<BigInteger>> cuts = new ArrayList<>();
    sets.stream()
        .distinct()
        .forEach(
            one -> cuts.add(one.choose(BigInteger.ONE.shiftLeft(cuts.size()), BigInteger.ZERO)));
    return Pieces.merged(
            cuts, Pieces.all(BigInteger.ZERO), (one, two) -> one.with(two, BigInteger::or))
        .byValue()
        .values();
  }

  /**
   * Fills the gaps that make no difference to some other sets. An unknown address has a gap for
   * each known one.
   */
  public NumberSet widened(List<NumberSet> others) {
    return pieces.size() <= 3
        ? this
        : union(parts(others).stream().filter(part -> part.overlaps(this)).toList());
  }
}
