package pivm.cli.gitops;

import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import pivm.cli.plan.ApplyFlow;
import pivm.cli.plan.SelectedResources;
import pivm.cli.terminal.Command;
import pivm.cli.terminal.CommandCall;
import pivm.cli.terminal.CommandOptions;
import pivm.engine.ExitCode;
import pivm.engine.kinds.ResourceKind;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.kinds.collection.ClusterCollection;
import pivm.engine.kinds.network.NetworkOptions;
import pivm.engine.manager.ClusterManager;
import pivm.engine.manager.request.Request;
import pivm.gitops.agent.FollowedManifests;
import pivm.gitops.cluster.ManagedCluster;

/** {@code pivm gitops reset}: reverts manual changes. */
public final class GitopsResetCommand implements Command {

  @Override
  public void declare(CommandOptions options) {
    options.parameters(
        "GUEST|KIND",
        1,
        Integer.MAX_VALUE,
        "web-1, 401-410, tag:web; storages, backup-jobs, network");
    ApplyFlow.declare(options);
  }

  @Override
  public ExitCode run(CommandCall call) throws InterruptedException {
    ManagedCluster cluster = ClusterSelection.one(call);
    try (ClusterManager manager =
        ClusterManager.open(
            FollowedManifests.workspace(cluster.settings(), cluster.store()), call.caller())) {
      var kinds = new TreeSet<ResourceKind<?>>();
      List<String> guests = new ArrayList<>();
      for (String word : call.parsed().parameters()) {
        List<ClusterCollection> rows = SelectedResources.collections(manager, word);
        rows.forEach(row -> kinds.add(ResourceKinds.of(row)));
        if (SelectedResources.isFirewall(manager, word)) {
          kinds.add(ResourceKinds.FIREWALL);
        } else if (SelectedResources.names(manager, word, ResourceKinds.NETWORK)) {
          kinds.add(ResourceKinds.NETWORK);
        } else if (rows.isEmpty()) {
          kinds.add(ResourceKinds.GUESTS);
          guests.add(word);
        }
      }
      // A reset also restores the power state of a guest that was started or stopped manually.
      Request reset =
          new Request.Reconcile(
              kinds,
              manager.guests(guests),
              kinds.contains(ResourceKinds.NETWORK)
                  ? NetworkOptions.unattended(cluster.settings().settings())
                  : NetworkOptions.DEFAULT,
              true);
      return new ApplyFlow(call, manager, reset).apply();
    }
  }
}
