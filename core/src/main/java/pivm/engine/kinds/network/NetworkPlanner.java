package pivm.engine.kinds.network;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.Address;
import pivm.engine.model.inventory.HaResource;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.Subject;
import pivm.engine.model.inventory.UnreadPart;
import pivm.engine.model.manifest.DesiredInterface;
import pivm.engine.model.manifest.DesiredNetwork;
import pivm.engine.model.manifest.DesiredState;
import pivm.engine.model.manifest.schema.NearestName;
import pivm.engine.model.operation.NetworkOperation;
import pivm.engine.model.plan.Change;
import pivm.engine.model.plan.ChangeAction;
import pivm.engine.model.plan.ChangeEffect;
import pivm.engine.model.plan.ComparedObject;
import pivm.engine.model.plan.Comparison;
import pivm.engine.model.plan.KindPlanner;
import pivm.engine.model.plan.ObjectKind;
import pivm.engine.model.plan.Obstacle;
import pivm.engine.model.plan.Plan;
import pivm.engine.model.plan.PlanOptions;
import pivm.engine.model.plan.Planner;
import pivm.engine.model.plan.PlanningNeeds;
import pivm.engine.model.plan.Provision;
import pivm.engine.model.plan.RequestedFields;
import pivm.engine.model.plan.Sides;
import pivm.engine.model.plan.Step;
import pivm.proxmox.ApiCall;

/**
 * Plans the network of each node, one node after the other. If the change fails on one node, the
 * remaining nodes are not changed.
 */
public final class NetworkPlanner implements KindPlanner {
  private static final ObjectKind KIND = NetworkOperation.KIND;

  /**
   * The stage of its steps. A reload or a revert may cut connections, so no other step of the plan
   * is under way until the change is confirmed.
   */
  private static final int FIRST = -1;

  private final DesiredNetwork desired;
  private final SortedMap<String, NodeObservation> observations;
  private final NetworkOptions options;

  /** The result of reading a node. */
  public sealed interface NodeObservation {

    record Observed(ObservedNetwork network) implements NodeObservation {}

    /**
     * @param reason why the node could not be read
     */
    record Unreadable(String reason) implements NodeObservation {}

    /** The node is offline. */
    record Offline() implements NodeObservation {}
  }

  /**
   * @param observations the result of reading each node that has a network declaration, by node
   */
  public NetworkPlanner(
      DesiredNetwork desired,
      SortedMap<String, NodeObservation> observations,
      NetworkOptions options) {
    this.desired = desired;
    this.observations = Collections.unmodifiableSortedMap(new TreeMap<>(observations));
    this.options = options;
  }

  /** Returns the declarations for the cluster's nodes, by node. */
  public static SortedMap<String, DesiredNetwork.OfNode> declared(
      DesiredNetwork desired, Inventory inventory) {
    var members = new TreeSet<>(inventory.nodes().keySet());
    var declared = new TreeMap<String, DesiredNetwork.OfNode>();
    for (String node : members) {
      DesiredNetwork.OfNode of = desired.of(node, members);
      if (of != null) {
        declared.put(node, of);
      }
    }
    return declared;
  }

  /**
   * True if the node's interfaces differ from their declaration, which means that an apply would
   * change them.
   */
  public static boolean applies(
      String node, DesiredNetwork.OfNode declared, ObservedNetwork observed) {
    return !NodePlan.of(node, declared, observed).interfaces().isEmpty();
  }

  /**
   * Plans to restore a node's interfaces to their state before the last confirmed change.
   *
   * @param network the current network without pending changes
   * @param earlier the interfaces to restore
   */
  public static Plan returning(
      String node, ObservedNetwork network, NodeNetwork earlier, NetworkOptions options) {
    NodePlan plan = NodePlan.forReplacement(node, network, earlier.interfaces());
    String basis = network.network().fingerprint();
    String stage = KIND + "/" + node + "/restage";
    var locks = new TreeSet<>(List.of("network of " + node));
    List<Step> steps =
        List.of(
            new Step(stage, List.of(), new NetworkOperation.Restage(node, basis), node)
                .withEffect(ChangeEffect.LIVE)
                .withLanes(locks),
            new Step(
                    KIND + "/" + node + "/apply",
                    List.of(stage),
                    new NetworkOperation.Apply(node, options.seconds(), options.keep()),
                    node)
                .withEffect(ChangeEffect.LIVE)
                .withLanes(locks));
    List<String> notes = new ArrayList<>();
    notes.add("all interfaces go back to their state before the last confirmed change");
    notes.add(options.revertNote());
    notes.addAll(network.preflightLines());
    List<Change> changes = new ArrayList<>(plan.changes());
    changes.add(
        new Change(
                KIND,
                Subject.worded(Address.network(node, ""), "network"),
                node,
                ChangeAction.CHANGE,
                "asked",
                List.of(),
                notes,
                network.preflightNotes())
            .withFacts(network.preflightFacts()));
    return Planner.withoutBasis(
        changes,
        steps,
        plan.obstacles(),
        List.of(),
        "network rollback " + node + " " + basis + " " + earlier.fingerprint());
  }

