package pivm.engine.manager;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.engine.kinds.guest.GuestChoice;
import pivm.engine.kinds.guest.restore.RestoreAdvice;
import pivm.engine.manager.order.PlanRecord;
import pivm.engine.manager.order.PlanRecords;
import pivm.engine.memory.JournalRecord;
import pivm.engine.memory.Run;
import pivm.engine.memory.RunChanges;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.Storage;
import pivm.engine.model.manifest.DiskSetting;
import pivm.engine.model.operation.BootDevices;
import pivm.engine.model.operation.HealthOperation;
import pivm.engine.model.operation.HostOperation;
import pivm.engine.model.operation.MaintenanceOperation;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.operation.PatchOperation;
import pivm.engine.model.operation.Work;
import pivm.engine.model.plan.FieldChange;
import pivm.engine.model.plan.GuestRunChanges;
import pivm.engine.model.plan.RestartSteps;
import pivm.engine.model.plan.StepId;
import pivm.engine.model.plan.UndoRemainder;
import pivm.engine.rails.OwnSnapshot;
import pivm.engine.rails.backup.BackupName;
import pivm.engine.rails.backup.BackupPurpose;
import pivm.engine.rails.backup.KnownBackups;
import pivm.engine.rails.backup.SafetyCopies;
import pivm.engine.rails.backup.SafetyCopy;
import pivm.engine.rails.backup.WayBack;
import pivm.engine.rails.restore.UsableBackups;
import pivm.engine.request.Request;
import pivm.engine.run.history.History;
import pivm.engine.store.Store;
import pivm.proxmox.GuestType;

/** Finds the run to undo, and determines which of its changes can't be undone. */
public final class UndoTarget {
  private final History history;
  private final PlanRecords plans;
  private final OpenUndo open;

  public UndoTarget(Store store) {
    this.history = new History(store);
    this.plans = new PlanRecords(store);
    this.open = new OpenUndo(store);
  }

  /**
   * Parses a run id followed by a list of guests; both are optional.
   *
   * @param guests resolves words to guests
   */
  Request.Undo of(List<String> words, Function<List<String>, SortedSet<Integer>> guests) {
    Run named = words.isEmpty() ? null : named(words.getFirst());
    List<String> rest = named == null ? words : words.subList(1, words.size());
    SortedSet<Integer> vmids = rest.isEmpty() ? new TreeSet<>() : guests.apply(rest);
    return named == null ? last(vmids) : new Request.Undo(named.id(), vmids);
  }

  /** A number can refer to either a run or a guest. */
  private @Nullable Run named(String word) {
    Run run = history.run(word).orElse(null);
    boolean guest =
        GuestChoice.isPlain(List.of(word))
            && history.runsAffecting(Integer.parseInt(word)).iterator().hasNext();
    if (run != null && guest) {
      throw new PivmException(
          ExitCode.WRONG_USAGE,
          List.of(
              word + " could mean run " + run.id() + " or guest " + word + ". Nothing was changed.",
              "Enter more characters of the run id. If you mean the guest, put a run id before it."),
          null);
    }
    return run;
  }

  /** Returns the id of the latest run if an undo passes over it, because it changed nothing. */
  public Optional<String> passedOver() {
    return history.names(1).stream()
        .findFirst()
        .filter(name -> RunChanges.of(history.named(name)).isEmpty());
  }

  private Request.Undo last(SortedSet<Integer> vmids) {
    for (Run run : history.latestFirst()) {
      RunChanges changes = RunChanges.of(run);
      boolean matches =
          vmids.isEmpty() ? !changes.isEmpty() : !Collections.disjoint(vmids, changes.vmids());
      if (matches) {
        Request.Undo begun = begun(run);
        return begun == null
            ? new Request.Undo(run.id(), vmids)
            : new Request.Undo(begun.run(), vmids.isEmpty() ? begun.guests() : vmids);
      }
    }
    throw new PivmException(
        ExitCode.FAILED,
        List.of(
            vmids.isEmpty()
                ? "No recorded run has changed anything."
                : "No recorded run has changed "
                    + String.join(", ", vmids.stream().map(String::valueOf).toList())
                    + ".",
            "To list all runs: pivm history"),
        null);
  }

  /**
   * Returns the request of an incomplete undo, so that it can be continued; null if the run isn't
   * an incomplete undo.
   */
  private Request.@Nullable Undo begun(Run run) {
    return isComplete(run) ? null : undone(run);
  }

