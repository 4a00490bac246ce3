package pivm.engine.rails.backup;

import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.GuestAgent;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.ReplicationJob;
import pivm.engine.model.inventory.Snapshot;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.GuestHealth;
import pivm.engine.model.operation.GuestFileOperation;
import pivm.engine.model.operation.ObjectOperation;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.plan.Advice;
import pivm.engine.model.plan.ChangeAction;
import pivm.engine.model.plan.ChangeEffect;
import pivm.engine.model.plan.ManifestPermission;
import pivm.engine.model.plan.Obstacle;
import pivm.engine.model.plan.Step;
import pivm.engine.rails.AppUpdateApproval;
import pivm.engine.rails.CopyPurpose;
import pivm.engine.rails.Hold;
import pivm.engine.rails.OwnSnapshot;
import pivm.engine.rails.Question;
import pivm.engine.rails.ReviewRequest;
import pivm.engine.rails.ScheduledSnapshot;
import pivm.engine.rails.VerdictDetail;
import pivm.engine.rails.move.MovedSnapshots;
import pivm.engine.rails.move.StorageChange;
import pivm.engine.rails.prediction.PredictedState;
import pivm.engine.text.SpelledNumbers;
import pivm.proxmox.GuestType;
import pivm.proxmox.config.GuestConfig;
import pivm.proxmox.config.PropertyString;

/**
 * Decides how a guest is protected before a plan changes it, and creates the steps that protect it.
 */
public final class GuestProtection {
  /** For how long the snapshot before a command also serves the next ones. */
  private static final Duration SERIES = Duration.ofMinutes(30);

  private final int vmid;
  private final ReviewRequest request;
  private final List<Step> steps;
  private final List<Step> changes;
  private final @Nullable ObservedGuest guest;
  private final GuestSafeguards safeguards;

  private GuestProtection(int vmid, ReviewRequest request) {
    this.vmid = vmid;
    this.request = request;
    steps = request.plan().stepsOf(vmid).toList();
    changes =
        steps.stream()
            .filter(step -> SnapshotRail.changes(step.operation()))
            .filter(step -> !step.id().equals(vmid + "/" + Step.DEVICE_CHECK))
            // It finishes a guest that has just been made.
            .filter(step -> !step.id().equals(vmid + "/" + Step.ATTACH))
            .toList();
    guest = request.inventory().guest(vmid);
    safeguards = new GuestSafeguards(vmid);
  }

  /** Returns the safeguards for the changes planned for a guest. */
  public static GuestSafeguards of(int vmid, ReviewRequest request) {
    var protection = new GuestProtection(vmid, request);
    protection.decide();
    protection.checkHealthCommand();
    for (Step step : protection.steps) {
      AppUpdateApproval app = AppUpdateApproval.of(step, request);
      if (app != null) {
        protection.safeguards.useCommand(step, app, request);
      }
    }
    return protection.safeguards;
  }

  private void decide() {
    boolean fresh = steps.stream().anyMatch(step -> step.operation().makesGuest());
    if (guest == null) {
      return;
    }
    if (fresh) {
      for (Step step : steps) {
        BackupFirst.describe(step, guest, request, safeguards);
      }
      return;
    }
    if (BackupFirst.destroys(steps) && BackupFirst.isDue(vmid, request)) {
      BackupFirst.insert(guest, steps, request, safeguards);
      return;
    }
    List<Step> moves =
        steps.stream().filter(step -> step.operation() instanceof Operation.Migrate).toList();
    if (changes.isEmpty() && moves.isEmpty()) {
      return;
    }
    List<Snapshot> snapshots = guest.snapshots();
    if (snapshots == null) {
      unread(guest, moves);
    } else {
      decide(guest, snapshots);
    }
  }