  @Override
  public ObjectKind kind() {
    return KIND;
  }

  @Override
  public int declares(DesiredState guests, Inventory inventory) {
    return declared(desired, inventory).size();
  }

  @Override
  public SortedSet<Integer> managed(DesiredState guests) {
    return new TreeSet<>();
  }

  @Override
  public PlanningNeeds needs(DesiredState guests, Inventory inventory, List<Step> draft) {
    return PlanningNeeds.nothing();
  }

  @Override
  public Fragment plan(DesiredState guests, Inventory inventory, PlanOptions planOptions) {
    var builder = new FragmentBuilder(options.with(activeHa(inventory)), planOptions);
    noSuchNodes(inventory, builder);
    declared(desired, inventory).forEach(builder::node);
    return builder.fragment();
  }

  /** True if the cluster has HA services, which means that nodes may be fenced. */
  public static boolean activeHa(Inventory inventory) {
    return inventory.guests().values().stream()
        .anyMatch(guest -> {
          HaResource ha = guest.ha();
          return ha != null && !List.of("ignored", "disabled").contains(ha.state());
        });
  }

  private void noSuchNodes(Inventory inventory, FragmentBuilder builder) {
    var known = inventory.nodes().keySet();
    for (String node : desired.nodes().keySet()) {
      if (!known.contains(node)) {
        String near = NearestName.find(node, known);
        builder.obstacles.add(
            new Obstacle(
                NetworkOperation.networkOf(node),
                "there is no node "
                    + node
                    + (near == null ? "" : "; did you mean " + near + "?")
                    + "; the cluster has "
                    + String.join(", ", known)));
      }
    }
    if (desired.single() != null && known.size() != 1) {
      builder.obstacles.add(
          new Obstacle(
              Subject.worded(Address.of(Address.NETWORK, ""), "network"),
              "the manifest is a list, which only works for a single node, but the cluster has "
                  + known.size()
                  + " nodes; write {\"nodes\": {\"NODE\": […]}}"));
    }
  }

  private final class FragmentBuilder {
    private final NetworkOptions apply;
    private final RequestedFields fields;
    private final Sides sides;
    private final List<ComparedObject> compared = new ArrayList<>();
    private final List<Change> changes = new ArrayList<>();
    private final List<Step> steps = new ArrayList<>();
    private final List<Obstacle> obstacles = new ArrayList<>();
    private final List<UnreadPart> unknown = new ArrayList<>();
    private final List<String> declared = new ArrayList<>();
    private final List<Provision> bridges = new ArrayList<>();
    private @Nullable String last;

    FragmentBuilder(NetworkOptions apply, PlanOptions planOptions) {
      this.apply = apply;
      this.fields = planOptions.fields();
      this.sides = planOptions.sides();
    }

    Fragment fragment() {
      return new Fragment(changes, steps, obstacles, List.of(), unknown, new TreeMap<>(), declared)
          .with(new Comparison(compared, List.of()))
          .providing(bridges);
    }

    void node(String node, DesiredNetwork.OfNode of) {
      switch (observations.getOrDefault(
          node, new NodeObservation.Unreadable("it was not checked"))) {
        case NodeObservation.Offline() ->
            unknown.add(
                UnreadPart.offline(NetworkOperation.networkOf(node), "the node is offline"));
        case NodeObservation.Unreadable(String reason) ->
            unknown.add(new UnreadPart(NetworkOperation.networkOf(node), reason));
        case NodeObservation.Observed(ObservedNetwork network) -> seen(node, of, network);
      }
    }

