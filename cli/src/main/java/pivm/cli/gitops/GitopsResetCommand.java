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
import pivm.engine.answers.InventoryQuery;
import pivm.engine.answers.kind.ObjectName;
import pivm.engine.kinds.ResourceKind;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.kinds.network.NetworkOptions;
import pivm.engine.model.plan.RequestedFields;
import pivm.engine.orders.Manager;
import pivm.engine.request.Request;
import pivm.gitops.agent.FollowedManifests;
import pivm.gitops.cluster.ManagedCluster;

/** {@code pivm gitops reset}: reverts manual changes. */
public final class GitopsResetCommand implements Command {

  @Override
  public void declare(CommandOptions options) {
    options.parameters(
        "GUEST|KIND[/ID]",
        1,
        Integer.MAX_VALUE,
        "web-1, 401-410, tag:web; storages, network/pve-1/vmbr0");
    ApplyFlow.declare(options);
  }

  @Override
  public ExitCode run(CommandCall call) throws InterruptedException {
    ManagedCluster cluster = ClusterSelection.one(call);
    try (Manager manager = Manager.open(FollowedManifests.workspace(cluster), call.caller())) {
      var kinds = new TreeSet<ResourceKind<?>>();
      List<String> guests = new ArrayList<>();
      RequestedFields fields = RequestedFields.NONE;
      boolean single = false;
      for (String word : call.parsed().parameters()) {
        List<ObjectName> named = SelectedResources.objects(manager, word);
        for (ObjectName one : named) {
          boolean whole = one.id().isEmpty() && one.kind().planned();
          kinds.add(one.kind());
          single |= !whole;
          fields =
              fields.and(
                  (whole ? one : manager.ask(one.listed(manager.ask(InventoryQuery.OUTLINE))))
                      .fields());
        }
        if (named.isEmpty()) {
          kinds.add(ResourceKinds.GUESTS);
          guests.add(word);
        }
      }
      // A reset also restores the power state of a guest that was started or stopped manually.
      var reset =
          new Request.Reconcile(
              kinds,
              manager.guests(guests),
              kinds.contains(ResourceKinds.NETWORK)
                  ? NetworkOptions.unattended(cluster.settings().settings())
                  : NetworkOptions.DEFAULT,
              true);
      return new ApplyFlow(
              call,
              manager,
              single ? reset.only(fields.and(RequestedFields.allOf(reset.guests()))) : reset)
          .apply();
    }
  }
}