  /** Checks the approval for the guest's health command, which runs before and after the change. */
  private void checkHealthCommand() {
    DesiredGuest entry = request.entry(vmid);
    GuestHealth health = entry == null ? null : entry.health();
    String command = health == null ? null : health.command();
    if (guest == null || entry == null || command == null || steps.isEmpty()) {
      return;
    }
    Question permission =
        Question.standing(
            request.subject(vmid), ManifestPermission.healthCommand(command), Hold.entry(entry));
    if (!safeguards.usePermission(
        steps.getFirst(), permission, "run '" + command + "' in", request)) {
      safeguards.confirm(
          steps.getFirst(), "'" + command + "' runs in " + vmid + Question.ONLY_BY_PERSON);
    }
  }

  private void unread(ObservedGuest of, List<Step> moves) {
    String path = "/vms/" + vmid;
    Advice advice =
        request.inventory().rights().has(path, "VM.Audit")
            ? Advice.command("try again when " + of.node() + " responds", "pivm health")
            : Advice.of("this requires VM.Audit on " + path);
    String unread = "the snapshots of " + of.subject() + " could not be read";
    changes.forEach(
        step -> safeguards.blocked(step, unread + ", so it can't be protected", advice));
    for (Step move : moves) {
      if (movedSnapshots(of, move).anyBlocks()) {
        safeguards.blocked(move, unread + ", and one of them could prevent the migration", advice);
      }
    }
  }

  private void decide(ObservedGuest of, List<Snapshot> snapshots) {
    var own = new SnapshotSteps(of, snapshots, request, safeguards);

    boolean strict =
        changes.stream().anyMatch(step -> SnapshotRail.refusesSnapshots(step.operation()));
    boolean takes = false;
    Step first = changes.isEmpty() ? null : changes.getFirst();
    for (Step step : steps) {
      if (step.operation() instanceof Operation.Migrate) {
        beforeMove(of, step, own, takes);
      }
      if (first != null && step.id().equals(first.id())) {
        if (strict) {
          withoutSnapshots(of, own, snapshots);
        } else {
          takes = protect(of, own);
        }
      }
    }
  }

  /**
   * Removes snapshots that prevent a migration.
   *
   * @param taken true if this plan creates PIVM's snapshot before the migration
   */
  private void beforeMove(ObservedGuest of, Step move, SnapshotSteps own, boolean taken) {
    if (movedSnapshots(of, move).missesReplica()) {
      // Removing snapshots wouldn't help; the rail for moves names the real obstacle.
      return;
    }
    List<Snapshot> known = of.snapshots() == null ? List.of() : of.snapshots();
    boolean drops =
        new StorageChange((Operation.Migrate) move.operation(), request.inventory())
            .dropsSnapshots(of);
    List<Snapshot> hinder = drops ? known : movedSnapshots(of, move).blocking(known);
    List<String> old = hinder.stream().filter(OwnSnapshot::is).map(Snapshot::name).toList();
    boolean all = taken && (drops || movedSnapshots(of, move).newOneBlocks());
    List<String> removed =
        own.removeBefore(
            List.of(move),
            name -> all || old.contains(name),
            hinder.stream().filter(one -> !OwnSnapshot.is(one)).toList(),
            OwnSnapshot.BEFORE_MOVE,
            effect(of, move));
    if (!removed.isEmpty()) {
      safeguards.allowed(
          move,
          vmid
              + " "
              + SpelledNumbers.list(removed)
              + (removed.size() == 1 ? " is" : " are")
              + " removed before the move, because "
              + (removed.size() == 1 ? "it uses" : "they use")
              + " a volume that only exists on "
              + of.node());
    }
  }

  /** The effect of taking or deleting a snapshot right before a step. */
  private ChangeEffect effect(ObservedGuest of, Step before) {
    return SnapshotAbility.effect(of, runsBefore(before, of), request.inventory());
  }

  private boolean runsBefore(Step before, ObservedGuest of) {
    boolean running = of.running();
    for (Step earlier : steps.subList(0, steps.indexOf(before))) {
      running =
          earlier.operation() instanceof Operation.Start
              || (running && !earlier.operation().stopsGuest());
    }
    return running;
  }

