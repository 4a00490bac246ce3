package pivm.engine.manager.books;

import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Says whom a change of the books has missed.
 *
 * @param cluster why the cluster's pools weren't changed; null if they were
 * @param nodes why ssh didn't reach the nodes' copy; null if it did, or wasn't tried
 * @param tokenOnly true if this machine has no way to the nodes' copy
 */
public record Reach(@Nullable String cluster, @Nullable String nodes, boolean tokenOnly) {
  private static final String EARLIER = "nodes with PIVM 1.2.0 or earlier";

  /** True if every place was read and written. */
  public boolean isComplete() {
    return cluster == null && nodes == null && !tokenOnly;
  }

  /**
   * Returns a sentence about a failure, if there was one.
   *
   * @param change such as {@code the hold}
   */
  public Optional<String> warning(String change) {
    String missed =
        cluster == null
            ? EARLIER
            : tokenOnly || nodes != null
                ? "other machines, such as the nodes' timers"
                : "machines other than this one and the nodes";
    return Optional.ofNullable(cluster == null ? nodes : cluster)
        .map(why ->
            change
                + " doesn't reach "
                + missed
                + ", because "
                + why.replaceFirst("\\.$", "")
                + ".");
  }

  /** Returns a line for whoever asked for the change, unless it has reached everybody. */
  public Optional<String> remark(String change) {
    return isComplete()
        ? Optional.empty()
        : warning(change)
            .map(text -> "warning: " + text)
            .or(() ->
                Optional.of("note: without ssh, " + change + " doesn't reach " + EARLIER + "."));
  }
}
