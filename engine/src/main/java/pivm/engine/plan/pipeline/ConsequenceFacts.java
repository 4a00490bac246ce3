package pivm.engine.plan.pipeline;

import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.stream.Collectors;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.operation.ConntrackState;
import pivm.engine.model.plan.PlanningNeeds;
import pivm.engine.model.plan.Prerequisites;
import pivm.engine.model.plan.Step;
import pivm.engine.observe.AccessReader;
import pivm.engine.observe.NodeDefaultsReading;
import pivm.engine.observe.Observer;
import pivm.engine.observe.VersionReading;
import pivm.engine.observe.VmidPolicy;
import pivm.engine.observe.backupserver.BackupServers;
import pivm.engine.rails.consequence.AccessComparison;
import pivm.engine.rails.consequence.ConsequenceNeeds;
import pivm.engine.rails.rule.VersionRail;

/** Reads what the consequences of a plan depend on, and nothing if the plan has no steps. */
final class ConsequenceFacts {
  private final PipelineContext context;
  private final List<Step> steps;
  private Inventory inventory;
  private ConsequenceNeeds needs;

  private ConsequenceFacts(PipelineContext context, List<Step> steps, Inventory inventory) {
    this.context = context;
    this.steps = steps;
    this.inventory = inventory;
    this.needs = new ConsequenceNeeds(inventory, steps, context.time().now());
  }

  static Inventory completed(PipelineContext context, List<Step> steps, Inventory inventory) {
    return steps.isEmpty() ? inventory : new ConsequenceFacts(context, steps, inventory).read();
  }

  private Inventory read() {
    Observer observer = context.observer();
    if (needs.allConfigs()) {
      use(observer.withAddresses(inventory));
    }
    SortedMap<Integer, ObservedGuest> holders = needs.pciHolders();
    if (!holders.isEmpty()) {
      Inventory read = observer.withAddresses(inventory.withGuests(holders));
      var all = new TreeMap<>(inventory.guests());
      all.putAll(read.guests());
      use(read.withGuests(all));
    }
    SortedSet<String> nodes = needs.backupNodes();
    if (!nodes.isEmpty()) {
      inventory =
          new BackupServers(context.store(), inventory, context.time().now()).withLastReadings();
      use(NodeDefaultsReading.completed(context.proxmox(), inventory, nodes, false));
      inventory = observer.details(inventory, needs.backups());
    }
    inventory = BackupFacts.completed(context.proxmox(), steps, inventory);
    inventory = VmidPolicy.completed(context.proxmox(), steps, inventory);
    PlanningNeeds replicas = needs.replicas();
    if (!replicas.isEmpty()) {
      inventory = observer.details(inventory, replicas);
    }
    if (VersionRail.concerns(steps, inventory)
        || steps.stream().map(Step::operation).anyMatch(ConntrackState::concern)) {
      inventory = VersionReading.completed(context.proxmox(), context.observer(), inventory);
    }
    List<ObservedGuest> hosted = needs.hosted();
    return Prerequisites.provided(
        hosted.isEmpty()
            ? inventory
            : observer.withPaths(
                observer.withListings(inventory, hosted, List.of()), judged(hosted), List.of()),
        steps);
  }

  /** Returns the guests whose paths matter to the plan. */
  private List<ObservedGuest> judged(List<ObservedGuest> guests) {
    Set<Integer> changed = steps.stream().map(Step::vmid).collect(Collectors.toSet());
    return guests.stream().filter(guest -> changed.contains(guest.vmid()) || guest.byHa()).toList();
  }

  private void use(Inventory read) {
    inventory = read;
    needs = new ConsequenceNeeds(read, steps, context.time().now());
  }

  /** Adds who may do what, if the steps can change that or break one of the promises. */
  static Inventory withAccess(
      PipelineContext context, List<Step> steps, Inventory inventory, List<String> promises) {
    return !AccessComparison.needsFacts(steps, promises)
        ? inventory
        : inventory.withAccess(
            AccessReader.read(
                context.proxmox(),
                inventory,
                steps.stream().anyMatch(AccessComparison::writesAccess)));
  }
}
