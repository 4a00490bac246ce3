package pivm.engine.rails.backup;

import java.time.Duration;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import pivm.engine.model.inventory.GuestDisk;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.operation.ContainerImageOperation;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.operation.WorkDescription.Trait;
import pivm.engine.model.plan.ManifestPermission;
import pivm.engine.model.plan.PlanBasis;
import pivm.engine.model.plan.Step;
import pivm.engine.rails.Actor;
import pivm.engine.rails.CopyPurpose;
import pivm.engine.rails.Hold;
import pivm.engine.rails.Question;
import pivm.engine.rails.ReviewRequest;
import pivm.engine.rails.VerdictDetail.Protection;
import pivm.engine.rails.VerdictDetail.Substitute;
import pivm.engine.rails.restore.SafetyBackup;
import pivm.engine.text.SpelledNumbers;
import pivm.engine.text.SpelledTime;

/** Adds a backup step if a snapshot can't protect a guest during a change, or blocks the change. */
final class BackupSteps {
  private static final String UNPROTECTED = "change without a snapshot or backup";

  private final ObservedGuest guest;
  private final int vmid;
  private final List<Step> changes;
  private final ReviewRequest request;
  private final GuestSafeguards safeguards;

  BackupSteps(
      ObservedGuest guest, List<Step> changes, ReviewRequest request, GuestSafeguards safeguards) {
    this.guest = guest;
    this.vmid = guest.vmid();
    this.changes = changes;
    this.request = request;
    this.safeguards = safeguards;
  }

  /**
   * @param why the reason why a snapshot doesn't protect the guest
   * @param runs true if the guest runs when the changes begin
   */
  void add(String why, boolean runs) {
    ObservedGuest smaller = PassedDisks.afterLeavingOut(guest, changes.getFirst());
    if (smaller != null && changes.size() > 1) {
      new BackupSteps(smaller, changes.subList(1, changes.size()), request, safeguards)
          .add(why, runs);
      return;
    }
    var touched = new TreeSet<String>();
    changes.forEach(step -> touched.addAll(atRisk(step)));
    Step first = changes.getFirst();
    var edit = new SmallEdit(vmid, changes, request);
    if (edit.proceedsUnprotected(safeguards, why)) {
      return;
    }
    var older = new OlderBackups(guest, changes, request, safeguards);
    switch (FallbackBackup.choose(
        guest, touched, meaning(), CopyPurpose.of(changes), first.node(), request)) {
      case FallbackBackup.Recent recent -> reuse(recent, why, older);
      case FallbackBackup _ when request.policy().withoutBackup() -> {
        String note = why + "; it is changed without a backup, because of " + WithoutBackup.OPTION;
        safeguards.ask(first, UNPROTECTED);
        safeguards.confirm(first, vmid + ": " + note, new Protection(Substitute.SKIPPED, note));
      }
      case FallbackBackup.Create create -> {
        String how = insert(create, runs, older) + edit.hint();
        // The guest's line in the plan already shows its name.
        safeguards.allowed(
            first,
            why + "; " + vmid + how,
            new Protection(Substitute.NEW_BACKUP, why + "; it" + how));
      }
      case FallbackBackup.None none -> unprotected(why, none);
    }
  }

  private void reuse(FallbackBackup.Recent recent, String why, OlderBackups older) {
    String age = SpelledTime.age(recent.age());
    String others = older.removeAfter(serves(), recent.volume());
    safeguards.allowed(
        changes.getFirst(),
        "%s; the backup %s, %s old, protects %d, because its configuration hasn't changed since"
                .formatted(why, recent.volume(), age, vmid)
            + notCovered()
            + notRestorable()
            + others,
        new Protection(
            Substitute.RECENT_BACKUP,
            others.isEmpty() && changes.stream().noneMatch(CopyPurpose::worksInside)
                ? ""
                : why
                    + "; the way back is a backup that is "
                    + age
                    + " old"
                    + notCovered()
                    + others));
  }

  /** Inserts a new backup, and describes it in the words after the guest's name. */
  private String insert(FallbackBackup.Create create, boolean runs, OlderBackups older) {
    Step first = changes.getFirst();
    Step backup =
        safeguards.step("backup", create.operation(), first, older.makeRoom(create.toRelease()));
    safeguards.insert(backup, first, serves());
    changes.forEach(step -> safeguards.rewire(step, backup));
    var done = new TreeSet<>(serves());
    done.add(backup.id());
    var terms = BackupTerms.of(create.operation(), guest, request);
    Long available = create.available();
    return " is backed up to %s first (%s mode: %s; %s%s%s)"
            .formatted(
                terms.storage(),
                create.operation().mode(),
                guest.running() && !runs ? "it is shut down by then" : terms.disturbance(),
                terms.size(),
                available == null ? "" : "; " + SpelledNumbers.size(available) + " free",
                lastDuration())
        + notCovered()
        + terms.excludedPaths()
        + notRestorable()
        + older.removeAfter(done, "");
  }

