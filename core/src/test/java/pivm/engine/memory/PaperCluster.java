package pivm.engine.memory;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.kinds.guest.GuestActionPlanner;
import pivm.engine.kinds.guest.GuestPlanner;
import pivm.engine.kinds.guest.PlanningWorld;
import pivm.engine.kinds.guest.ZfsObstacles;
import pivm.engine.kinds.guest.adopt.FullEntry;
import pivm.engine.kinds.guest.compare.GuestValues;
import pivm.engine.kinds.guest.restore.FormerTies;
import pivm.engine.kinds.guest.restore.RestoreOptions;
import pivm.engine.kinds.guest.restore.RestorePlanner;
import pivm.engine.kinds.guest.restore.UndoPlanner;
import pivm.engine.kinds.guest.restore.UnfinishedRestore;
import pivm.engine.model.inventory.GuestDisk;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.manifest.edit.EntryEdit;
import pivm.engine.model.manifest.schema.KnownKeys;
import pivm.engine.model.operation.CallFields;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.operation.PatchOperation;
import pivm.engine.model.plan.Change;
import pivm.engine.model.plan.ChangeEffect;
import pivm.engine.model.plan.FieldSelection;
import pivm.engine.model.plan.Plan;
import pivm.engine.model.plan.PlanOptions;
import pivm.engine.model.plan.Planner;
import pivm.engine.model.plan.RestartSteps;
import pivm.engine.model.plan.RunState;
import pivm.engine.model.plan.Step;
import pivm.engine.model.plan.StepStatus;
import pivm.engine.model.plan.UndoRemainder;
import pivm.engine.rails.prediction.PredictedState;
import pivm.engine.request.Request;
import pivm.proxmox.GuestType;
import pivm.proxmox.config.GuestConfig;

/**
 * Runs plans on paper: steps change a predicted inventory, and leave journals and duties as real
 * runs do.
 */
final class PaperCluster {
  /** What happens at one of a run's steps. */
  enum Fault {
    NONE,
    FAILS,
    KILLED_BEFORE,
    KILLED_AFTER
  }

  private static final RestorePlanner.BackupConfigReader BACKUPS =
      (_, type, _) ->
          GuestConfig.of(
              type,
              new TreeMap<>(Map.of("hostname", "c101", "rootfs", "ceph:vm-101-disk-0,size=8G")));

  private final List<Run> runs = new ArrayList<>();
  private final List<Owed> open = new ArrayList<>();
  private final List<ManifestVersion> versions = new ArrayList<>();
  private final List<String> rewritten = new ArrayList<>();
  private Inventory seen;
  private String text = "";
  private Instant now = Instant.EPOCH;

  PaperCluster(Inventory seen, String manifest) {
    this.seen = seen;
    write(manifest, ManifestVersion.Cause.FOUND);
  }

  void write(String manifest, ManifestVersion.Cause cause) {
    text = manifest;
    versions.add(new ManifestVersion("", ManifestVersion.Event.of(cause), folder(text)));
  }

  private static Map<String, String> folder(String manifest) {
    return Map.of(GuestTextJudge.FILE, manifest);
  }

  /** Returns each guest's node, power and settings, and the manifest. */
  String state() {
    return seen.guests().values().stream()
            .map(one ->
                one.vmid() + " " + one.node() + " " + one.power() + " " + settings(one) + "\n")
            .collect(Collectors.joining())
        + text;
  }

  /** A disk that moves gets another name, and leaves its old volume behind. */
  private static String settings(ObservedGuest guest) {
    var values = new TreeMap<>(Objects.requireNonNull(guest.config()).nextValues());
    values.keySet().removeIf(GuestDisk::isUnused);
    return values.toString().replaceAll("-disk-\\w+", "");
  }

  /** Returns the guests whose data was replaced or updated, once for each time. */
  List<String> rewritten() {
    return rewritten.stream().sorted().toList();
  }