  /** Returns the guest with the disks that it has before a step; a stop attaches pending ones. */
  private ObservedGuest asBefore(Step step, ObservedGuest of) {
    GuestConfig config = of.config();
    if (config == null) {
      return of;
    }
    for (Step earlier : steps.subList(0, steps.indexOf(step))) {
      if (earlier.operation().stopsGuest()) {
        config = config.afterStop();
      } else if (earlier.operation() instanceof Operation.Migrate move) {
        config = new StorageChange(move, request.inventory()).after(config);
      }
    }
    return of.withConfig(config);
  }

  private MovedSnapshots movedSnapshots(ObservedGuest of, Step move) {
    var migrate = (Operation.Migrate) move.operation();
    // A replication job is removed before its guest moves.
    List<Step> jobs =
        move.after().isEmpty()
            ? List.of()
            : request
                .plan()
                .steps(step ->
                    step.operation() instanceof ObjectOperation write
                        && write.isOfReplicationJob()
                        && write.action() != ChangeAction.CREATE
                        && ReplicationJob.guestOf(write.id()) == vmid);
    Inventory then =
        jobs.isEmpty()
            ? request.inventory()
            : PredictedState.after(request.inventory(), jobs, request.now());
    return new MovedSnapshots(of, migrate.running(), migrate.target(), then);
  }

  /**
   * Adds a step that takes a snapshot or, if that isn't possible, makes a backup. Returns true if a
   * snapshot is taken.
   */
  private boolean protect(ObservedGuest of, SnapshotSteps own) {
    if (keepsCopy(of) || continuesSeries(of)) {
      return false;
    }
    SnapshotAbility ability =
        SnapshotAbility.forSafety(asBefore(changes.getFirst(), of), request.inventory());
    if (!ability.possible()) {
      if (goesBackWithoutBackup(of)) {
        return false;
      }
      new BackupSteps(of, changes, request, safeguards)
          .add(
              "no snapshot is possible (" + ability.reason() + ")",
              runsBefore(changes.getFirst(), of));
      return false;
    }
    ChangeEffect effect = effect(of, changes.getFirst());
    if (effect == ChangeEffect.PAUSE
        && new SmallEdit(vmid, changes, request)
            .proceedsUnprotected(safeguards, "a snapshot would pause it")) {
      return false;
    }
    SnapshotSteps.Taken taken = own.take(changes, description(), effect);
    safeguards.allowed(
        changes.getFirst(),
        vmid
            + " "
            + taken.name()
            + " before the change"
            + (taken.replaces() ? ", replacing the older one" : "")
            + " ("
            + consistency(of)
            + ")"
            + taken.remarks().stream().map(remark -> "; " + remark).collect(Collectors.joining()));
    return true;
  }

  /**
   * A VM's backup starts it, so it would fail for the very reason that an undo is about to remove.
   */
  private boolean goesBackWithoutBackup(ObservedGuest of) {
    boolean futile =
        request.overrides().undone().contains(vmid)
            && !BackupFirst.precedesDeletion(vmid, request)
            && BackupStart.concerns(of)
            && changes.stream().allMatch(step -> step.operation() instanceof Operation.Configure)
            && (request.background().broken().contains(vmid)
                || BackupStart.obstacle(of, request.inventory()) != null
                || BackupStart.missingBridge(of, request.inventory()) != null);
    if (futile) {
      String note =
          "gets no snapshot or backup: a backup would have to start it as it is, and only its settings go back";
      safeguards.allowed(
          changes.getFirst(),
          vmid + " " + note,
          new VerdictDetail.Protection(VerdictDetail.Substitute.NOT_NEEDED, "it " + note));
    }
    return futile;
  }

