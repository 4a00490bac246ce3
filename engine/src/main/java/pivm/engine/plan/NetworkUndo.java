package pivm.engine.plan;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.engine.connect.DeclaredResources;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.kinds.network.InterfaceUndo;
import pivm.engine.kinds.network.NetworkImport;
import pivm.engine.kinds.network.NetworkInterface;
import pivm.engine.kinds.network.NetworkOptions;
import pivm.engine.kinds.network.NetworkPlanner;
import pivm.engine.kinds.network.NodeNetwork;
import pivm.engine.memory.RunChanges;
import pivm.engine.memory.observed.ObservedChange;
import pivm.engine.memory.observed.ObservedUndo;
import pivm.engine.model.inventory.Address;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.manifest.DesiredInterface;
import pivm.engine.model.manifest.DesiredNetwork;
import pivm.engine.model.manifest.DesiredState;
import pivm.engine.model.manifest.edit.ManifestChange;
import pivm.engine.model.operation.NetworkOperation;
import pivm.engine.model.plan.Change;
import pivm.engine.model.plan.ChangeAction;
import pivm.engine.model.plan.Obstacle;
import pivm.engine.model.plan.Plan;
import pivm.engine.model.plan.Planner;
import pivm.engine.model.plan.Step;
import pivm.engine.model.plan.UndoRemainder;
import pivm.engine.plan.pipeline.Pipeline;
import pivm.engine.plan.stored.Edit;
import pivm.engine.run.workers.network.NodeRollback;
import pivm.proxmox.ApiCall;
import pivm.proxmox.ProxmoxException;
import pivm.proxmox.config.WordList;

