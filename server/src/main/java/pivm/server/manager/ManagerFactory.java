package pivm.server.manager;

import pivm.engine.orders.ClusterManager;
import pivm.engine.rails.Actor;

/** Opens the cluster's manager for the acting user, with the current manifests. */
@FunctionalInterface
public interface ManagerFactory {
  ClusterManager open(Actor actor) throws InterruptedException;
}
