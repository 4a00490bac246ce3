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
import pivm.engine.model.inventory.Inventory;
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
    try (Manager manager =
        Manager.open(FollowedManifests.of(cluster).applied().workspace(), call.caller())) {
      var kinds = new TreeSet<ResourceKind<?>>();
      List<String> guests = new ArrayList<>();
      List<ObjectName> objects = new ArrayList<>();
      for (String word : call.parsed().parameters()) {
        if (!objects.addAll(SelectedResources.objects(manager, word))) {
          kinds.add(ResourceKinds.GUESTS);
          guests.add(word);
        }
      }
      Inventory outline =
          objects.stream().allMatch(GitopsResetCommand::isWhole)
              ? null
              : manager.ask(InventoryQuery.OUTLINE);
      RequestedFields fields = RequestedFields.NONE;
      for (ObjectName one : objects) {
        kinds.add(one.kind());
        fields =
            fields.and(
                (outline == null || isWhole(one) ? one : manager.ask(one.listed(outline)))
                    .fields());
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
              outline == null
                  ? reset
                  : reset.only(fields.and(RequestedFields.allOf(reset.guests()))))
          .apply();
    }
  }

  private static boolean isWhole(ObjectName name) {
    return name.id().isEmpty() && name.kind().planned();
  }
}
