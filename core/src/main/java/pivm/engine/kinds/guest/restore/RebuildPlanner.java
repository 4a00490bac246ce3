package pivm.engine.kinds.guest.restore;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.kinds.guest.GuestActionPlanner;
import pivm.engine.kinds.guest.compare.StepChain;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.Storage;
import pivm.engine.model.inventory.Subject;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.DesiredState;
import pivm.engine.model.manifest.GuestHealth;
import pivm.engine.model.manifest.Setting;
import pivm.engine.model.operation.HealthOperation;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.operation.RebuildOperation;
import pivm.engine.model.plan.Change;
import pivm.engine.model.plan.ChangeAction;
import pivm.engine.model.plan.ChangeEffect;
import pivm.engine.model.plan.FieldChange;
import pivm.engine.model.plan.ObjectKind;
import pivm.engine.model.plan.Plan;
import pivm.engine.model.plan.PlanOptions;
import pivm.engine.model.plan.Planner;
import pivm.engine.rails.backup.BackupName;
import pivm.proxmox.GuestType;

/**
 * Plans one stage of a rebuild for the lost guests. It never replaces a guest.
 *
 * @param start guests to start
 * @param protect guests whose usable backups are to be protected
 * @param clear guests that an earlier attempt has left half restored
 */
public record RebuildPlanner(
    List<Arrival> arrivals,
    SortedSet<Integer> start,
    SortedSet<Integer> protect,
    SortedSet<Integer> clear,
    List<Edit> edits) {
  /** Gives a guest that is back something that its backup lacks. */
  public record Edit(Operation operation, String field, String value) {}

  /**
   * A guest that comes back.
   *
   * @param restore null if its disks have survived
   * @param folder has the configuration for surviving disks
   */
  public record Arrival(
      GuestType type,
      int vmid,
      String node,
      @Nullable String pool,
      @Nullable RestoreOptions restore,
      Set<String> withheld,
      String folder) {}

  public static RebuildPlanner bringing(List<Arrival> guests) {
    return new RebuildPlanner(guests, new TreeSet<>(), new TreeSet<>(), new TreeSet<>(), List.of());
  }

  public static RebuildPlanner starting(SortedSet<Integer> guests) {
    return new RebuildPlanner(List.of(), guests, new TreeSet<>(), new TreeSet<>(), List.of());
  }

  public static RebuildPlanner protecting(SortedSet<Integer> guests) {
    return new RebuildPlanner(List.of(), new TreeSet<>(), guests, new TreeSet<>(), List.of());
  }

  public static RebuildPlanner clearing(SortedSet<Integer> guests) {
    return new RebuildPlanner(List.of(), new TreeSet<>(), new TreeSet<>(), guests, List.of());
  }

  public static RebuildPlanner editing(List<Edit> edits) {
    return new RebuildPlanner(List.of(), new TreeSet<>(), new TreeSet<>(), new TreeSet<>(), edits);
  }

  public SortedSet<Integer> vmids() {
    var all = new TreeSet<>(start);
    all.addAll(protect);
    all.addAll(clear);
    edits.forEach(one -> all.add(one.operation().vmid()));
    arrivals.forEach(one -> all.add(one.vmid()));
    return all;
  }

  public Plan plan(
      DesiredState desired,
      Inventory inventory,
      PlanOptions options,
      RestorePlanner.BackupConfigReader reader) {
    List<Plan> plans = new ArrayList<>();
    for (Arrival one : arrivals) {
      Subject subject = inventory.subject(one.vmid(), desired.guest(one.vmid()));
      RestoreOptions restore = one.restore();
      if (inventory.guest(one.vmid()) != null) {
        plans.add(
            RestorePlanner.refused(
                subject, "a guest with its VMID exists, and a rebuild overwrites none", inventory));
      } else if (restore == null) {
        var chain = new StepChain(one.vmid(), one.node());
        chain.add(
            "register",
            new RebuildOperation.Register(one.type(), one.vmid(), one.folder(), one.pool()),
            ChangeEffect.NONE);
        plans.add(
            of(
                chain,
                subject,
                ChangeAction.CREATE,
                new FieldChange("disks", null, "those that survived"),
                inventory));
      } else {
        plans.add(
            inPool(
                new RestorePlanner(one.vmid(), restore, FormerTies.NONE, one.withheld(), 0)
                    .plan(desired, inventory, options, reader),
                one.pool()));
      }
    }
    inventory
        .existing(start)
        .forEach(guest -> plans.add(start(guest, desired.guest(guest.vmid()), inventory)));
    protect.forEach(vmid ->
        plans.add(protection(vmid, inventory.subject(vmid, desired.guest(vmid)), inventory)));
    inventory.existing(clear).forEach(guest -> plans.add(clearance(guest, inventory)));
    for (Edit edit : edits) {
      ObservedGuest guest = inventory.guest(edit.operation().vmid());
      if (guest != null) {
        plans.add(edited(guest, edit, inventory));
      }
    }
    return Planner.together(plans);
  }

  private static Plan edited(ObservedGuest guest, Edit edit, Inventory inventory) {
    var chain = new StepChain(guest.vmid(), guest.node());
    chain.add(edit.field(), edit.operation(), ChangeEffect.NONE);
    return of(
        chain,
        guest.asSubject(),
        ChangeAction.CHANGE,
        new FieldChange(edit.field(), null, edit.value()),
        inventory);
  }

  private static Plan clearance(ObservedGuest guest, Inventory inventory) {
    var chain = new StepChain(guest.vmid(), guest.node());
    chain.add(
        "clear", new RebuildOperation.ClearRemnant(guest.type(), guest.vmid()), ChangeEffect.NONE);
    return of(
        chain,
        guest.asSubject(),
        ChangeAction.CHANGE,
        new FieldChange("restore", "unfinished", null),
        inventory);
  }

  /** Waits for its health check too, since the next guests may need it. */
  private static Plan start(
      ObservedGuest guest, @Nullable DesiredGuest entry, Inventory inventory) {
    Plan plan = new GuestActionPlanner.Start().plan(guest, inventory);
    GuestHealth health = entry == null ? null : entry.health();
    if (health == null || plan.steps().isEmpty()) {
      return plan;
    }
    var chain = new StepChain(guest.vmid(), guest.node());
    chain.add("health", new HealthOperation(guest.type(), guest.vmid(), health), ChangeEffect.NONE);
    chain.changeLast(step -> step.requiring(List.of(plan.steps().getLast().id())));
    return plan.withSteps(Stream.concat(plan.steps().stream(), chain.steps().stream()).toList());
  }

  private static Plan inPool(Plan plan, @Nullable String pool) {
    return plan.withSteps(
        plan.steps().stream()
            .map(step -> {
              if (pool == null || !(step.operation() instanceof Operation.Create create)) {
                return step;
              }
              var parameters = new TreeMap<>(create.parameters());
              parameters.put("pool", Setting.of(pool));
              return step.with(new Operation.Create(create.type(), create.vmid(), parameters));
            })
            .toList());
  }

  private static Plan protection(int vmid, Subject subject, Inventory inventory) {
    var chain = new StepChain(vmid, "");
    for (Storage storage : inventory.storages().values()) {
      for (var listed : storage.volumes().entrySet()) {
        List<String> open =
            listed.getValue().values().stream()
                .filter(one ->
                    one.content().equals("backup")
                        && Objects.equals(one.owner(), vmid)
                        && one.usableBackup()
                        && !one.guarded())
                .sorted(Comparator.comparingLong(Storage.Volume::created).reversed())
                .map(Storage.Volume::id)
                .toList();
        if (!open.isEmpty()) {
          GuestType type = BackupName.type(open.getFirst());
          chain.moveTo(listed.getKey());
          chain.add(
              "protect", new RebuildOperation.ProtectBackups(type, vmid, open), ChangeEffect.NONE);
        }
        if (storage.shared()) {
          break;
        }
      }
    }
    return of(
        chain,
        subject,
        ChangeAction.CHANGE,
        new FieldChange("backups", null, "protected"),
        inventory);
  }

  private static Plan of(
      StepChain chain,
      Subject subject,
      ChangeAction action,
      FieldChange field,
      Inventory inventory) {
    var change =
        new Change(
            ObjectKind.GUESTS, subject, chain.node(), action, "asked", List.of(field), List.of());
    return Planner.withoutBasis(
        chain.isEmpty() ? List.of() : List.of(change),
        chain.steps(),
        List.of(),
        inventory.unknown());
  }
}
