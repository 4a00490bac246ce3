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
import pivm.engine.model.operation.PatchOperation;
import pivm.engine.model.operation.SetupOperation;
import pivm.engine.model.operation.WorkDescription.Trait;
import pivm.engine.model.plan.ManifestPermission;
import pivm.engine.model.plan.PlanBasis;
import pivm.engine.model.plan.Step;
import pivm.engine.rails.Actor;
import pivm.engine.rails.Hold;
import pivm.engine.rails.Question;
import pivm.engine.rails.ReviewRequest;
import pivm.engine.rails.SpelledNumbers;
import pivm.engine.rails.VerdictDetail.Protection;
import pivm.engine.rails.VerdictDetail.Substitute;
import pivm.engine.rails.restore.SafetyBackup;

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
    var touched = new TreeSet<String>();
    changes.forEach(step -> touched.addAll(atRisk(step)));
    Step first = changes.getFirst();
    var edit = new SmallEdit(vmid, changes, request);
    if (edit.proceedsUnprotected(safeguards, why)) {
      return;
    }
    switch (FallbackBackup.choose(guest, touched, meaning(), first.node(), request)) {
      case FallbackBackup.Recent recent -> {
        removeOlder(recent.older(), serves(), first);
        safeguards.allowed(
            first,
            why
                + "; the backup "
                + recent.volume()
                + ", "
                + SpelledNumbers.age(recent.age())
                + " old, protects "
                + vmid
                + ", because nothing has changed since that backup"
                + notCovered()
                + notRestorable()
                + removalNote(recent.older()),
            new Protection(
                Substitute.RECENT_BACKUP,
                changes.stream().noneMatch(BackupSteps::installs)
                    ? ""
                    : why
                        + "; the way back is a backup that is "
                        + SpelledNumbers.age(recent.age())
                        + " old"
                        + notCovered()));
      }
      case FallbackBackup.Create create -> {
        SortedSet<String> room = releaseOlder(create, first);
        Step backup = safeguards.step("backup", create.operation(), first, room);
        safeguards.insert(backup, first, serves());
        changes.forEach(step -> safeguards.rewire(step, backup));
        var done = new TreeSet<>(serves());
        done.add(backup.id());
        removeOlder(create.older(), done, first);
        Long available = create.available();
        String how =
            " is backed up to "
                + create.operation().storage()
                + " first ("
                + create.operation().mode()
                + " mode: "
                + (guest.running() && !runs ? "it is shut down by then" : create.disturbance())
                + "; at most "
                + SpelledNumbers.size(create.bytes())
                + (available == null ? "" : " of " + SpelledNumbers.size(available) + " free")
                + lastDuration()
                + ")"
                + notCovered()
                + notRestorable();
        safeguards.allowed(
            first,
            why + "; " + vmid + how + removalNote(create.older()) + edit.hint(),
            // The guest's line in the plan already shows the guest's name, and the steps show which
            // older backup
            // is removed.
            new Protection(Substitute.NEW_BACKUP, why + "; it" + how + edit.hint()));
      }
      case FallbackBackup.None none -> unprotected(why, none);
    }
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
    return installs(step)
        && !disk.equals(GuestDisk.system(guest))
        && ((!disk.belongsTo(vmid) && !image)
            || (isAccepted() && safeguards.mayRest(step, permission(), UNPROTECTED, request)));
  }

  /**
   * A disk that is detached, moved, replaced or given other options keeps its data, unless the plan
   * also deletes a volume or the user has asked for a backup.
   */
  private boolean keepsVolumes() {
    return !BackupFirst.isAsked(vmid, request)
        && changes.stream().noneMatch(step -> SnapshotRail.refusesSnapshots(step.operation()));
  }

  private static boolean installs(Step step) {
    return step.operation() instanceof PatchOperation
        || step.operation() instanceof SetupOperation
        || step.operation() instanceof ContainerImageOperation.ReplaceRoot;
  }

  private String notCovered() {
    List<String> keys =
        GuestDisk.of(guest).stream().filter(disk -> !disk.inBackup()).map(GuestDisk::key).toList();
    return keys.isEmpty() || changes.stream().noneMatch(BackupSteps::installs)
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
    return took == null ? "" : "; the last one took " + SpelledNumbers.passed(took);
  }

  /**
   * Removes the protection of an older backup if Proxmox's limit of protected backups is reached.
   * The older backup is only deleted after the new one is complete.
   */
  private SortedSet<String> releaseOlder(FallbackBackup.Create create, Step first) {
    String older = create.toRelease();
    if (older == null) {
      return first.after();
    }
    var release = new Operation.RemoveBackup(create.operation().type(), vmid, older, true);
    Step step = safeguards.step("backup-make-room", release, first, first.after());
    safeguards.insert(step, first, serves());
    return one(step.id());
  }

  /**
   * Removes older backups, so that only one backup is kept. The older backups are deleted after the
   * new backup is complete and the change is made. PIVM deletes them by name rather than using
   * Proxmox's retention settings, which would also delete backups made by users. The deletion runs
   * on the node that the guest was on before the run, as the guest may be migrated.
   */
  private void removeOlder(List<String> older, SortedSet<String> after, Step first) {
    int number = 1;
    for (String volume : older) {
      String name = "backup-remove" + (number == 1 ? "" : "-" + number);
      number++;
      var release = new Operation.RemoveBackup(guest.type(), vmid, volume, true);
      Step before = safeguards.step(name + "-release", release, guest.node(), after);
      safeguards.insert(before, first, serves());
      var remove = new Operation.RemoveBackup(guest.type(), vmid, volume, false);
      safeguards.insert(
          safeguards.step(name, remove, guest.node(), one(before.id())), first, serves());
    }
  }

  private static String removalNote(List<String> older) {
    return older.isEmpty()
        ? ""
        : "; then "
            + SpelledNumbers.list(older)
            + ", which PIVM made for an earlier change, is removed";
  }

  private void unprotected(String why, FallbackBackup.None none) {
    boolean wanted = BackupFirst.isAsked(vmid, request);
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
                .and(
                    wanted
                        ? "the change was only approved on condition that a backup is made first"
                        : (none.forLackOfStorage() ? "add a storage for backups, or " : "")
                            + "accept the risk with \"snapshot\": "
                            + "\"unavailable-accepted\" in its entry"
                            + (request.actor() instanceof Actor.Assistant
                                ? ", which a person has to approve"
                                : ""))));
  }

  private String meaning() {
    PlanBasis basis = request.plan().basis().get(vmid);
    return basis == null ? "" : basis.meaning();
  }

  private SortedSet<String> serves() {
    var ids = new TreeSet<String>();
    changes.forEach(step -> ids.add(step.id()));
    return ids;
  }

  private static SortedSet<String> one(String id) {
    var set = new TreeSet<String>();
    set.add(id);
    return set;
  }
}
