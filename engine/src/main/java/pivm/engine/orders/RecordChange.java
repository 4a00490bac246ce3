package pivm.engine.orders;

import pivm.engine.plan.books.ClusterBooks;
import pivm.engine.store.Store;

/**
 * An instruction that only changes PIVM's records, so it can be given while the cluster is away.
 */
public interface RecordChange<R> {
  R write(Store store, ClusterBooks books);
}
