package pivm.engine.answers;

import pivm.engine.answers.viewer.Visibility;
import pivm.engine.plan.ClusterSession;
import pivm.engine.store.Store;

/** A question that PIVM's records answer alone, so it can be asked while the cluster is away. */
public interface RecordQuery<R> extends Query.Brief<R> {
  R read(Store store, Visibility viewer);

  @Override
  default R answer(ClusterSession cluster, Visibility viewer) {
    return read(cluster.context().store(), viewer);
  }
}
