package pivm.engine.procedures.maintenance;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.Subject;
import pivm.engine.model.inventory.UnreadPart;
import pivm.engine.model.manifest.HostUpdates;
import pivm.engine.model.operation.DrainOperation;
import pivm.engine.model.operation.MaintenanceOperation;
import pivm.engine.model.plan.Change;
import pivm.engine.model.plan.ChangeAction;
import pivm.engine.model.plan.ChangeEffect;
import pivm.engine.model.plan.MarkedNote;
import pivm.engine.model.plan.Obstacle;
import pivm.engine.model.plan.Plan;
import pivm.engine.model.plan.Planner;
import pivm.engine.model.plan.Step;
import pivm.engine.procedures.node.HostReader;
import pivm.engine.procedures.node.NodeRestart;
import pivm.engine.rails.move.Evacuation;
import pivm.engine.rails.move.Evacuation.GuestMove;
import pivm.engine.rails.move.Evacuation.MoveMethod;
import pivm.engine.rails.review.HostPreflight;
import pivm.proxmox.ProxmoxException;

/**
 * Plans the reboot of a node: it is emptied as for maintenance, restarts, and gets its guests back.
 */
final class RebootPlan {
  private final NodeMaintenance maintenance;
  private final NodeMaintenance.Parameters parameters;
  private final String node;
  private final @Nullable MaintenanceRecord known;
  private final List<Step> steps = new ArrayList<>();
  private final List<Obstacle> obstacles = new ArrayList<>();

  RebootPlan(NodeMaintenance maintenance, NodeMaintenance.Parameters parameters) {
    this.maintenance = maintenance;
    this.parameters = parameters;
    this.node = parameters.node();
    this.known = new MaintenancePools(maintenance.proxmox()).all().get(node);
  }

  /**
   * @param goesOn true if the node must not restart again
   */
  Plan plan(HostUpdates manifest, boolean goesOn) throws InterruptedException {
    if (known != null && known.forReboot() && (goesOn || hasRestarted(known.restart()))) {
      return rest();
    }
    if (goesOn) {
      return assemble(List.of(), List.of());
    }
    // A node that somebody has taken out of service stays so.
    boolean returns = known == null || known.forReboot();
    MaintenanceForecast emptying =
        maintenance.emptying(parameters, returns ? "reboot" : "", false, returns);
    Inventory inventory = emptying.inventory();
    obstacles.addAll(emptying.plan().obstacles());
    if (!inventory.online(node)) {
      if (obstacles.isEmpty()) {
        obstacle("it is offline; start it first");
      }
      return assemble(List.of(), inventory.unknown());
    }
    HostPreflight preflight =
        new HostReader(maintenance.proxmox(), maintenance.shell())
            .readAnyway(node, NodeMaintenance.inService(inventory, node), parameters.now());
    NodeRestart.obstacles(preflight, "empty it with pivm node maintenance, and restart it yourself")
        .forEach(this::obstacle);
    for (GuestMove move : emptying.guests().of(MoveMethod.STAYS)) {
      obstacle(
          move.guest().subject()
              + " would keep running on it. To shut it down until the node is back: --shutdown "
              + move.guest().vmid());
    }
    if (!obstacles.isEmpty()) {
      return assemble(List.of(), inventory.unknown());
    }
    if (returns) {
      add(
          "prepare-reboot",
          new MaintenanceOperation.PrepareReboot(node, manifest.timeout()),
          ChangeEffect.NONE);
    }
    List<Step> drain = emptying.plan().steps();
    if (!drain.isEmpty()) {
      steps.add(drain.getFirst().withAfter(last()));
      steps.addAll(drain.subList(1, drain.size()));
    }
    List<String> checks = maintenance.shell().reaches(node) ? manifest.healthChecks() : List.of();
    add(
        "reboot-empty",
        new MaintenanceOperation.Reboot(node, checks, manifest.timeout()),
        ChangeEffect.RESTART);
    if (returns) {
      Step opening = drain.isEmpty() ? steps.getFirst() : drain.getFirst();
      bringBack(
          ReturningGuests.after(
              node, emptying.guests().fates(), known == null ? null : known.drain(), inventory),
          inventory,
          opening);
    }
    return assemble(
        List.of(
            change(preflight, emptying.plan().changes(), returns, inventory.nodes().size() > 1)),
        inventory.unknown());
  }

