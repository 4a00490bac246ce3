package pivm.engine.kinds.guest;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.GuestAgent;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.DesiredState;
import pivm.engine.model.manifest.GuestHealth;
import pivm.engine.model.operation.CommandRun;
import pivm.engine.model.operation.FileSystemGrowth;
import pivm.engine.model.operation.HealthOperation;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.plan.Change;
import pivm.engine.model.plan.ChangeAction;
import pivm.engine.model.plan.ChangeEffect;
import pivm.engine.model.plan.FieldChange;
import pivm.engine.model.plan.Plan;
import pivm.engine.model.plan.Planner;
import pivm.engine.model.plan.RunOptions;
import pivm.engine.model.plan.Step;
import pivm.proxmox.GuestType;
import pivm.proxmox.config.GuestConfig;

/** Extends a plan with the steps and ordering that a {@link RunOptions} requests. */
public record RunOptionSteps(RunOptions runOptions, DesiredState declared, Inventory inventory) {
  /** Time allowed for a guest to come up if it has no declared health check. */
  private static final Duration WITHIN = Duration.ofMinutes(3);

  /** Returns the plan with the extra steps, or the unchanged plan if there is nothing to add. */
  public Plan in(Plan plan) {
    if (plan.hasStep(Step::isCommand)) {
      return commands(plan);
    }
    Plan grown = runOptions.growFileSystems() ? withFileSystems(plan) : plan;
    return runOptions.oneByOne() ? oneByOne(grown) : grown;
  }

  /** Adds the enlargement of a file system whose disk has grown earlier, in an unchanged VM. */
  public static Plan withFileSystem(Plan plan, ObservedGuest vm, String disk) {
    int vmid = vm.vmid();
    if (!of(plan, vmid).stream().allMatch(one -> one.operation() instanceof FileSystemGrowth)) {
      return plan;
    }
    List<Step> steps = new ArrayList<>(plan.steps());
    steps.add(
        new Step(
            vmid + "/file-system-" + disk, List.of(), new FileSystemGrowth(vmid, disk), vm.node()));
    List<FieldChange> fields = new ArrayList<>(List.of(enlarged(disk)));
    List<Change> changes = new ArrayList<>(plan.changes());
    changes.stream().filter(one -> concerns(one, vmid)).forEach(one -> fields.addAll(one.fields()));
    changes.removeIf(one -> concerns(one, vmid));
    changes.add(Change.of(vm, ChangeAction.CHANGE, "declared", fields, List.of()));
    return Planner.revised(plan, changes, steps);
  }

  /**
   * A command that is only for a look isn't watched, since that takes longer than most looks.
   * Commands get a later stage, so that they don't begin while the run still needs its locks for a
   * snapshot.
   */
  private Plan commands(Plan plan) {
    List<Step> steps = new ArrayList<>();
    for (Step step : plan.steps()) {
      var run = (CommandRun) step.operation();
      DesiredGuest entry = declared.guest(run.vmid());
      Step next =
          run.snapshot() || runOptions.oneByOne()
              ? step.with(run.watching(entry == null ? null : entry.health()))
              : step;
      boolean follows = runOptions.oneByOne() && !steps.isEmpty();
      steps.add((follows ? next.alsoAfter(List.of(steps.getLast().id())) : next).inStage(1));
    }
    return Planner.revised(plan, plan.changes(), steps);
  }

  private static FieldChange enlarged(String disk) {
    return new FieldChange(disk + ".file_system", null, "enlarged", ChangeEffect.LIVE, "");
  }

  private Plan withFileSystems(Plan plan) {
    List<Step> steps = new ArrayList<>();
    List<Change> changes = new ArrayList<>(plan.changes());
    for (Step step : plan.steps()) {
      steps.add(step);
      ObservedGuest guest = inventory.guest(step.vmid());
      if (!(step.operation() instanceof Operation.Resize(var type, int vmid, String disk, _))
          || type != GuestType.QEMU
          || guest == null) {
        continue;
      }
      boolean staysUp =
          guest.running() && of(plan, vmid).stream().noneMatch(RunOptionSteps::interrupts);
      if (staysUp && hasAgent(guest)) {
        steps.add(following(step, "file-system-" + disk, new FileSystemGrowth(vmid, disk)));
        changes.replaceAll(one -> concerns(one, vmid) ? one.with(enlarged(disk)) : one);
      }
    }
    return changes.equals(plan.changes()) ? plan : Planner.revised(plan, changes, steps);
  }

  /**
   * Each step waits for the one before it, so after a failure the remaining guests are not changed.
   */
  private Plan oneByOne(Plan plan) {
    SortedMap<Integer, List<Step>> guests = new TreeMap<>();
    plan.steps().stream()
        .filter(Step::onGuest)
        .forEach(step -> guests.computeIfAbsent(step.vmid(), _ -> new ArrayList<>()).add(step));
    if (guests.size() < 2) {
      return plan;
    }
    List<Step> steps = new ArrayList<>();
    for (Step step : plan.steps()) {
      var after = new TreeSet<>(step.after());
      if (!steps.isEmpty()) {
        after.add(steps.getLast().id());
      }
      steps.add(step.withAfter(after));
      List<Step> own = guests.get(step.vmid());
      if (own != null && own.getLast().equals(step)) {
        HealthOperation check = check(step.vmid(), own);
        if (check != null) {
          steps.add(following(step, "health", check));
        }
      }
    }
    return Planner.revised(plan, plan.changes(), steps);
  }

  /**
   * Returns null if the guest won't be running after its steps, or if those steps already include a
   * health check.
   */
  private @Nullable HealthOperation check(int vmid, List<Step> own) {
    ObservedGuest guest = inventory.guest(vmid);
    if (guest == null || own.stream().anyMatch(one -> one.operation() instanceof HealthOperation)) {
      return null;
    }
    boolean runs = guest.running();
    for (Step step : own) {
      runs =
          step.operation() instanceof Operation.Start || (runs && !step.operation().stopsGuest());
    }
    DesiredGuest entry = declared.guest(vmid);
    GuestHealth health = entry == null ? null : entry.health();
    return runs
        ? new HealthOperation(
            guest.type(),
            vmid,
            health == null ? new GuestHealth(null, null, hasAgent(guest), null, WITHIN) : health)
        : null;
  }

  private static boolean interrupts(Step step) {
    return step.operation().stopsGuest() || step.effect() == ChangeEffect.RESTART;
  }

  private static boolean hasAgent(ObservedGuest guest) {
    GuestConfig config = guest.config();
    return guest.type() == GuestType.QEMU && config != null && GuestAgent.on(config);
  }

  private static List<Step> of(Plan plan, int vmid) {
    return plan.stepsOf(vmid).toList();
  }

  private static Step following(Step step, String name, Operation operation) {
    String node = step.operation() instanceof Operation.Migrate move ? move.target() : step.node();
    return new Step(step.vmid() + "/" + name, List.of(step.id()), operation, node);
  }

  private static boolean concerns(Change change, int vmid) {
    return Objects.equals(change.vmid(), vmid);
  }
}
