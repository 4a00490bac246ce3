package pivm.engine.model.reach;

import java.util.function.BinaryOperator;

/**
 * What is known about a set, if some facts are missing.
 *
 * @param certain what it has in any case
 * @param possible what it has at most
 */
public record Bounds<T>(T certain, T possible) {
  public static <T> Bounds<T> exactly(T value) {
    return new Bounds<>(value, value);
  }

  public Bounds<T> with(Bounds<T> other, BinaryOperator<T> combine) {
    return new Bounds<>(
        combine.apply(certain, other.certain), combine.apply(possible, other.possible));
  }
}