  List<Integer> running() {
    return seen.guests().keySet().stream().filter(vmid -> guest(vmid).running()).toList();
  }

  /** Returns null unless a restore is unfinished. */
  @Nullable RestoreProgress restore() {
    return open.stream()
        .flatMap(owed ->
            owed.open().duties(Duty.Restore.class).stream()
                .map(duty -> new RestoreProgress(owed, duty.restore(), runs.reversed())))
        .findFirst()
        .orElse(null);
  }

  private @Nullable UnfinishedRestore restoreLeft() {
    RestoreProgress restore = restore();
    return restore == null ? null : restore.left();
  }

  private void endRestore(Predicate<RestoreProgress> ends) {
    RestoreProgress restore = restore();
    if (restore != null && ends.test(restore)) {
      change(
          one -> one.isSame(restore.owed().open()) ? one.without(restore.ending()::contains) : one);
    }
  }

  private boolean owesStart(int vmid) {
    return open.stream().anyMatch(one -> one.starts().contains(vmid));
  }

  boolean owesNothing() {
    return open.stream().allMatch(one -> one.rest() == null && one.starts().isEmpty());
  }

  Plan plan(Request request) {
    return withRestarts(
        switch (request) {
          case Request.Reconcile apply ->
              new Planner(List.of(new GuestPlanner()))
                  .plan(
                      PlanningWorld.read(text),
                      seen,
                      PlanOptions.defaults().with(apply.requested()));
          case Request.Act act ->
              Planner.together(
                  act.vmids().stream()
                      .map(vmid ->
                          act.action() instanceof GuestActionPlanner.Rollback back
                              ? back.plan(guest(vmid), seen, ZfsObstacles.NONE, owesStart(vmid))
                              : act.action().plan(guest(vmid), seen))
                      .toList());
          case Request.Restore(int vmid, var options) -> restoring(vmid, options);
          case Request.Resume(int vmid) -> {
            UnfinishedRestore left = Objects.requireNonNull(restoreLeft());
            yield left.made()
                ? left.finish(guest(vmid), PlanningWorld.read(text).guest(vmid), seen)
                : restoring(vmid, Objects.requireNonNull(left.options()));
          }
          case Request.UpdateContainers(var vmids, _) ->
              Planner.assemble(
                  List.of(),
                  vmids.stream().map(this::upgrade).toList(),
                  List.of(),
                  List.of(),
                  new TreeMap<>(),
                  List.of());
          default -> throw new IllegalArgumentException(request.toString());
        });
  }

  private Plan restoring(int vmid, RestoreOptions options) {
    FormerTies none = FormerTies.NONE;
    var ties =
        new FormerTies(
            none.reader(), restoreLeft(), owesStart(vmid), none.rawLines(), null, none.servers());
    return new RestorePlanner(vmid, options, ties, Set.of(), 999)
        .plan(PlanningWorld.read(text), seen, PlanOptions.defaults(), BACKUPS);
  }

  /** The real plan of an update asks its guests. */
  private Step upgrade(int vmid) {
    var work =
        new PatchOperation.Upgrade(
            vmid, "apt", false, new PatchOperation.Terms(null, false, true, 0, 1));
    return new Step(
        vmid + "/upgrade",
        new TreeSet<>(),
        work,
        guest(vmid).node(),
        ChangeEffect.LIVE,
        0,
        new TreeSet<>());
  }

  private static Plan withRestarts(Plan plan) {
    return Planner.revised(
        plan,
        plan.changes(),
        plan.steps().stream()
            .flatMap(step ->
                step.operation() instanceof Operation.Reboot reboot
                        && reboot.type() == GuestType.LXC
                    ? RestartSteps.of(step, reboot).stream()
                    : Stream.of(step))
            .toList());
  }

  private ObservedGuest guest(int vmid) {
    return Objects.requireNonNull(seen.guest(vmid));
  }

