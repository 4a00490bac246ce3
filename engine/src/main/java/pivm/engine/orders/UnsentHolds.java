package pivm.engine.orders;

import java.util.Set;
import pivm.engine.connect.AllStoreFiles;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.manifests.Workspace;
import pivm.engine.migration.MigratingStore;
import pivm.engine.plan.ManagerCaller;
import pivm.engine.plan.books.ClusterBooks;
import pivm.engine.plan.result.PreparedPlan;
import pivm.engine.request.Request;

/** Sends the holds that only this machine knows to the cluster, as its next run would. */
public final class UnsentHolds {
  private UnsentHolds() {}

  /** Only connects to the cluster if there are any. */
  public static void send(Workspace workspace, ManagerCaller caller) throws InterruptedException {
    if (AllStoreFiles.of(workspace).stream()
        .map(files -> ClusterBooks.offline(new MigratingStore(files.contents())))
        .anyMatch(ClusterBooks::hasUnsentHolds)) {
      try (ClusterManager manager = ClusterManager.open(workspace, caller)) {
        PreparedPlan guests = manager.plan(Request.Reconcile.of(ResourceKinds.GUESTS));
        manager.books().share(guests.planned().request(), Set.of());
      }
    }
  }
}
