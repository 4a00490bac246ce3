package pivm.engine.manager;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.kinds.network.NetworkImport;
import pivm.engine.kinds.network.NetworkOptions;
import pivm.engine.kinds.network.NetworkPlanner;
import pivm.engine.kinds.network.NodeNetwork;
import pivm.engine.manager.pipeline.Pipeline;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.manifest.DesiredNetwork;
import pivm.engine.model.manifest.edit.ManifestChange;
import pivm.engine.model.operation.NetworkOperation;
import pivm.engine.model.plan.Change;
import pivm.engine.model.plan.ChangeAction;
import pivm.engine.model.plan.Plan;
import pivm.engine.model.plan.Planner;
import pivm.engine.model.plan.Step;
import pivm.engine.model.plan.UndoRemainder;
import pivm.engine.run.history.RunChanges;
import pivm.engine.workers.network.NodeRollback;
import pivm.proxmox.ApiCall;
import pivm.proxmox.ProxmoxException;
import pivm.proxmox.config.WordList;

/**
 * Adds the usual revert of a node's network to an undo. A node only keeps the state before its last
 * change, so that must be the run's.
 *
 * @param remains is told about each network that stays as it is
 * @param edits gets the edits after which the manifest declares the former network
 */
record NetworkUndo(
    ClusterParts parts,
    DeclaredResources declared,
    RunChanges changes,
    Consumer<UndoRemainder> remains,
    Consumer<ManifestChange> edits)
    implements Pipeline.Addition {
  @Override
  public Pipeline.Draft to(Pipeline.Draft draft) {
    Plan plan = draft.plan();
    for (NetworkOperation.Stage done : changes.networks()) {
      try {
        plan = with(plan, done, draft.inventory());
      } catch (NodeRollback.CommandFailedException | ProxmoxException impossible) {
        remain(done, String.valueOf(impossible.getMessage()));
      } catch (InterruptedException interrupted) {
        Thread.currentThread().interrupt();
        throw new PivmException(
            ExitCode.FAILED, List.of("Interrupted. Nothing was changed."), interrupted);
      }
    }
    return new Pipeline.Draft(plan, draft.inventory());
  }

  private Plan with(Plan plan, NetworkOperation.Stage done, Inventory inventory)
      throws NodeRollback.CommandFailedException, InterruptedException {
    String node = done.node();
    NetworkParts networks = parts.networks();
    NodeNetwork now = networks.networks().read(node);
    if (now.pending() == null && now.fingerprint().equals(done.basis())) {
      follow(done, now, inventory);
      return plan;
    }
    NodeNetwork earlier = networks.back().earlier(node);
    var options = NetworkOptions.unattended(networks.workspace().settings());
    Plan back =
        parts
            .network()
            .returning()
            .plan(node, networks.kind(DesiredNetwork.NONE, options), inventory, options);
    if (!earlier.fingerprint().equals(done.basis())
        || !back.changes().stream().allMatch(change -> isOwn(change, done))) {
      remain(done, "it has been changed since the run");
      return plan;
    }
    if (!back.obstacles().isEmpty()) {
      remain(done, back.obstacles().getFirst().message());
      return plan;
    }
    follow(done, earlier, inventory);
    // It may cut the connection, so it comes last, and one node after the other.
    List<Step> steps = new ArrayList<>(plan.steps());
    for (Step step : back.steps()) {
      steps.add(step.withAfter(new TreeSet<>(steps.stream().map(Step::id).toList())));
    }
    return Planner.revised(
        plan, Stream.concat(plan.changes().stream(), back.changes().stream()).toList(), steps);
  }

  /**
   * True if a change only takes back what the run has written. Proxmox itself starts and stops the
   * ports of a bridge or bond.
   */
  private static boolean isOwn(Change change, NetworkOperation.Stage done) {
    List<ApiCall> calls =
        done.calls().stream()
            .filter(call -> name(call).equals(change.about().address().id()))
            .toList();
    if (change.action() != ChangeAction.CHANGE) {
      return !calls.isEmpty();
    }
    return change.fields().stream()
        .allMatch(field ->
            field.path().equals("autostart")
                || calls.stream()
                    .anyMatch(call ->
                        field.from() == null
                            ? WordList.split(call.parameters().get("delete")).contains(field.path())
                            : field.from().equals(call.parameters().get(field.path()))));
  }

  private static String name(ApiCall call) {
    return call.parameters()
        .getOrDefault("iface", call.path().substring(call.path().lastIndexOf('/') + 1));
  }

  private void follow(NetworkOperation.Stage done, NodeNetwork former, Inventory inventory) {
    DesiredNetwork.OfNode entries =
        NetworkPlanner.declared(declared.of(ResourceKinds.NETWORK), inventory).get(done.node());
    Set<String> written = done.calls().stream().map(NetworkUndo::name).collect(Collectors.toSet());
    if (entries != null) {
      new NetworkImport(done.node(), former, _ -> {})
          .following(
              entries.interfaces().stream()
                  .filter(one -> written.contains(former.resolve(one.name())))
                  .toList())
          .forEach(edits);
    }
  }

  private void remain(NetworkOperation.Stage done, String reason) {
    remains.accept(
        new UndoRemainder(
            done.subject(),
            "it stays as it is: " + reason,
            "revert its entries, then run: pivm network apply"));
  }
}