  private boolean hasRestarted(NodeRestart.@Nullable Before before) {
    try {
      return before != null && before.hasRestarted(maintenance.proxmox(), node);
    } catch (ProxmoxException.NodeUnreachable down) {
      return true;
    }
  }

  /** The approval of the reboot has covered the way back. */
  private Plan rest() {
    MaintenanceForecast returning = maintenance.returning(parameters);
    obstacles.addAll(returning.plan().obstacles());
    if (obstacles.isEmpty()) {
      bringBack(returning.guests().fates(), returning.inventory(), null);
    }
    return assemble(returning.plan().changes(), returning.inventory().unknown());
  }

  /**
   * @param opening once this step has succeeded, the guests return even if the node can't be
   *     emptied or restarted; null if the return is all that is left
   */
  private void bringBack(List<GuestMove> guests, Inventory inventory, @Nullable Step opening) {
    var sources = new TreeMap<String, String>();
    guests.stream()
        .filter(GuestMove::moves)
        .forEach(move -> sources.put(Integer.toString(move.guest().vmid()), move.guest().node()));
    MaintenanceOperation emptying =
        opening == null ? null : (MaintenanceOperation) opening.operation();
    var back =
        new MaintenanceOperation.BringBack(
            node,
            sources,
            List.of(),
            new Evacuation(node, guests).vmids(move -> move.way() == MoveMethod.SHUT_DOWN),
            (emptying != null && emptying.ha()) || (known != null && known.drain().maintenance()),
            (emptying != null && emptying.ceph()) || (known != null && known.osds()),
            maintenance.parallel(),
            false,
            null,
            new Evacuation(node, guests).vmids(move -> ReturningGuests.staysOff(node, move)));
    String id = MaintenanceOperation.stepId(node, true);
    var after = new TreeSet<>(opening == null ? Set.<String>of() : Set.of(opening.id()));
    steps.add(new Step(id, after, back, node).following(last()));
    steps.addAll(
        new DrainSteps(node, DrainOperation.Purpose.MAINTENANCE, inventory, parameters.declared())
            .back(id, guests));
  }

  private Change change(
      HostPreflight preflight, List<Change> emptying, boolean returns, boolean restartsContainers) {
    List<String> notes = new ArrayList<>(preflight.lines());
    List<MarkedNote> marked = new ArrayList<>(preflight.notes());
    List<String> facts = new ArrayList<>(preflight.facts());
    for (Change one : emptying) {
      notes.addAll(one.notes());
      marked.addAll(one.marked());
      facts.addAll(one.facts());
    }
    notes.add(
        returns
            ? "its guests return afterwards"
                + (restartsContainers ? ", and containers restart once more" : "")
            : "it stays out of service afterwards");
    return new Change(
        MaintenanceOperation.KIND,
        Subject.node(node),
        node,
        ChangeAction.RESTART,
        "asked",
        List.of(),
        notes,
        marked,
        facts);
  }

  private SortedSet<String> last() {
    return new TreeSet<>(steps.isEmpty() ? Set.<String>of() : Set.of(steps.getLast().id()));
  }

  private void add(String word, MaintenanceOperation operation, ChangeEffect effect) {
    steps.add(new Step("node/" + node + "/" + word, last(), operation, node).withEffect(effect));
  }

  private void obstacle(String reason) {
    obstacles.add(new Obstacle(Subject.node(node), reason));
  }

  private Plan assemble(List<Change> changes, List<UnreadPart> unknown) {
    return Planner.withoutBasis(changes, steps, obstacles, unknown, "reboot " + node);
  }
}
