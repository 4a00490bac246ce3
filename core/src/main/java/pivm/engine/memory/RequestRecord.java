package pivm.engine.memory;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.IntFunction;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.kinds.guest.compare.GuestValues;
import pivm.engine.memory.observed.ObservedUndo;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.manifest.DiskSetting;
import pivm.engine.model.manifest.Setting;
import pivm.engine.model.operation.BootDevices;
import pivm.engine.model.operation.HealthOperation;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.operation.Work;
import pivm.engine.model.plan.FieldChange;
import pivm.engine.model.plan.GuestRunChanges;
import pivm.engine.model.plan.RunState;
import pivm.engine.rails.Actor;
import pivm.engine.rails.OwnSnapshot;
import pivm.engine.rails.PendingChange;
import pivm.engine.rails.rule.RootSteps;
import pivm.engine.request.Request;
import pivm.proxmox.GuestType;

/**
 * What PIVM remembers of a request. Success, failure, and a kill with its resume all have the same
 * way back.
 *
 * @param asked the line about the request in its first run
 * @param runs oldest first
 * @param open what it still owes
 * @param undoing what the unfinished attempts to go back still owe, oldest first
 * @param observed for a change in Proxmox, which goes back like a request without runs; else null
 */
public record RequestRecord(
    JournalRecord.Requested asked,
    List<Run> runs,
    List<Owed> open,
    List<Owed> undoing,
    @Nullable ObservedUndo observed) {
  /** Picks a request's own from all open requests. */
  public static RequestRecord of(JournalRecord.Requested asked, List<Run> runs, List<Owed> all) {
    Set<String> ids = runs.stream().map(Run::id).collect(Collectors.toSet());
    return new RequestRecord(
        asked,
        runs,
        all.stream().filter(one -> ids.contains(one.run().id())).toList(),
        undoing(ids, all),
        null);
  }

  /** Variant for a change in Proxmox. */
  public static RequestRecord of(ObservedUndo observed, List<Owed> all) {
    return new RequestRecord(
        JournalRecord.Requested.of(observed.change().at(), null, null, Map.of(), Map.of()),
        List.of(),
        List.of(),
        undoing(Set.of(observed.change().id()), all),
        observed);
  }

  private static List<Owed> undoing(Set<String> ids, List<Owed> all) {
    return all.stream()
        .filter(
            one -> one.open().request() instanceof Request.Undo undo && ids.contains(undo.run()))
        .toList();
  }

  /** Returns the runs that did what was asked, without the revert after a failed health check. */
  public List<Run> forward() {
    return runs.stream()
        .filter(run -> {
          JournalRecord.Requested line = run.requested();
          return asked.undoes() != null || line == null || line.undoes() == null;
        })
        .toList();
  }

  /** True if its undo may also revert what was changed before it. */
  public boolean mayReachBack() {
    return (runs.size() > 1 || !isComplete())
        && !(asked.offSince().isEmpty()
            && asked.pending().isEmpty()
            && notStarted(_ -> true).isEmpty());
  }

  public boolean isComplete() {
    if (observed != null) {
      return true;
    }
    return runs.getLast().state() == RunState.DONE
        && open.stream().noneMatch(one -> one.open().has(Duty.Entries.class));
  }

  /**
   * Returns the request that goes back, or that finishes this one if it is an incomplete undo.
   *
   * @param guests empty for all
   */
  public Request.Undo undo(SortedSet<Integer> guests) {
    Request.Undo begun = isComplete() ? null : asked.undoes();
    return begun == null
        ? new Request.Undo(forward().getLast().id(), guests)
        : new Request.Undo(begun.run(), guests.isEmpty() ? begun.guests() : guests);
  }

  /**
   * True if a person's request has work left on one of some guests, or on anything if there are
   * none.
   */
  public boolean isPending(Set<Integer> guests) {
    JournalRecord.RunStarted start = runs.getFirst().started();
    return start != null
        && Actor.parse(start.actor()) instanceof Actor.Human
        && open.stream()
            .map(Owed::open)
            .filter(one -> one.endsWithUndo() || one.has(Duty.Restore.class))
            .anyMatch(one ->
                guests.isEmpty()
                    ? one.has(Duty.Changes.class)
                        || one.has(Duty.Restore.class)
                        || one.has(Duty.CleanUp.class)
                    : !Collections.disjoint(guests, one.guests()));
  }

  /**
   * Returns what differs from the state before the request.
   *
   * @param guests empty for everything
   * @param isOff tells whether a guest is off now
   * @param history gives a guest's runs, newest first
   */
  public RunChanges changes(
      Set<Integer> guests,
      IntPredicate isOff,
      IntFunction<Iterable<Run>> history,
      IntFunction<LastStart> lastStart) {
    runs.forEach(Run::requireIntact);
    RunChanges all = observed == null ? RunChanges.of(forward()) : observed.asRun();
    var changed = new TreeMap<>(all.guests());
    Set<Integer> notStarted = notStarted(isOff);
    var broken = new TreeSet<>(unhealthy());
    broken.addAll(notStarted);
    // The revert after a health check is unattended, so it leaves earlier runs alone.
    open.stream()
        .flatMap(one -> one.checks().stream())
        .forEach(one -> notStarted.remove(one.vmid()));
    for (int vmid : broken) {
      LastStart own = notStarted.contains(vmid) ? lastStart.apply(vmid) : LastStart.UNKNOWN;
      changed.compute(vmid, (_, _) -> sinceItWorked(vmid, history, own));
    }
    Set<Integer> off =
        undoing.stream().flatMap(one -> one.starts().stream()).collect(Collectors.toSet());
    changed.replaceAll((vmid, done) -> {
      FieldChange power = done.fields().get(GuestValues.POWER);
      boolean owed = off.contains(vmid) && (power == null || "running".equals(power.from()));
      GuestRunChanges whole = withBootOrder(owed ? done.with(RunChanges.LEFT_OFF) : done);
      return asked.bringsBack() ? whole.asBroughtBack() : whole;
    });
    if (guests.isEmpty() || observed != null) {
      return new RunChanges(changed, all.objects(), all.works(), all.observed());
    }
    changed.keySet().retainAll(guests);
    List<Work> checks =
        all.wentOneByOne()
            ? all.works().stream().filter(HealthOperation.class::isInstance).toList()
            : List.of();
    return new RunChanges(
        changed,
        List.of(),
        Stream.<Work>concat(
                checks.stream(),
                all.firewalls().stream().filter(one -> guests.contains(one.vmid())))
            .toList(),
        null);
  }

  private Set<Integer> notStarted(IntPredicate isOff) {
    var broken = new TreeSet<Integer>();
    for (Run run : forward()) {
      for (Run.StepRecord step : run.steps()) {
        if (OwedStart.hasStarted(step)) {
          broken.remove(step.vmid());
        } else if (step.hasFailed()
            && OwedStart.bringsUp(step.operation())
            && (!undoing.isEmpty() || isOff.test(step.vmid()))) {
          broken.add(step.vmid());
        }
      }
    }
    return broken;
  }

  /** Returns the guests that haven't passed their health check. */
  private Set<Integer> unhealthy() {
    var broken = new TreeSet<Integer>();
    runs.stream()
        .filter(_ -> asked.undoes() == null)
        .flatMap(run -> Stream.ofNullable(run.requested()))
        .flatMap(line -> Stream.ofNullable(line.undoes()))
        .forEach(revert -> broken.addAll(revert.guests()));
    open.stream().flatMap(one -> one.checks().stream()).forEach(one -> broken.add(one.vmid()));
    return broken;
  }

  /**
   * The cause may be older than the request: a value that was pending until its restart, one that
   * only a start tries out, or the change that first left the guest off. So a broken guest goes
   * back to what it last started with.
   */
  private @Nullable GuestRunChanges sinceItWorked(
      int vmid, IntFunction<Iterable<Run>> history, LastStart start) {
    List<Run> all = Stream.concat(leftOffBy(vmid, history).stream(), forward().stream()).toList();
    GuestRunChanges done = RunChanges.of(all).guests().get(vmid);
    JournalRecord.Requested first = all.getFirst().requested();
    List<FieldChange> older = new ArrayList<>();
    if (first != null) {
      older.addAll(first.pending().getOrDefault(Integer.toString(vmid), List.of()));
    }
    older.addAll(start.changedSince(vmid, all.getFirst(), history.apply(vmid)));
    for (FieldChange waiting : older) {
      // Only a VM's restart is a single call, which changes no field.
      done =
          done != null
              ? done
              : new GuestRunChanges(
                  GuestType.QEMU,
                  vmid,
                  false,
                  "",
                  false,
                  true,
                  new TreeMap<>(),
                  new TreeSet<>(),
                  false);
      done =
          done.with(
              new FieldChange(
                  waiting.path(),
                  waiting.from(),
                  done.fields().getOrDefault(waiting.path(), waiting).to()));
    }
    return done;
  }

  /** Returns a guest's runs from the one that left it off up to this request, oldest first. */
  private List<Run> leftOffBy(int vmid, IntFunction<Iterable<Run>> history) {
    String since = asked.offSince().get(Integer.toString(vmid));
    List<Run> between = new ArrayList<>();
    boolean earlier = false;
    for (Run run : since == null ? List.<Run>of() : history.apply(vmid)) {
      if (!earlier) {
        earlier = run.id().equals(runs.getFirst().id());
        continue;
      }
      GuestRunChanges done = RunChanges.of(run).guests().get(vmid);
      // What came before a restore was about another guest.
      boolean replaced = done != null && (done.made() || done.destroyed());
      if (!replaced) {
        between.addFirst(run);
      }
      if (replaced || run.id().equals(since)) {
        between.forEach(Run::requireIntact);
        return List.copyOf(between);
      }
    }
    return List.of();
  }

  /**
   * Returns the VMs that the request has restarted, and that then didn't shut down in an attempt to
   * go back. A lock or a hook script is no reason for a power-off.
   */
  public Set<Integer> hung() {
    return notRestarted("VM quit/powerdown failed|VM is paused");
  }

  /** Returns the {@link #hung} VMs that have had the time to save their data. */
  public Set<Integer> timedOut() {
    return notRestarted("VM quit/powerdown failed - got timeout");
  }

  private Set<Integer> notRestarted(String cause) {
    Predicate<String> says = Pattern.compile(cause).asPredicate();
    Set<Integer> restarted =
        forward().stream()
            .flatMap(run -> run.steps().stream())
            .filter(step ->
                OwedStart.hasStarted(step) && !(step.operation() instanceof Operation.Migrate))
            .map(Run.StepRecord::vmid)
            .collect(Collectors.toSet());
    return attempts()
        .flatMap(run ->
            run.steps().stream()
                .filter(step ->
                    step.operation() instanceof Operation.Reboot reboot
                        && reboot.type() == GuestType.QEMU
                        && OwedStart.hasSpared(step, run)
                        && output(step).anyMatch(says)))
        .map(Run.StepRecord::vmid)
        .filter(restarted::contains)
        .collect(Collectors.toSet());
  }

  private static Stream<String> output(Run.StepRecord step) {
    JournalRecord.Outcome end = step.outcome();
    return end == null
        ? Stream.empty()
        : Stream.concat(Stream.of(end.message()), end.log().stream());
  }

  /** Returns, by VMID, the keys that were pending before the request, and only go back as root. */
  public Map<Integer, List<String>> pendingForRoot(List<ObservedGuest> guests) {
    RunChanges own = RunChanges.of(forward());
    var keys = new TreeMap<Integer, List<String>>();
    for (ObservedGuest guest : guests) {
      asked.pending().getOrDefault(Integer.toString(guest.vmid()), List.of()).stream()
          .filter(one ->
              !own.changing(one.path()).contains(guest.vmid())
                  && RootSteps.isNeeded(guest, one.path(), one.from()))
          .forEach(
              one -> keys.computeIfAbsent(guest.vmid(), _ -> new ArrayList<>()).add(one.path()));
    }
    return keys;
  }

  /** True if an attempt to go back has left this change pending. */
  public boolean isFromUndo(int vmid, PendingChange pending) {
    return attempts()
        .flatMap(run -> run.steps().stream())
        .anyMatch(step ->
            step.vmid() == vmid
                && step.mayHaveEffect()
                && step.operation() instanceof Operation.Configure sent
                && asksFor(sent, pending));
  }

  /** Proxmox reorders a device's options, but its volume or MAC address stays in front. */
  private static boolean asksFor(Operation.Configure sent, PendingChange pending) {
    String value = pending.to();
    return value == null
        ? sent.delete().contains(pending.key())
        : (sent.set().get(pending.key()) instanceof Setting.Value(String text)
            && text.split(",", 2)[0].equals(value.split(",", 2)[0]));
  }

  /** Returns the runs that have tried to go back. */
  private Stream<Run> attempts() {
    List<Run> forward = forward();
    return Stream.concat(
        runs.stream().filter(run -> !forward.contains(run)), undoing.stream().map(Owed::run));
  }

  /** True if an unfinished undo has destroyed the guest. */
  public boolean isDestroyedByUndo(int vmid) {
    GuestRunChanges done =
        RunChanges.of(undoing.stream().map(Owed::run).toList()).guests().get(vmid);
    return done != null && done.destroyed();
  }

  /** Returns the snapshots that were only taken for this request, out of those that are left. */
  public List<Duty.CleanUp> cleanUps(List<Owed> all) {
    Set<String> names =
        runs.stream()
            .flatMap(run -> run.planned().stream())
            .filter(step -> step.is(Operation.Clone.class))
            .map(step -> OwnSnapshot.forClone(step.vmid()))
            .collect(Collectors.toSet());
    return all.stream()
        .flatMap(one ->
            one.open().duties(Duty.CleanUp.class).stream()
                .filter(duty -> open.contains(one) || names.contains(duty.snapshot())))
        .toList();
  }

  /**
   * Proxmox adds a drive to the boot order when it gets its medium back, and an interrupted undo
   * leaves it there.
   */
  private GuestRunChanges withBootOrder(GuestRunChanges done) {
    FieldChange own = done.fields().get(BootDevices.KEY);
    boolean onlyDrives =
        (own == null || Objects.equals(own.from(), own.to()))
            && done.fields().keySet().stream()
                .anyMatch(key -> DiskSetting.isDisk(GuestType.QEMU, key));
    Run attempt = onlyDrives && !undoing.isEmpty() ? undoing.getFirst().run() : null;
    if (attempt == null) {
      return done;
    }
    return attempt
        .fields(done.vmid(), _ -> true)
        .filter(field -> field.path().equals(BootDevices.KEY))
        .filter(field -> !BootDevices.of(field.from()).containsAll(BootDevices.of(field.to())))
        .findFirst()
        .map(done::with)
        .orElse(done);
  }
}