  void request(Request request, Fault fault, int at) {
    Plan plan = plan(request);
    versions.add(
        new ManifestVersion(
            "request",
            ManifestVersion.Event.of(
                request instanceof Request.Act
                    ? ManifestVersion.Cause.ACTION
                    : ManifestVersion.Cause.APPLY,
                fields(plan)),
            folder(text)));
    run(request, plan, null, fault, at);
  }

  private static FieldSet fields(Plan plan) {
    return new FieldSet(
        plan.changes().stream()
            .flatMap(change ->
                GuestValues.open(FieldSelection.ALL, change).fields().keySet().stream()
                    .map(key -> FieldSet.Field.ofGuest(change.about().address().vmid(), key)))
            .toList());
  }

  void resume() {
    Owed owed = open.getLast();
    UnfinishedRestore left = restoreLeft();
    Request rest =
        left != null
            ? new Request.Resume(left.vmid())
            : owed.isResumable(runs.getLast().id()) ? owed.rest() : null;
    if (rest != null) {
      run(rest, plan(rest), owed.run().first(), Fault.NONE, -1);
    }
    var start =
        new Request.Act(
            open.stream()
                .flatMap(one -> one.starts().stream())
                .collect(Collectors.toCollection(TreeSet::new)),
            new GuestActionPlanner.Start());
    run(start, plan(start), owed.run().first(), Fault.NONE, -1);
    change(one -> one.without(Duty.Changes.class::isInstance));
    endRestore(_ -> true);
  }

  /** Returns what it says can't be undone. */
  List<UndoRemainder> undo() {
    String first = runs.getLast().first();
    List<Run> own = runs.stream().filter(run -> run.first().equals(first)).toList();
    var record = RequestRecord.of(Objects.requireNonNull(own.getFirst().requested()), own, open);
    Request.Undo undo = record.undo(new TreeSet<>());
    RunChanges changes =
        record.changes(
            Set.of(), vmid -> !guest(vmid).running(), _ -> runs.reversed(), _ -> LastStart.UNKNOWN);
    UndoPlanner.Result back =
        UndoPlanner.plan(
            changes.guests().values(),
            false,
            seen,
            PlanningWorld.read(text),
            PlanOptions.defaults(),
            KnownKeys.builtIn(),
            BACKUPS);
    run(undo, withRestarts(back.plan()), null, Fault.NONE, -1);
    var judge =
        new GuestTextJudge(vmid ->
            seen.guest(vmid) == null
                ? null
                : GuestValues.declared(
                    PlanningWorld.read(FullEntry.of(guest(vmid), seen).text())
                        .guests()
                        .getFirst()));
    text =
        Objects.requireNonNull(
            EarlierTexts.of(
                    versions,
                    "request",
                    folder(EntryEdit.apply(text, back.edits())),
                    fields(back.plan()),
                    _ -> true,
                    judge)
                .texts()
                .get(GuestTextJudge.FILE));
    record
        .open()
        .forEach(owed ->
            change(one -> one.isSame(owed.open()) ? one.without(owed.undoneBy(undo)) : one));
    endRestore(RestoreProgress::isHarmless);
    return Stream.concat(
            back.remains().stream(), UndoRemainders.of(record, undo, changes, seen).stream())
        .toList();
  }

  private void change(UnaryOperator<OpenRequest> change) {
    open.replaceAll(one -> new Owed(change.apply(one.open()), one.run()));
  }

