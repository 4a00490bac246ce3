package pivm.benchmarks;

import java.nio.file.Path;
import java.util.Map;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.manifests.Workspace;
import pivm.engine.orders.ClusterManager;
import pivm.engine.plan.ManagerCaller;
import pivm.engine.rails.Actor;
import pivm.engine.request.Request;
import pivm.engine.run.workers.network.NetworkConfirmation;

/** Measures plans in a running process, without the start-up time of Java. */
final class WarmPlans {
  private static final int ROUNDS = 15;

  private final Workspace workspace;

  /**
   * @param folder the folder that contains the manifests
   * @param environment the environment variables with which to connect to the cluster
   */
  WarmPlans(Path folder, Map<String, String> environment) throws InterruptedException {
    workspace = new Workspace(folder, folder, folder, environment, Map.of(), _ -> {});
    for (int i = 0; i < ROUNDS; i++) {
      plan();
    }
  }

  /**
   * Returns the number of seconds that it takes to plan all guests, including the time to open new
   * connections.
   */
  double plan() throws InterruptedException {
    var caller =
        new ManagerCaller(new Actor.Human("benchmark"), "benchmark", NetworkConfirmation.NOBODY);
    long began = System.nanoTime();
    try (ClusterManager manager = ClusterManager.open(workspace, caller)) {
      manager.plan(Request.Reconcile.of(ResourceKinds.GUESTS));
    }
    return (System.nanoTime() - began) / 1e9;
  }
}
