package pivm.engine.memory;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.kinds.guest.GuestActionPlanner;
import pivm.engine.kinds.guest.compare.GuestValues;
import pivm.engine.model.identity.GuestIdentity;
import pivm.engine.model.inventory.Address;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.DesiredState;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.plan.FieldChange;
import pivm.engine.model.plan.FieldSelection;
import pivm.engine.model.plan.Plan;
import pivm.engine.model.plan.Step;
import pivm.engine.model.plan.StepId;
import pivm.engine.rails.OwnSnapshot;
import pivm.engine.rails.PendingChange;
import pivm.engine.request.Request;
import pivm.engine.request.RequestParts;
import pivm.proxmox.GuestType;
import pivm.proxmox.config.GuestConfig;

/**
 * A plan that is about to run: the duties that it takes on, and those that it takes from earlier
 * requests.
 *
 * @param steps those of the plan's steps that may run
 * @param earlier the open requests, oldest first
 */
public record NewRun(
    Request request,
    Plan plan,
    List<Step> steps,
    Inventory seen,
    DesiredState declared,
    List<Owed> earlier) {
  /** Later, the same command is more likely about a new edit. */
  private static final Duration REPEATED_WITHIN = Duration.ofHours(1);

  public OpenRequest open(OpenRequest.Folder folder, Instant now) {
    List<Duty> duties = new ArrayList<>();
    if (request
            instanceof
            Request.Act(var vmids, GuestActionPlanner.Snapshot(String name, String text), _)
        && OwnSnapshot.isForClone(name, text)) {
      vmids.forEach(vmid -> duties.add(new Duty.CleanUp(vmid, name)));
    } else {
      Optional.ofNullable(work(request, plan, steps, seen)).ifPresent(duties::add);
    }
    if (request instanceof Request.Undo) {
      duties.add(new Duty.Entries());
    }
    SortedSet<Integer> inherited = inherited();
    inherited.forEach(vmid -> duties.add(new Duty.Start(vmid, true)));
    interrupted().forEach(guest -> duties.add(new Duty.Start(guest.vmid(), false)));
    return new OpenRequest(plan.id(), now, now.plus(OpenRequest.KEPT), limited(), folder, duties);
  }

  /**
   * Returns the journal's line about the request.
   *
   * @param first the first run of the request that this run continues; null for a new request
   */
  public JournalRecord.Requested requested(@Nullable String first, Instant now) {
    Set<Address> taken = taken();
    var offSince = new TreeMap<String, String>();
    for (Owed other : earlier) {
      JournalRecord.Requested theirs = other.run().requested();
      other.starts().stream()
          .filter(vmid -> taken.contains(Address.guest(vmid)) && isToStart(vmid))
          .map(String::valueOf)
          .forEach(vmid ->
              offSince.put(
                  vmid,
                  theirs == null
                      ? other.run().first()
                      : theirs.offSince().getOrDefault(vmid, other.run().first())));
    }
    var pending = new TreeMap<String, List<FieldChange>>();
    var uptimes = new TreeMap<String, Duration>();
    for (ObservedGuest guest : interrupted()) {
      if (guest.uptime() > 0) {
        uptimes.put(Integer.toString(guest.vmid()), Duration.ofSeconds(guest.uptime()));
      }
      GuestConfig config = guest.config();
      if (config != null && !config.pending().isEmpty() && restarts(guest)) {
        pending.put(
            Integer.toString(guest.vmid()),
            PendingChange.of(config).stream()
                .filter(one -> !one.key().equals("cipassword"))
                .map(one -> new FieldChange(one.key(), one.from(), one.to()))
                .toList());
      }
    }
    return JournalRecord.Requested.of(now, first, request, offSince, pending)
        .withGuests(identities(steps, seen), uptimes);
  }

  /**
   * Returns the first run of the request that this one merely repeats, to finish it; null if there
   * is none.
   */
  public @Nullable String repeated(Instant now) {
    return earlier.reversed().stream()
        .filter(one -> one.run().started() != null && repeats(one, now))
        .map(one -> one.run().first())
        .findFirst()
        .orElse(null);
  }

  private boolean repeats(Owed other, Instant now) {
    OpenRequest theirs = other.open();
    if (theirs.has(Duty.Restore.class)) {
      return (request instanceof Request.Resume
              || request instanceof Request.Restore
              || request instanceof Request.Recreate)
          && theirs.restored().contains(plan.changes().getFirst().vmid());
    }
    if (!other.run().wasCutOff()
        || steps.isEmpty()
        || theirs.at().plus(REPEATED_WITHIN).isBefore(now)
        || !other
            .ownSteps()
            .map(StepId::address)
            .collect(Collectors.toSet())
            .containsAll(objects(steps))) {
      return false;
    }
    return (limited() instanceof Request.Reconcile mine
            && theirs.request() instanceof Request.Reconcile apply)
        ? mine.requested().guests().stream()
            .allMatch(vmid -> {
              FieldSelection asked =
                  apply
                      .requested()
                      .ofGuest(vmid)
                      .and(FieldSelection.of(List.of(GuestValues.POWER)));
              return asked.and(mine.requested().ofGuest(vmid)).equals(asked);
            })
        : request.equals(theirs.request());
  }

  /** A live move leaves a VM's pending values as they are. */
  private boolean restarts(ObservedGuest guest) {
    return guest.type() == GuestType.LXC
        || steps.stream()
            .filter(step -> step.vmid() == guest.vmid())
            .map(Step::operation)
            .anyMatch(one -> OwedStart.mayStop(one) && !(one instanceof Operation.Migrate));
  }

  private Request limited() {
    return request instanceof Request.Reconcile all
        ? RequestParts.limited(all, plan, new HashSet<>(objects(steps)))
        : request;
  }

  private List<ObservedGuest> interrupted() {
    return steps.stream()
        .filter(step -> step.onGuest() && OwedStart.mayStop(step.operation()))
        .map(Step::vmid)
        .distinct()
        .flatMap(vmid -> Stream.ofNullable(seen.guest(vmid)))
        .filter(ObservedGuest::running)
        .toList();
  }

  /** Returns what an earlier request has left to do: nothing on this run's objects. */
  public OpenRequest leftOf(OpenRequest other) {
    return earlier.stream().anyMatch(one -> one.open().isSame(other) && leavesWork(one))
        ? other
        : other.without(taken());
  }

  private Set<Address> taken() {
    return objects(steps).stream()
        .filter(one -> !one.isGuest() || request.targets(one.vmid()))
        .collect(Collectors.toSet());
  }

  /** Returns the guests that an earlier run has left off, and that this one has to start. */
  private SortedSet<Integer> inherited() {
    var off = new TreeSet<Integer>();
    earlier.stream().filter(one -> !leavesWork(one)).forEach(one -> off.addAll(one.starts()));
    Set<Address> taken = taken();
    off.removeIf(vmid -> !taken.contains(Address.guest(vmid)) || !isToStart(vmid));
    return off;
  }

  private boolean isToStart(int vmid) {
    ObservedGuest guest = seen.guest(vmid);
    DesiredGuest entry = request instanceof Request.Reconcile ? declared.guest(vmid) : null;
    List<Operation> own =
        steps.stream().filter(step -> step.vmid() == vmid).map(Step::operation).toList();
    return (guest == null || !guest.running())
        && (own.stream().anyMatch(Operation::startsGuest)
            || (guest != null
                && own.stream()
                    .noneMatch(
                        one -> one.destroysGuest() || one instanceof Operation.ConvertToTemplate)
                && (entry == null
                    || entry.power() == DesiredGuest.Power.RUNNING
                    || entry.power() == DesiredGuest.Power.UNMANAGED)));
  }

  /** True if this run doesn't replace an earlier request's work on the same guests. */
  private boolean leavesWork(Owed other) {
    Request theirs = other.open().request();
    return request instanceof Request.Act(_, GuestActionPlanner.Start _, _)
        // A guest that runs gets new data, which a late rollback would discard.
        ? !other.starts().isEmpty()
            && !(theirs instanceof Request.Act(_, GuestActionPlanner.Rollback _, _))
        : onlySaves(request) && !onlySaves(theirs);
  }

  private static boolean onlySaves(Request request) {
    return request instanceof Request.BackUp
        || request instanceof Request.Act(_, GuestActionPlanner.Snapshot _, _);
  }

  /**
   * Returns a request's work on all objects of some steps; null if {@code pivm resume} must not
   * repeat it.
   */
  private static Duty.@Nullable Changes work(
      Request request, Plan plan, List<Step> steps, Inventory seen) {
    return switch (request) {
      case Request.Restore _,
          Request.Rebuild _,
          Request.Recreate _,
          Request.Resume _,
          Request.UpdateSets _,
          Request.Rehearse _,
          Request.TryOut _,
          Request.RevertNetwork _,
          Request.ShutDownCluster _ ->
          null;
      default ->
          steps.isEmpty()
              ? null
              : new Duty.Changes(
                  objects(steps), FoundValues.of(plan, seen), identities(steps, seen));
    };
  }

  private static List<Address> objects(List<Step> steps) {
    return steps.stream().map(step -> step.stepId().address()).distinct().toList();
  }

  private static Map<String, String> identities(List<Step> steps, Inventory seen) {
    Set<Integer> changing =
        steps.stream()
            .filter(step -> changesIdentity(step.operation()))
            .map(Step::vmid)
            .collect(Collectors.toSet());
    var identities = new TreeMap<String, String>();
    for (Step step : steps) {
      ObservedGuest guest = changing.contains(step.vmid()) ? null : seen.guest(step.vmid());
      GuestConfig config = guest == null ? null : guest.config();
      if (guest != null
          && config != null
          && config.pending().keySet().stream().noneMatch(GuestIdentity::dependsOn)) {
        identities.computeIfAbsent(
            Integer.toString(guest.vmid()), _ -> GuestIdentity.of(guest, null).text());
      }
    }
    return identities;
  }

  private static boolean changesIdentity(Operation operation) {
    return operation.makesGuest()
        || operation instanceof Operation.Rollback
        || (operation instanceof Operation.Configure change
            && Stream.concat(change.set().keySet().stream(), change.delete().stream())
                .anyMatch(GuestIdentity::dependsOn));
  }
}
