package pivm.engine.rails.backup;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.GuestDisk;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.Setting;
import pivm.engine.model.operation.GuestFileOperation;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.plan.ManifestPermission;
import pivm.engine.model.plan.Step;
import pivm.engine.rails.Hold;
import pivm.engine.rails.Question;
import pivm.engine.rails.ReviewRequest;
import pivm.engine.rails.VerdictDetail.Protection;
import pivm.engine.rails.VerdictDetail.Substitute;

/**
 * Changes that don't affect a guest's disks, such as memory and tags. The journal contains the
 * previous values, so a user can choose to skip the backup.
 */
public final class SmallEdit {
  public static final Set<String> NOTES = Set.of("tags", "description");

  private final int vmid;
  private final List<Step> changes;
  private final ReviewRequest request;
  private final boolean small;
  private final @Nullable DesiredGuest entry;

  SmallEdit(int vmid, List<Step> changes, ReviewRequest request) {
    this.vmid = vmid;
    this.changes = changes;
    this.request = request;
    this.entry = request.entry(vmid);
    this.small =
        !BackupFirst.precedesDeletion(vmid, request)
            && changes.stream().allMatch(SmallEdit::avoidsDisks);
  }

  /** Secrets can't be read, so the journal doesn't contain their previous values. */
  private static boolean avoidsDisks(Step step) {
    if (step.operation() instanceof GuestFileOperation.SetRawLines) {
      return true;
    }
    return step.operation() instanceof Operation.Configure configure
        && configure.set().values().stream().noneMatch(Setting.Secret.class::isInstance)
        && SnapshotRail.touched(configure, List.of()).stream()
            .noneMatch(key -> GuestDisk.isDisk(configure.type(), key) || GuestDisk.isUnused(key));
  }

  private boolean isAccepted() {
    return entry != null && entry.backedUp() == DesiredGuest.BackedUp.DISKS;
  }

  /**
   * True if the changes are made without a backup, as allowed in the guest's entry.
   *
   * @param why the reason why no snapshot is possible
   */
  private boolean proceedsAsDeclared(GuestSafeguards safeguards, String why) {
    if (!small || entry == null || !isAccepted()) {
      return false;
    }
    Step first = changes.getFirst();
    Question permission =
        Question.standing(
            request.subject(vmid), ManifestPermission.SNAPSHOT_FOR_DISKS_ONLY, Hold.entry(entry));
    if (!safeguards.mayRest(first, permission, "change without a backup", request)) {
      return false;
    }
    safeguards.allowed(
        first,
        why
            + "; "
            + vmid
            + " is changed without a backup, as its manifest says (snapshot: disks-only): no disk is affected, and pivm undo restores the old values",
        new Protection(Substitute.NONE, ""));
    return true;
  }

  /**
   * True if the changes are made without a backup, or without a snapshot that would pause the VM.
   * Tags and the description are notes about a guest; it runs the same whatever they say.
   */
  boolean proceedsUnprotected(GuestSafeguards safeguards, String why) {
    String only;
    if (changes.stream().allMatch(this::onlySelectsDisks)) {
      only = "the choice of disks for its backups changes, and pivm undo restores that";
    } else if (small && changes.stream().allMatch(SmallEdit::onlyChangesNotes)) {
      only = "its tags or description change, and pivm undo restores those";
    } else {
      return proceedsAsDeclared(safeguards, why);
    }
    safeguards.allowed(
        changes.getFirst(),
        vmid + " gets no snapshot: " + why + ", only " + only,
        new Protection(Substitute.NOT_NEEDED, ""));
    return true;
  }

  private static boolean onlyChangesNotes(Step step) {
    return NOTES.containsAll(SnapshotRail.touched(step.operation(), List.of()));
  }

  /** True if only the option {@code backup} changes, which is how a backup is made possible. */
  private boolean onlySelectsDisks(Step step) {
    ObservedGuest guest = request.inventory().guest(vmid);
    return guest != null
        && step.operation() instanceof Operation.Configure change
        && change.delete().isEmpty()
        && change.revert().isEmpty()
        && change.set().entrySet().stream()
            .allMatch(one -> onlySelects(guest, one.getKey(), one.getValue()));
  }

  static boolean onlySelects(ObservedGuest guest, String key, Setting setting) {
    String old = guest.value(key);
    return old != null
        && GuestDisk.isDisk(guest.type(), key)
        && setting instanceof Setting.Value(String text)
        && apartFromBackup(GuestDisk.read(guest.type(), key, old))
            .equals(apartFromBackup(GuestDisk.read(guest.type(), key, text)));
  }

  private static List<?> apartFromBackup(GuestDisk disk) {
    var options =
        new TreeMap<String, String>(disk.setting() == null ? Map.of() : disk.setting().options());
    options.remove("backup");
    return List.of(disk.volume(), options, String.valueOf(disk.size()));
  }

  /** Suggests how to avoid the backup; empty if the backup can't be avoided. */
  String hint() {
    if (!small || entry == null) {
      return "";
    }
    return isAccepted()
        ? ". Its manifest says snapshot: disks-only" + Question.ONLY_BY_PERSON
        : ". To skip it for such changes: pivm guest set " + entry.vmid() + " snapshot=disks-only";
  }
}