/**
 * Adds the usual revert of a node's network to an undo. A node only keeps the state before its last
 * change, so that must be the run's. A change in Proxmox goes back like an edit of the manifest.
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
  /** The settings that a new interface only has if its call had them. */
  private static final List<String> NEVER_FILLED_IN =
      List.of("cidr", "cidr6", "gateway", "gateway6", "bridge_ports", "slaves", "mtu", "comments");

  @Override
  public Pipeline.Draft to(Pipeline.Draft draft) {
    ObservedChange manual = changes.observed();
    try {
      return new Pipeline.Draft(
          manual != null && manual.object().kind().equals(Address.NETWORK)
              ? of(manual, draft.inventory())
              : ofRun(draft),
          draft.inventory());
    } catch (InterruptedException stopped) {
      Thread.currentThread().interrupt();
      throw new PivmException(ExitCode.FAILED, stopped, "Interrupted. Nothing was changed.");
    }
  }

  private Plan of(ObservedChange manual, Inventory inventory) throws InterruptedException {
    Address address = manual.object().subject().address();
    String node = address.scope();
    if (!inventory.online(node)) {
      return Planner.together(List.of())
          .with(new Obstacle(NetworkOperation.networkOf(node), "the node is offline"));
    }
    NetworkParts networks = parts.networks();
    NodeNetwork now = networks.networks().read(node);
    var undo = new InterfaceUndo(address.id(), ObservedUndo.fields(manual));
    DesiredNetwork.OfNode wanted =
        undo.wanted(now, what -> remains.accept(new UndoRemainder(manual.name(), what, "")));
    Plan plan =
        new Planner(
                List.of(
                    networks
                        .kind(
                            new DesiredNetwork(new TreeMap<>(Map.of(node, wanted)), null, null),
                            NetworkOptions.unattended(networks.workspace().settings()))
                        .observe(inventory)))
            .plan(new DesiredState(List.of()), inventory, new Pipeline(parts.context()).options())
            .asked();
    if (!wanted.interfaces().isEmpty() && plan.obstacles().isEmpty()) {
      Stream.ofNullable(
              NetworkPlanner.declared(declared.of(ResourceKinds.NETWORK), inventory).get(node))
          .flatMap(own -> own.interfaces().stream())
          .filter(entry -> now.resolve(entry.name()).equals(address.id()))
          .map(entry -> new ManifestChange.SetNetwork(node + "/" + entry.name(), undo.edits(entry)))
          .filter(edit -> !edit.fields().isEmpty())
          .forEach(edits);
    }
    return plan;
  }

  private Plan ofRun(Pipeline.Draft draft) throws InterruptedException {
    Plan plan = draft.plan();
    for (NetworkOperation.Stage done : changes.networks()) {
      try {
        plan = with(plan, done, draft.inventory());
      } catch (NodeRollback.CommandFailedException | ProxmoxException impossible) {
        remain(done, String.valueOf(impossible.getMessage()));
      }
    }
    return plan;
  }

  private Plan with(Plan plan, NetworkOperation.Stage done, Inventory inventory)
      throws NodeRollback.CommandFailedException, InterruptedException {
    String node = done.node();
    NetworkParts networks = parts.networks();
    NodeNetwork now = networks.networks().read(node);
    if (now.pending() == null && now.fingerprint().equals(done.basis())) {
      follow(done, now, null, inventory);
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
        || !back.changes().stream().allMatch(change -> isOwn(change, done, now))) {
      remain(done, "it has been changed since the run");
      return plan;
    }
    if (!back.obstacles().isEmpty()) {
      remain(done, back.obstacles().getFirst().message());
      return plan;
    }
    follow(done, earlier, now, inventory);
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
  private static boolean isOwn(Change change, NetworkOperation.Stage done, NodeNetwork now) {
    List<ApiCall> calls = calls(done, change.about().address().id());
    NetworkInterface present = now.interfaces().get(change.about().address().id());
    if (present == null) {
      return change.action() == ChangeAction.CHANGE || !calls.isEmpty();
    }
    if (change.action() != ChangeAction.CHANGE) {
      return !calls.isEmpty()
          && NEVER_FILLED_IN.stream()
              .allMatch(key ->
                  words(present.setting(key)).equals(words(calls.getLast().parameters().get(key))));
    }
    return change.fields().stream()
        .allMatch(field ->
            (field.path().equals("autostart")
                    && !(calls.isEmpty() && present.type().equals("bridge")))
                || calls.stream()
                    .anyMatch(call ->
                        field.from() == null
                            ? WordList.split(call.parameters().get("delete")).contains(field.path())
                            : field.from().equals(call.parameters().get(field.path()))));
  }

  private static Set<String> words(@Nullable String value) {
    return Set.copyOf(WordList.split(value));
  }

  private static List<ApiCall> calls(NetworkOperation.Stage done, String name) {
    return done.calls().stream().filter(call -> name(call).equals(name)).toList();
  }

  private static String name(ApiCall call) {
    return call.parameters()
        .getOrDefault("iface", call.path().substring(call.path().lastIndexOf('/') + 1));
  }

  /**
   * Reverts the entries, apart from what has been edited since the run.
   *
   * @param applied the network that the run left; null if it has been reverted already
   */
  private void follow(
      NetworkOperation.Stage done,
      NodeNetwork former,
      @Nullable NodeNetwork applied,
      Inventory inventory) {
    DesiredNetwork.OfNode entries =
        NetworkPlanner.declared(declared.of(ResourceKinds.NETWORK), inventory).get(done.node());
    if (entries == null) {
      return;
    }
    for (DesiredInterface entry : entries.interfaces()) {
      List<ApiCall> calls = calls(done, former.resolve(entry.name()));
      if (calls.isEmpty()) {
        continue;
      }
      Set<String> edited =
          applied == null
              ? NEVER_FILLED_IN.stream()
                  .filter(key ->
                      entry.set().containsKey(key)
                          && !words(entry.set().get(key))
                              .equals(words(calls.getLast().parameters().get(key))))
                  .collect(Collectors.toSet())
              : following(done, applied, entry)
                  .map(Edit::field)
                  .filter(key -> !key.equals("type"))
                  .collect(Collectors.toSet());
      List<String> fields =
          following(done, former, entry)
              .filter(field -> !edited.contains(Edit.field(field)))
              .toList();
      if (!edited.isEmpty() && (edited.contains("state") || fields.contains("state=absent"))) {
        remains.accept(
            new UndoRemainder(
                done.subject(),
                "the entry of " + entry.name() + " stays, since it has been edited",
                "revert it by hand"));
      } else if (!fields.isEmpty()) {
        edits.accept(new ManifestChange.SetNetwork(done.node() + "/" + entry.name(), fields));
      }
    }
  }

  private static Stream<String> following(
      NetworkOperation.Stage done, NodeNetwork network, DesiredInterface entry) {
    return new NetworkImport(done.node(), network, _ -> {})
        .following(List.of(entry)).stream().flatMap(change -> change.fields().stream());
  }

  private void remain(NetworkOperation.Stage done, String reason) {
    remains.accept(
        new UndoRemainder(
            done.subject(),
            "it stays as it is: " + reason,
            "revert its entries, then run: pivm network apply"));
  }
}
