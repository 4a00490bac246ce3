package pivm.engine.model.plan;

import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.Address;

/** What comparing entries, cluster and base has found. */
public record Comparison(List<Difference> differences) {
  public static final Comparison NONE = new Comparison(List.of());

  /** Returns where a field of a change arose; the field is null for the change as a whole. */
  public Side side(Change change, @Nullable FieldChange field) {
    return differences.stream()
        .filter(one -> one.about().address().equals(change.about().address()))
        .filter(one -> field == null || one.concerns(field.path()))
        .map(Difference::side)
        .reduce(Side::and)
        .orElse(Side.MANIFEST);
  }

  Comparison only(Predicate<Address> known) {
    return new Comparison(
        differences.stream().filter(one -> known.test(one.about().address())).toList());
  }
}