  /** Returns the request of an undo; null if the run wasn't an undo, or its plan has expired. */
  public Request.@Nullable Undo undone(Run run) {
    return request(run) instanceof Request.Undo undo ? undo : null;
  }

  /** Returns null if the run's plan has expired. */
  private @Nullable Request request(Run run) {
    JournalRecord.RunStarted start = run.started();
    PlanRecord plan = start == null ? null : plans.find(start.plan());
    return plan == null ? null : plan.asked().request();
  }

  /** In the journal, the re-creation of a lost guest looks like any other creation. */
  private RunChanges changesOf(Run run) {
    RunChanges all = RunChanges.of(together(run));
    Request asked = request(run);
    if (!(asked instanceof Request.Recreate
        || asked instanceof Request.Resume
        || asked instanceof Request.Rebuild)) {
      return all;
    }
    var guests = new TreeMap<>(all.guests());
    guests.replaceAll((_, guest) -> guest.asBroughtBack());
    return new RunChanges(guests, all.objects(), all.works());
  }

  /** True if the last run on a guest was an earlier attempt at this undo, and has destroyed it. */
  boolean hasDestroyed(Request.Undo request, int vmid) {
    Run last = attempt(request, vmid);
    GuestRunChanges done = last == null ? null : RunChanges.of(last).guests().get(vmid);
    return done != null && done.destroyed();
  }

  /** Returns the last run on a guest; null unless that was an attempt at this undo. */
  private @Nullable Run attempt(Request.Undo request, int vmid) {
    Iterator<Run> runs = history.runsAffecting(vmid).iterator();
    Run last = runs.hasNext() ? runs.next() : null;
    Request.Undo attempt = last == null ? null : undone(last);
    return attempt != null && attempt.run().equals(request.run()) ? last : null;
  }

  /**
   * Proxmox adds a drive to the boot order when it gets its medium back, and an interrupted undo
   * leaves it there.
   */
  private GuestRunChanges withBootOrder(Request.Undo request, GuestRunChanges done) {
    FieldChange own = done.fields().get(BootDevices.KEY);
    boolean onlyDrives =
        (own == null || Objects.equals(own.from(), own.to()))
            && done.fields().keySet().stream()
                .anyMatch(key -> DiskSetting.isDisk(GuestType.QEMU, key));
    Run attempt = onlyDrives ? attempt(request, done.vmid()) : null;
    if (attempt == null) {
      return done;
    }
    List<String> steps =
        attempt.steps().stream()
            .filter(step -> step.vmid() == done.vmid())
            .map(Run.StepRecord::step)
            .toList();
    return attempt.records().stream()
        .flatMap(one ->
            one instanceof JournalRecord.Changing changing && steps.contains(changing.step())
                ? changing.fields().stream()
                : Stream.empty())
        .filter(field -> field.path().equals(BootDevices.KEY))
        .filter(field -> !BootDevices.of(field.from()).containsAll(BootDevices.of(field.to())))
        .findFirst()
        .map(done::with)
        .orElse(done);
  }

  private boolean isComplete(Run run) {
    JournalRecord.RunStarted start = run.started();
    JournalRecord.RunEnded end = run.ended();
    return end != null && end.result().equals("done") && (start == null || !open.is(start.plan()));
  }

  /**
   * Returns the runs that were fully undone since a given time, each with the run that undid it.
   */
  public SortedMap<String, String> undoneSince(Instant since) {
    var undone = new TreeMap<String, String>();
    for (Run run : history.begunSince(since)) {
      // An undo no longer counts if it has itself been undone.
      Request.Undo undo = isComplete(run) && !undone.containsKey(run.id()) ? undone(run) : null;
      if (undo != null && undo.guests().isEmpty()) {
        undone.putIfAbsent(undo.run(), run.id());
      }
    }
    return undone;
  }

  /**
   * Returns a run together with the earlier runs that it completed, such as the parts of an
   * interrupted undo.
   */
  private List<Run> together(Run last) {
    Request.Undo undo = undone(last);
    List<Run> runs = new ArrayList<>(List.of(last));
    if (undo == null) {
      return runs;
    }
    for (Run earlier : before(last)) {
      if (RunChanges.of(earlier).isEmpty()) {
        continue;
      }
      Request.Undo same = begun(earlier);
      if (same == null || !same.run().equals(undo.run())) {
        break;
      }
      runs.addFirst(earlier);
    }
    return runs;
  }

