package pivm.engine.plan;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.connect.DeclaredResources;
import pivm.engine.manifests.Workspace;
import pivm.engine.model.backup.RehearsalResult;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.PowerState;
import pivm.engine.model.inventory.Storage;
import pivm.engine.model.inventory.UnreadPart;
import pivm.engine.model.manifest.DesiredState;
import pivm.engine.model.manifest.StartOrder;
import pivm.engine.model.operation.PatchOperation;
import pivm.engine.model.operation.RehearsalOperation;
import pivm.engine.model.plan.Obstacle;
import pivm.engine.model.plan.Plan;
import pivm.engine.model.plan.Planner;
import pivm.engine.model.plan.PlanningNeeds;
import pivm.engine.model.plan.Step;
import pivm.engine.observe.CreationTimes;
import pivm.engine.observe.VmidPolicy;
import pivm.engine.plan.pipeline.Pipeline;
import pivm.engine.plan.pipeline.PipelineContext;
import pivm.engine.plan.result.PlanRenewal;
import pivm.engine.plan.result.PlanningResult;
import pivm.engine.plan.result.PreparedPlan;
import pivm.engine.procedures.rehearsal.RehearsalPlanner;
import pivm.engine.procedures.rehearsal.RehearsalRecords;
import pivm.engine.procedures.rehearsal.RehearsalSettings;
import pivm.engine.procedures.rehearsal.Trials;
import pivm.engine.rails.Actor;
import pivm.engine.rails.backup.KnownBackups;
import pivm.engine.rails.rule.PrivilegedCommands;
import pivm.engine.request.Request;
import pivm.proxmox.GuestType;

