package pivm.engine.plan.books;

import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Says whether a change of the books has reached the other machines.
 *
 * @param failure why the cluster's pools weren't changed; null if they were
 */
public record Reach(@Nullable String failure) {
  static final Reach ALL = new Reach(null);

  public boolean isComplete() {
    return failure == null;
  }

  /**
   * Returns a sentence about a failure, if there was one.
   *
   * @param change such as {@code the hold}
   */
  public Optional<String> warning(String change) {
    return Optional.ofNullable(failure)
        .map(why ->
            "%s doesn't reach other machines, such as the nodes' timers, because %s."
                .formatted(change, why.replaceFirst("\\.$", "")));
  }
}
