package pivm.engine.orders.records;

import java.util.Set;
import org.jspecify.annotations.Nullable;
import pivm.engine.orders.RecordChange;
import pivm.engine.plan.books.ClusterBooks;
import pivm.engine.store.Store;

/**
 * Ends guests' holds. The front end checks that its user may do so.
 *
 * @param vmids null for all
 */
public record ReleaseGuests(@Nullable Set<Integer> vmids)
    implements RecordChange<ClusterBooks.Release> {
  @Override
  public ClusterBooks.Release write(Store store, ClusterBooks books) {
    ClusterBooks.Release release =
        books.releaseIf(one -> vmids == null || vmids.contains(one.vmid()));
    books.explain(release.reach(), "the release");
    return release;
  }
}