/** Plans a rehearsal after reading the data that it needs. */
public record RehearsalPlanning(
    PipelineContext context, DesiredState desired, RehearsalSettings settings) {

  /**
   * Guests that were rehearsed within this period count towards the requested percentage of guests,
   * because each node may run its own rehearsal timer.
   */
  private static final Duration RECENT_PERIOD = Duration.ofHours(12);

  /**
   * @param storage the storage for the copies; null for the one in the settings
   */
  static RehearsalPlanning of(
      ClusterParts parts,
      DeclaredResources declared,
      Workspace workspace,
      @Nullable String storage) {
    return new RehearsalPlanning(
        parts.context(), declared.guests(), RehearsalSettings.of(workspace.settings(), storage));
  }

  public PreparedPlan plan(Request.Rehearse request) throws InterruptedException {
    Inventory first = context.observer().outline();

    boolean named = !request.vmids().isEmpty();
    List<Integer> vmids =
        new ArrayList<>(
            named
                ? request.vmids()
                : first.guests().values().stream()
                    .filter(guest -> !guest.template() && !guest.rehearsalCopy())
                    .map(ObservedGuest::vmid)
                    .toList());
    int most = (vmids.size() * request.share() + 99) / 100;
    if (request.share() < 100 && most > 0) {
      SortedMap<Integer, RehearsalResult> last =
          new RehearsalRecords(context.store())
              .of(vmids, first, context.observer(), context.proxmox());
      Function<Integer, Instant> at =
          vmid -> last.containsKey(vmid) ? last.get(vmid).at() : Instant.EPOCH;
      int all = vmids.size();
      vmids.removeIf(vmid -> at.apply(vmid).isAfter(context.time().now().minus(RECENT_PERIOD)));
      vmids.sort(Comparator.comparing(at));
      most -= all - vmids.size();
    }
    RehearsalPlanner planner = planner(first, most <= 0 ? List.of() : vmids, Map.of());
    return preparePlan(request, planner, planner.plan(vmids, most, named), List.of());
  }

  /** Plans a trial that tests another plan's changes on copies of the guests. */
  public PreparedPlan plan(Request.TryOut request, PlanningResult changes)
      throws InterruptedException {
    Inventory seen = changes.inventory();
    var upgraded = new TreeSet<Integer>();
    if (request.upgrades()) {
      (request.vmids().isEmpty() ? desired : desired.only(request.vmids()))
          .guests().stream()
              .map(entry -> seen.guest(entry.vmid()))
              .filter(guest -> guest != null && guest.type() == GuestType.LXC && guest.running())
              .forEach(guest -> upgraded.add(Objects.requireNonNull(guest).vmid()));
    }
    Trials trials = Trials.of(changes.plan(), seen, upgraded);
    List<Integer> vmids = new ArrayList<>();
    List<String> untried = new ArrayList<>(trials.untried());
    for (int vmid : trials.byGuest().keySet()) {
      if (context.actor() instanceof Actor.Commit && runsPrivilegedCommand(vmid)) {
        untried.add(
            changes.request().subject(vmid)
                + " isn't tried: the commit's health.command would run in a privileged container");
      } else {
        vmids.add(vmid);
      }
    }
    RehearsalPlanner planner = planner(seen, vmids, trials.byGuest());
    return preparePlan(request, planner, planner.plan(vmids, vmids.size(), false), untried);
  }

  /** The guests that it needs are copied and checked too. */
  private boolean runsPrivilegedCommand(int vmid) {
    return StartOrder.of(desired).closure(List.of(vmid)).stream()
        .flatMap(one -> Stream.ofNullable(desired.guest(one)))
        .filter(entry -> entry.health() != null && entry.health().command() != null)
        .anyMatch(entry -> PrivilegedCommands.isPrivileged(context.observer().guest(entry.vmid())));
  }

  /**
   * Ensures that each container is only upgraded after the same upgrade has succeeded on a copy of
   * that container.
   */
  public Plan triedFirst(Plan updates, Inventory seen) {
    var trials = new TreeMap<Integer, RehearsalOperation.Trial>();
    for (Step step : updates.steps()) {
      if (step.operation() instanceof PatchOperation.Upgrade upgrade
          && upgrade.type() == GuestType.LXC) {
        trials.put(step.vmid(), RehearsalOperation.Trial.UPGRADE);
      }
    }
    if (trials.isEmpty()) {
      return updates;
    }
    List<Integer> vmids = List.copyOf(trials.keySet());
    Plan tries = planner(seen, vmids, trials).plan(vmids, vmids.size(), true);
    Plan rest =
        updates.without(
            List.of(),
            tries.obstacles().stream().map(Obstacle::vmid).filter(Objects::nonNull).toList());
    List<Step> steps = new ArrayList<>();
    for (Step step : rest.steps()) {
      var after = new TreeSet<>(step.after());
      if (trials.containsKey(step.vmid())) {
        after.add(RehearsalPlanner.step(step.vmid()));
      }
      steps.add(step.withAfter(after));
    }
    return Planner.together(List.of(tries, rest.withSteps(steps)))
        .covering(updates.coverage())
        .withUnknown(updates.unknown());
  }

  private RehearsalPlanner planner(
      Inventory first, List<Integer> vmids, Map<Integer, RehearsalOperation.Trial> trials) {
    SortedSet<Integer> read = StartOrder.of(desired).closure(vmids);
    first.guests().values().stream()
        .filter(ObservedGuest::rehearsalCopy)
        .forEach(copy -> read.add(copy.vmid()));
    Inventory seen = withBackups(context.observer().observe(read));
    List<ObservedGuest> vms =
        seen.guests().values().stream()
            .filter(one -> read.contains(one.vmid()) && one.type() == GuestType.QEMU)
            .toList();
    var latest = new TreeMap<Integer, Instant>();
    for (int vmid : read) {
      KnownBackups.of(vmid, seen)
          .mapToLong(Storage.Volume::created)
          .max()
          .ifPresent(at -> latest.put(vmid, Instant.ofEpochSecond(at)));
    }
    Inventory hosted =
        vms.isEmpty() ? seen : context.observer().withListings(seen, vms, seen.nodes().keySet());
    List<UnreadPart> unread = new CopyOnWriteArrayList<>(hosted.unknown());
    Map<Integer, Instant> created =
        CreationTimes.read(context.proxmox(), seen, latest, unread::add);
    return new RehearsalPlanner(
        desired,
        hosted.withUnknown(unread),
        created,
        settings,
        trials,
        new ClusterBackups(context.proxmox(), context.shell()),
        VmidPolicy.of(context.proxmox()));
  }

  private PreparedPlan preparePlan(
      Request request, RehearsalPlanner planner, Plan plan, List<String> remarks)
      throws InterruptedException {
    PlanningResult planned =
        new Pipeline(context)
            .planDirectly(
                desired, new TreeSet<>(), (_, _) -> plan.asked(), Pipeline.ReviewInput.none());
    return new PreparedPlan(
            request, planned, planner.remarks(), planner.leftOut(), null, PlanRenewal.none())
        .remarking(remarks);
  }

  private Inventory withBackups(Inventory seen) {
    PlanningNeeds backups = PlanningNeeds.backupsOn(seen.onlineNodes(), seen);
    var unreported = new TreeSet<Integer>();
    seen.guests().values().stream()
        .filter(one -> one.power() == PowerState.UNKNOWN && seen.online(one.node()))
        .forEach(one -> unreported.add(one.vmid()));
    return context.observer().details(seen, backups.and(PlanningNeeds.power(unreported)));
  }
}