  /**
   * Names the run before, if it applied a part of the same changes and left the rest to this one.
   */
  List<String> earlierPart(Request.Undo request) {
    Run run = history.run(request.run()).orElseThrow();
    if (undone(run) != null || !request.guests().isEmpty()) {
      return List.of();
    }
    Set<String> done = done(run);
    for (Run earlier : before(run)) {
      if (!RunChanges.of(earlier).isEmpty()) {
        return left(earlier).anyMatch(done::contains)
                && earlier.steps().stream().anyMatch(step -> step.ended("done"))
            ? List.of(
                "This run finished the work of an earlier one. Afterwards, pivm undo "
                    + earlier.id()
                    + " reverts that too")
            : List.of();
      }
    }
    return List.of();
  }

  /** Returns the steps that a run has skipped, or that it was cut off before finishing. */
  private static Stream<String> left(Run run) {
    JournalRecord.RunStarted start = run.started();
    if (start == null || start.steps().isEmpty() || !run.wasCutOff()) {
      return run.steps().stream().filter(step -> step.ended("skipped")).map(Run.StepRecord::step);
    }
    Set<String> done = done(run);
    return start.steps().stream().map(StepId::text).filter(step -> !done.contains(step));
  }

  private static Set<String> done(Run run) {
    return run.steps().stream()
        .filter(step -> step.ended("done"))
        .map(Run.StepRecord::step)
        .collect(Collectors.toSet());
  }

  /** Returns the earlier runs, newest first. The ids of one second's runs are in no order. */
  private Iterable<Run> before(Run run) {
    return () ->
        history.names().stream()
            .dropWhile(name -> !name.equals(run.id()))
            .skip(1)
            .map(history::named)
            .iterator();
  }

  /** Returns the changes of a run, limited to the guests that the request names. */
  RunChanges changes(Request.Undo request) {
    RunChanges all =
        history
            .run(request.run())
            .map(this::changesOf)
            .orElseThrow(() ->
                new PivmException(
                    ExitCode.FAILED,
                    List.of(
                        "Run " + request.run() + " no longer exists. Nothing was changed.",
                        "To list all runs: pivm history"),
                    null));
    var some = new TreeMap<>(all.guests());
    some.replaceAll((_, done) -> withBootOrder(request, done));
    if (request.guests().isEmpty()) {
      return new RunChanges(some, all.objects(), all.works());
    }
    some.keySet().retainAll(request.guests());
    List<Work> checks =
        all.wentOneByOne()
            ? all.works().stream().filter(HealthOperation.class::isInstance).toList()
            : List.of();
    return new RunChanges(
        some,
        List.of(),
        Stream.<Work>concat(
                checks.stream(),
                all.firewalls().stream().filter(one -> request.guests().contains(one.vmid())))
            .toList());
  }

  /** Changes to nodes, images and the content of containers are not undone here. */
  static List<UndoRemainder> remains(RunChanges changes, String run, Inventory inventory) {
    List<UndoRemainder> remains = new ArrayList<>();
    for (Work work : changes.works()) {
      GuestRunChanges guest = changes.guests().get(work.vmid());
      // If the run created the guest, the undo destroys the whole guest.
      UndoRemainder one =
          (guest != null && guest.made())
                  || isReversed(work, inventory)
                  || changes.networks().stream()
                      .anyMatch(network -> network.asSubject().equals(work.asSubject()))
              ? null
              : work.description().remainder();
      if (one != null && work instanceof PatchOperation.Upgrading) {
        one = withWayBack(one, work.vmid(), run, inventory);
      }
      if (one != null && !remains.contains(one)) {
        remains.add(one);
      }
    }
    return remains;
  }

  /** A node may have left or returned since, if only later in the same run. */
  private static boolean isReversed(Work work, Inventory inventory) {
    return switch (work) {
      case MaintenanceOperation.Empty empty -> !inventory.cluster().isOutOfService(empty.node());
      case MaintenanceOperation.BringBack back -> inventory.cluster().isOutOfService(back.node());
      default -> false;
    };
  }