  /**
   * Commands that follow each other share a snapshot. Otherwise, looking at what one has broken
   * would replace the way back. A restored path always gets its own, since it overwrites data.
   */
  private boolean continuesSeries(ObservedGuest of) {
    SafetyCopy copy = SafetyCopies.among(of.snapshots()).latest();
    if (!changes.getFirst().isCommand()
        || changes.getFirst().pathSource() != null
        || copy == null
        || copy.purpose() != CopyPurpose.COMMAND
        || !copy.isLasting()
        || !copy.isBefore(request.now().plus(SERIES))
        || copy.isBefore(request.now().minus(SERIES))) {
      return false;
    }
    String note = "the way back is still the snapshot from " + copy.moment();
    safeguards.allowed(
        changes.getFirst(),
        vmid + " has had a command before, so " + note,
        new VerdictDetail.Protection(VerdictDetail.Substitute.EARLIER_COPY, note));
    return true;
  }

  /** Settings alone need no new copy of a guest that a change has broken. */
  private boolean keepsCopy(ObservedGuest of) {
    if (!request.background().broken().contains(vmid)
        || steps.stream().anyMatch(step -> step.operation() instanceof Operation.Migrate)
        || !changes.stream()
            .map(Step::operation)
            .allMatch(one ->
                one instanceof Operation.Configure
                    || one instanceof GuestFileOperation.SetRawLines)) {
      return false;
    }
    SafetyCopy copy =
        SafetyCopies.of(of, request.inventory())
            .beforeFailure(request.now().minus(request.policy().fallbackBackupMaxAge()));
    if (copy != null) {
      String note = "the way back is still the " + copy.form().noun() + " " + copy.id();
      safeguards.allowed(
          changes.getFirst(),
          vmid + " isn't known to work since a run, so " + note,
          new VerdictDetail.Protection(VerdictDetail.Substitute.EARLIER_COPY, note));
    }
    return copy != null;
  }

  /** Protects a guest during changes that Proxmox refuses to make while the guest has snapshots. */
  private void withoutSnapshots(ObservedGuest of, SnapshotSteps own, List<Snapshot> snapshots) {
    List<Snapshot> scheduled =
        snapshots.stream().filter(one -> ScheduledSnapshot.is(vmid, one)).toList();
    List<String> others =
        snapshots.stream()
            .filter(one -> !OwnSnapshot.isOrScheduled(vmid, one))
            .map(Snapshot::name)
            .toList();
    List<Step> strict =
        changes.stream().filter(step -> SnapshotRail.refusesSnapshots(step.operation())).toList();
    if (!others.isEmpty()) {
      strict.forEach(step ->
          safeguards.blocked(
              step,
              "Proxmox refuses this change while "
                  + of.subject()
                  + " has the snapshot "
                  + SpelledNumbers.list(others)
                  + ", which PIVM did not create",
              Advice.of("remove the snapshot first")));
      return;
    }
    String job = SnapshotReplication.keeping(of, request.inventory());
    if (job != null) {
      Obstacle obstacle = SnapshotReplication.obstacle(job, of, request.inventory());
      strict.forEach(step ->
          safeguards.blocked(step, of.subject() + ": " + obstacle.message(), obstacle.advice()));
      return;
    }
    new BackupSteps(of, changes, request, safeguards)
        .add(
            "Proxmox doesn't allow this change on a guest with snapshots",
            runsBefore(changes.getFirst(), of));
    own.removeBefore(strict, _ -> true, scheduled, "", effect(of, strict.getFirst()));
  }

  private static String consistency(ObservedGuest of) {
    if (!of.running()) {
      return "it is not running";
    }
    if (of.type() == GuestType.LXC) {
      return "file-system consistent: it is briefly frozen";
    }
    PropertyString agent = of.config() == null ? null : GuestAgent.options(of.config());
    return agent != null && !"0".equals(agent.get("freeze-fs"))
        ? "file-system consistent if the guest agent responds, otherwise crash consistent"
        : "crash consistent: there is no guest agent to freeze its file systems";
  }

  private String description() {
    return new OwnSnapshot.Label(
            CopyPurpose.of(changes), request.plan().id(), request.actor().label(), "")
        .description();
  }
}