  /** Returns the keys that the backup must cover for a step. */
  private SortedSet<String> atRisk(Step step) {
    List<GuestDisk> disks = GuestDisk.of(guest);
    SortedSet<String> keys = SnapshotRail.touched(step.operation(), disks);
    for (GuestDisk disk : disks) {
      if (!disk.inBackup() && mayBeLeftOut(disk, step)) {
        keys.remove(disk.key());
      }
    }
    return keys;
  }

  /**
   * Neither settings nor packages are stored on the node's folders or on others' volumes. An image
   * keeps its data there, which a newer one may convert.
   */
  private boolean mayBeLeftOut(GuestDisk disk, Step step) {
    if (step.operation() instanceof Operation.Configure
        || step.operation() instanceof Operation.SetDiskOptions) {
      return !disk.belongsTo(vmid) || keepsVolumes();
    }
    if (step.operation() instanceof Operation.MoveDisk) {
      return keepsVolumes();
    }
    boolean image = step.operation() instanceof ContainerImageOperation.ReplaceRoot;
    return CopyPurpose.worksInside(step)
        && !disk.equals(GuestDisk.system(guest))
        && ((!disk.belongsTo(vmid) && !image)
            || (isAccepted() && safeguards.mayRest(step, permission(), UNPROTECTED, request)));
  }

  /**
   * A disk that is detached, moved, replaced or given other options keeps its data, unless the plan
   * also deletes a volume or a backup is due before that.
   */
  private boolean keepsVolumes() {
    return !BackupFirst.precedesDeletion(vmid, request)
        && changes.stream().noneMatch(step -> SnapshotRail.refusesSnapshots(step.operation()));
  }

  private String notCovered() {
    List<String> keys = GuestDisk.keys(guest, disk -> !disk.inBackup());
    return keys.isEmpty() || changes.stream().noneMatch(CopyPurpose::worksInside)
        ? ""
        : "; the backup doesn't contain " + SpelledNumbers.list(keys);
  }

  /** True if a manifest allows the changes without protection. */
  private boolean isAccepted() {
    DesiredGuest entry = request.entry(vmid);
    return (entry != null && entry.unsnapshottableAccepted())
        || changes.stream().allMatch(step -> step.has(Trait.UNPROTECTED));
  }

  private Question permission() {
    DesiredGuest entry = request.entry(vmid);
    return entry == null
        ? Question.standing(
            request.subject(vmid), ManifestPermission.NO_SNAPSHOT, changes.getFirst())
        : Question.standing(
            request.subject(vmid), ManifestPermission.NO_SNAPSHOT, Hold.entry(entry));
  }

  private String notRestorable() {
    String problem = SafetyBackup.problem(guest, request.inventory().rights());
    return problem == null ? "" : "; you can't restore that backup: " + problem;
  }

  private String lastDuration() {
    Duration took = request.background().backupTimes().get(vmid);
    return took == null ? "" : "; the last one took " + SpelledTime.passed(took);
  }

  private void unprotected(String why, FallbackBackup.None none) {
    boolean wanted = BackupFirst.precedesDeletion(vmid, request);
    if (!wanted && isAccepted()) {
      Step first = changes.getFirst();
      String message =
          vmid
              + " is changed without protection, as its manifest allows (snapshot: "
              + "unavailable-accepted): "
              + why
              + ", and "
              + none.reason();
      if (safeguards.usePermission(first, permission(), UNPROTECTED, request)) {
        safeguards.allowed(first, message, new Protection(Substitute.NONE, message));
      } else {
        String asked = message + Question.ONLY_BY_PERSON;
        safeguards.confirm(first, asked, new Protection(Substitute.NONE, asked));
      }
      return;
    }
    changes.forEach(step ->
        safeguards.blocked(
            step,
            vmid + " can't be protected: " + why + ", and " + none.finding(),
            none.advice()
                .and(WithoutBackup.ADVICE)
                .and(
                    wanted
                        ? "the change was only approved on condition that a backup is made first"
                        : (none.forLackOfStorage()
                                ? "otherwise add a storage for backups, or "
                                : "or ")
                            + "accept the risk with \"snapshot\": "
                            + "\"unavailable-accepted\" in its entry"
                            + (request.actor() instanceof Actor.Assistant
                                ? ", which a person has to approve"
                                : ""))));
  }

  /** Empty if no earlier backup will do: it lacks the data that a restored path overwrites. */
  private String meaning() {
    PlanBasis basis = request.plan().basis().get(vmid);
    return basis == null || changes.getFirst().pathSource() != null ? "" : basis.meaning();
  }

  private SortedSet<String> serves() {
    return GuestSafeguards.ids(changes);
  }
}