  /** Returns what stays of the actions that {@link RunChanges} doesn't count as changes. */
  List<UndoRemainder> actions(Request.Undo request, RunChanges changes, Inventory inventory) {
    List<UndoRemainder> remains = new ArrayList<>();
    Run run = history.run(request.run()).orElse(null);
    if (run == null) {
      return remains;
    }
    for (Run.StepRecord step : run.steps()) {
      if (request.guests().isEmpty()
          && !step.intents().isEmpty()
          && step.intents().getLast().operation() instanceof HostOperation.Reboot reboot
          && hasMark(run, step)) {
        remains.add(new UndoRemainder(reboot.subject(), "it was rebooted", ""));
      }
      ObservedGuest guest = inventory.guest(step.vmid());
      if (guest == null
          || step.intents().isEmpty()
          || !step.ended("done")
          || !(request.guests().isEmpty() || request.guests().contains(guest.vmid()))) {
        continue;
      }
      Operation sent = step.intents().getLast().operation();
      GuestRunChanges changed = changes.guests().get(guest.vmid());
      boolean restarts = sent instanceof Operation.Reboot || RestartSteps.begins(step.step(), sent);
      // A restart that only put a change into effect isn't worth a line.
      UndoRemainder one =
          restarts && (changed == null || !changed.canBeUndone())
              ? new UndoRemainder(guest.subject(), "it was restarted", "")
              : saved(sent, guest);
      if (one != null) {
        remains.add(one);
      }
    }
    return remains;
  }

  /** An update only reboots a node that needs it, and sets a mark right before. */
  private static boolean hasMark(Run run, Run.StepRecord step) {
    return run.records().stream()
        .anyMatch(one -> one instanceof JournalRecord.Mark mark && mark.step().equals(step.step()));
  }

  /** Returns null unless the operation is about a snapshot or backup that a user asked for. */
  private static @Nullable UndoRemainder saved(Operation sent, ObservedGuest guest) {
    return switch (sent) {
      case Operation.TakeSnapshot take when !OwnSnapshot.isName(take.name()) ->
          new UndoRemainder(
              guest.subject(),
              "it got the snapshot " + take.name(),
              "to delete it: pivm snapshot " + guest.vmid() + " " + take.name() + " --delete");
      case Operation.DeleteSnapshot delete when !OwnSnapshot.isName(delete.name()) ->
          new UndoRemainder(guest.subject(), "its snapshot " + delete.name() + " was deleted", "");
      case Operation.Backup backup when BackupPurpose.of(backup) == BackupPurpose.REQUESTED ->
          new UndoRemainder(guest.subject(), "it was backed up to " + backup.storage(), "");
      default -> null;
    };
  }

  private static String backupAdvice(int vmid, Inventory inventory) {
    ObservedGuest guest = inventory.guest(vmid);
    SafetyCopy own = SafetyCopies.of(vmid, inventory).backups().beforeUpdate();
    if (guest != null && own != null) {
      return RestoreAdvice.of(own, guest);
    }
    Storage.Volume newest =
        guest == null
            ? null
            : UsableBackups.newest(
                KnownBackups.of(vmid, inventory)
                    .filter(volume -> BackupName.mayHold(guest.type(), volume.id())));
    return guest == null || newest == null
        ? ", and no backup"
        : "; to restore its newest backup: " + RestoreAdvice.command(guest.vmid(), newest.id());
  }

  /** Names the snapshot from before the update, which later changes may have made an older one. */
  private static UndoRemainder withWayBack(
      UndoRemainder update, int vmid, String run, Inventory inventory) {
    List<WayBack> ways = WayBack.of(vmid, inventory);
    if (ways == null) {
      return update;
    }
    String how = "no snapshot of this run was found" + backupAdvice(vmid, inventory);
    for (WayBack way : ways) {
      String name = way.snapshot().name();
      var label = OwnSnapshot.Label.of(way.snapshot().description());
      boolean fromRun =
          label.run().isEmpty()
              ? way.precedesUpdate() && run.endsWith("-" + label.plan())
              : label.run().equals(run);
      if (OwnSnapshot.isLastingName(name) && fromRun) {
        how =
            way.works()
                ? "pivm rollback "
                    + vmid
                    + " --to "
                    + name
                    + " restores the snapshot taken before the update"
                : "its snapshot "
                    + name
                    + " can't be restored: "
                    + String.join("; ", way.obstacles());
      }
    }
    return new UndoRemainder(update.subject(), update.what(), how);
  }
}
