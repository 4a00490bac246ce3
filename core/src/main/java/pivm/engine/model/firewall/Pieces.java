package pivm.engine.model.firewall;

import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.function.BiFunction;
import java.util.function.BinaryOperator;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Gives every natural number a value, by splitting the numbers where the value changes.
 * Neighbouring pieces always differ, so equal mappings are equal objects.
 */
public final class Pieces<V> {
  private final BigInteger[] starts;
  private final List<V> values;
  private int hash;

  private Pieces(List<BigInteger> starts, List<V> values) {
    this.starts = starts.toArray(new BigInteger[0]);
    this.values = values;
  }

  public static <V> Pieces<V> all(V value) {
    return new Pieces<>(List.of(BigInteger.ZERO), List.of(value));
  }

  /** Collects pieces in ascending order, from 0. A later piece replaces one with the same start. */
  static final class Builder<V> {
    private final List<BigInteger> starts = new ArrayList<>(4);
    private final List<V> values = new ArrayList<>(4);

    void from(BigInteger start, V value) {
      if (!starts.isEmpty() && starts.getLast().equals(start)) {
        starts.removeLast();
        values.removeLast();
      }
      if (values.isEmpty() || !values.getLast().equals(value)) {
        starts.add(start);
        values.add(value);
      }
    }

    Pieces<V> build() {
      return new Pieces<>(starts, values);
    }
  }

  int size() {
    return starts.length;
  }

  BigInteger start(int piece) {
    return starts[piece];
  }

  /** Returns the first number after a piece. */
  BigInteger end(int piece) {
    return piece + 1 < size() ? start(piece + 1) : NumberSet.END;
  }

  V value(int piece) {
    return values.get(piece);
  }

  int piece(BigInteger number) {
    int found = Arrays.binarySearch(starts, number);
    return found >= 0 ? found : -found - 2;
  }

  public V at(BigInteger number) {
    return value(piece(number));
  }

  /** Returns the values of the pieces that have any of the numbers. */
  public List<V> on(NumberSet numbers) {
    List<V> found = new ArrayList<>(2);
    int last = numbers.isEmpty() ? -1 : piece(numbers.last());
    for (int i = numbers.isEmpty() ? 0 : piece(numbers.first()); i <= last; i++) {
      if (numbers.hasAny(start(i), end(i))) {
        found.add(value(i));
      }
    }
    return found;
  }

  public <R> Pieces<R> map(Function<V, R> change) {
    var result = new Builder<R>();
    for (int i = 0; i < size(); i++) {
      result.from(start(i), change.apply(value(i)));
    }
    return result.build();
  }

  /** Combines the two values of each number. */
  public <W, R> Pieces<R> with(Pieces<W> other, BiFunction<V, W, R> combine) {
    var result = new Builder<R>();
    for (int i = 0, j = 0; i < size(); ) {
      result.from(start(i).max(other.start(j)), combine.apply(value(i), other.value(j)));
      int order = end(i).compareTo(other.end(j));
      i += order <= 0 ? 1 : 0;
      j += order >= 0 ? 1 : 0;
    }
    return result.build();
  }

  public NumberSet where(Predicate<V> test) {
    return new NumberSet(map(test::test));
  }

  /** Returns the numbers that have each value. */
  public SequencedMap<V, NumberSet> byValue() {
    var ranges = new LinkedHashMap<V, List<NumberSet.Range>>();
    for (int i = 0; i < size(); i++) {
      ranges
          .computeIfAbsent(value(i), _ -> new ArrayList<>())
          .add(new NumberSet.Range(start(i), end(i).subtract(BigInteger.ONE)));
    }
    var sets = new LinkedHashMap<V, NumberSet>();
    ranges.forEach((value, its) -> sets.put(value, NumberSet.of(its)));
    return sets;
  }

  /** Merges halves, because adding one item at a time would copy the growing result each time. */
  public static <T> T merged(List<T> items, T none, BinaryOperator<T> merge) {
    int half = items.size() / 2;
    return half == 0
        ? items.isEmpty() ? none : items.getFirst()
        : merge.apply(
            merged(items.subList(0, half), none, merge),
            merged(items.subList(half, items.size()), none, merge));
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return this == other
        || (other instanceof Pieces<?> that
            && Arrays.equals(starts, that.starts)
            && values.equals(that.values));
  }

  @Override
  public int hashCode() {
    if (hash == 0) {
      hash = 31 * Arrays.hashCode(starts) + values.hashCode();
    }
    return hash;
  }

  @Override
  public String toString() {
    return Arrays.toString(starts) + "=" + values;
  }
}
