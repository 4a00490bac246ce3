package pivm.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import pivm.engine.manifests.Workspace;
import pivm.engine.orders.ClusterManager;
import pivm.engine.plan.ManagerCaller;
import pivm.engine.run.workers.network.NetworkConfirmation;
import pivm.proxmox.TimeSource;
import pivm.proxmox.json.Json;
import pivm.server.manager.cache.ClusterCache;
import pivm.server.service.ChangeCounter;

/** The agent applies its first commit while the page reads the cluster for the first time. */
class FirstReadingTest {
  @Test
  void aReadingDoesNotPassForACommitThatWasAppliedAfterItsManifestsWereChosen(@TempDir Path folder)
      throws Exception {
    try (var site = new Site(folder, "")) {
      Workspace workspace = site.workspace(Map.of());
      var commits = new AtomicInteger(1_000_000);
      var cache =
          new ClusterCache(
              actor -> {
                var manager =
                    ClusterManager.open(
                        workspace, new ManagerCaller(actor, "test", NetworkConfirmation.NOBODY));
                manager
                    .context()
                    .store()
                    .change(
                        "gitops",
                        _ -> Json.object().put("applied", "" + commits.incrementAndGet()).build());
                return manager;
              },
              TimeSource.system(),
              new ChangeCounter());
      cache.calmly();
      assertThat(cache.asOf()).as("the reading is marked as old").isNotNull();
    }
  }
}