    private void seen(String node, DesiredNetwork.OfNode of, ObservedNetwork network) {
      var requested = RequestedNetwork.of(fields, desired, node);
      var found = new NetworkSides(node, of, network, requested, sides);
      compared.addAll(found.all());
      NodePlan plan = NodePlan.of(node, requested.entry(found.rest(), network.network()), network);
      List<Change> planned =
          Stream.concat(plan.changes().stream(), plan.otherChanges().stream()).toList();
      requested
          .withManualChanges(node, found.rest(), network, planned, found)
          .forEach(change -> changes.add(withNotes(change, !plan.interfaces().isEmpty(), network)));
      obstacles.addAll(plan.obstacles());
      if (network.foreign() != null && plan.interfaces().isEmpty() && plan.obstacles().isEmpty()) {
        unknown.add(
            new UnreadPart(
                NetworkOperation.networkOf(node),
                "the active configuration can't be read while someone else's changes are pending; apply or revert them on the node's Network page"));
      }
      if (!plan.interfaces().isEmpty()) {
        apply(node, plan.interfaces(), network);
      } else if (network.ours() != null && plan.obstacles().isEmpty()) {
        takeBack(node, network);
      }
      plan.others()
          .forEach((resource, call) -> {
            var write = new NetworkOperation.Write(node, resource, call);
            steps.add(step(node + "/" + resource, write, new TreeSet<>()));
          });
      if (!plan.changes().isEmpty()) {
        declared.add(canonical(node, of));
      }
    }

    /**
     * Adds notes about the automatic rollback and the risks. The notes are attached to the node's
     * first interface.
     */
    private Change withNotes(Change change, boolean applied, ObservedNetwork network) {
      boolean first =
          changes.stream()
              .noneMatch(one -> change.node() != null && change.node().equals(one.node()));
      if (!first || !applied) {
        return change;
      }
      List<String> notes = new ArrayList<>();
      notes.add(
          apply.revertNote()
              + (apply.seconds() < options.seconds() ? " (HA services are active)" : ""));
      notes.addAll(network.preflightLines());
      return change.withNotes(notes, network.preflightNotes()).withFacts(network.preflightFacts());
    }

    private void apply(String node, List<ApiCall> calls, ObservedNetwork network) {
      var stage = new NetworkOperation.Stage(node, calls, network.network().fingerprint());
      SortedSet<String> before = new TreeSet<>();
      if (last != null) {
        before.add(last);
      }
      Step staged = step(node + "/stage", stage, before);
      steps.add(staged);
      var take = new NetworkOperation.Apply(node, apply.seconds(), apply.keep());
      Step applied = step(node + "/apply", take, new TreeSet<>(List.of(staged.id())));
      steps.add(applied);
      last = applied.id();
      for (ApiCall call : calls) {
        String name = call.parameters().get("iface");
        if (call.method() == ApiCall.Method.POST
            && name != null
            && Set.of("bridge", "OVSBridge").contains(call.parameters().getOrDefault("type", ""))) {
          bridges.add(
              new Provision(
                  Address.network(node, name),
                  take.asSubject(),
                  applied.id(),
                  Provision.State.MADE));
        }
      }
    }

    private void takeBack(String node, ObservedNetwork network) {
      List<String> names =
          Objects.requireNonNullElse(network.ours(), "")
              .lines()
              .filter(line -> line.matches("[+-]iface .+"))
              .map(line -> line.split(" ", 3)[1])
              .distinct()
              .toList();
      changes.add(
          new Change(
              KIND,
              Subject.worded(Address.network(node, ""), "pending network"),
              node,
              ChangeAction.CHANGE,
              "pending",
              List.of(),
              List.of(
                  "pending changes by PIVM that are no longer declared are reverted"
                      + (names.isEmpty()
                          ? ""
                          : ", such as those to " + String.join(", ", names)))));
      var stage = new NetworkOperation.Stage(node, List.of(), network.network().fingerprint());
      steps.add(step(node + "/revert", stage, new TreeSet<>()));
    }

    private Step step(String id, NetworkOperation operation, SortedSet<String> before) {
      return new Step(KIND + "/" + id, before, operation, operation.node())
          .withEffect(ChangeEffect.LIVE)
          .withLanes(List.of("network of " + operation.node()))
          .inStage(FIRST);
    }
  }

  /** Returns the declaration without its position in the file. */
  private static String canonical(String node, DesiredNetwork.OfNode of) {
    var text = new StringBuilder("network of " + node);
    Map<String, DesiredInterface> sorted = new TreeMap<>();
    of.interfaces().forEach(one -> sorted.put(one.name(), one));
    sorted.forEach((name, one) ->
        text.append("\n" + name + one.type() + one.absent() + one.set() + one.unset()));
    text.append("\n" + of.dns());
    of.hosts().forEach(host -> text.append("\n" + host.address() + host.names()));
    return text.toString();
  }
}
