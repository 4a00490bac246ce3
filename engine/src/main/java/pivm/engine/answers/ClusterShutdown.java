package pivm.engine.answers;

import java.util.Optional;
import org.jspecify.annotations.Nullable;
import pivm.engine.store.postgres.PowerStore;

/**
 * What a shutdown of the cluster has left to do.
 *
 * @param left null if nothing is known to be left
 * @param alone true if only this machine's records could be read, and not the managers' database
 */
public record ClusterShutdown(@Nullable String left, boolean alone) {
  public static final Query<ClusterShutdown> QUERY =
      (cluster, _) ->
          new ClusterShutdown(
              cluster.parts().power().unfinished(),
              cluster.context().store().plain() instanceof PowerStore store && store.isAlone());

  /** What the start has to wait for, such as missing nodes. */
  public static final Query<Optional<String>> AWAITED =
      (cluster, _) -> Optional.ofNullable(cluster.parts().power().awaited());
}