  private void run(Request request, Plan plan, @Nullable String first, Fault fault, int at) {
    assertThat(plan.obstacles()).isEmpty();
    if (plan.steps().isEmpty()) {
      return;
    }
    now = now.plusSeconds(1);
    String id = "run-" + runs.size();
    var begun =
        new NewRun(request, plan, plan.steps(), seen, PlanningWorld.read(text), List.copyOf(open));
    Inventory before = seen;
    OpenRequest duties =
        begun
            .open(OpenRequest.Folder.ANY, now)
            .with(RestoreProgress.duties(request, plan, seen, _ -> restoreLeft(), now));
    List<JournalRecord> journal =
        new ArrayList<>(
            List.of(
                new JournalRecord.RunStarted(
                    now,
                    id,
                    plan.id(),
                    "human:mara",
                    null,
                    "",
                    null,
                    List.of(),
                    List.of(),
                    null,
                    plan.changes().stream().map(Change::summary).toList(),
                    plan.steps().stream().map(Step::stepId).toList()),
                begun.requested(first, now)));
    for (int i = 0; i < plan.steps().size(); i++) {
      Step step = plan.steps().get(i);
      if (fault == Fault.NONE
          || i <= at
          || (fault == Fault.FAILS && step.vmid() != plan.steps().get(at).vmid())) {
        send(step, i == at ? fault : Fault.NONE, journal);
      }
    }
    for (OwedStart owed : OwedStart.dueNow(new Run(id, journal, 0))) {
      send(
          owed.step().equals(RestartSteps.startAgainId(owed.vmid()))
              ? RestartSteps.startAgain(PlanningWorld.step(plan, owed.stop().step()))
              : PlanningWorld.step(plan, owed.step()),
          Fault.NONE,
          journal);
    }
    journal.add(
        new JournalRecord.RunEnded(
            now,
            fault == Fault.NONE
                ? RunState.DONE
                : fault == Fault.FAILS ? RunState.FAILED : RunState.SETTLED,
            ""));
    runs.add(new Run(id, journal, 0));
    change(one -> begun.leftOf(one).replacedBy(duties));
    open.add(
        new Owed(
            duties.without(duty -> fault == Fault.NONE && duty instanceof Duty.Changes),
            runs.getLast()));
    endRestore(one ->
        duties.has(Duty.Restore.class)
            && (fault == Fault.NONE || !one.isLeftToResume(before, PlanningWorld.read(text))));
    change(one ->
        one.without(duty ->
            duty instanceof Duty.Start(int vmid, _)
                && (seen.guest(vmid) == null || guest(vmid).running())));
  }

  /** A restart or move that fails does its worst: it takes effect, and leaves the guest off. */
  private void send(Step step, Fault fault, List<JournalRecord> journal) {
    Operation sent = step.operation();
    if (sent instanceof Operation.Call call && !call.makesGuest()) {
      journal.add(
          new JournalRecord.Changing(
              now, step.id(), CallFields.of(call, guest(call.vmid()), Map.of())));
    }
    journal.add(new JournalRecord.Intent(now, step.id(), 1, sent, step.node(), null, ""));
    if (fault == Fault.NONE || fault == Fault.KILLED_AFTER) {
      seen = PredictedState.after(seen, List.of(step), now);
      if (step.restores()) {
        // A prediction doesn't know what a backup holds.
        var all = new TreeMap<>(seen.guests());
        all.put(step.vmid(), guest(step.vmid()).withConfig(BACKUPS.in("", GuestType.LXC, "")));
        seen = seen.withGuests(all);
      }
      if (step.restores() || sent instanceof Operation.Rollback || sent instanceof PatchOperation) {
        rewritten.add(Integer.toString(step.vmid()));
      }
    } else if (fault == Fault.FAILS
        && sent instanceof Operation.Call call
        && (call instanceof Operation.Reboot || call instanceof Operation.Migrate)) {
      seen =
          PredictedState.after(
              seen, List.of(step, step.with(new Operation.Stop(call.type(), call.vmid()))), now);
    }
    journal.add(
        new JournalRecord.Outcome(
            now,
            step.id(),
            fault == Fault.FAILS
                ? StepStatus.FAILED
                : fault == Fault.KILLED_BEFORE ? StepStatus.CANCELLED : StepStatus.DONE,
            "",
            List.of()));
  }
}
