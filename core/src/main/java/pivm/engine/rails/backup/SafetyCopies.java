package pivm.engine.rails.backup;

import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.Snapshot;
import pivm.engine.model.inventory.Storage;
import pivm.engine.model.settings.SettingKeys;
import pivm.engine.model.settings.Settings;
import pivm.engine.rails.CopyPurpose;
import pivm.engine.rails.ReviewRequest;
import pivm.engine.rails.SnapshotTree;
import pivm.engine.rails.restore.UsableBackups;

/**
 * A guest's safety copies, and the rules for them: which one a rollback goes to, which can be used
 * again, and which are deleted.
 *
 * @param all latest first
 * @param newestBackup the volume of the guest's newest usable backup of any kind; empty if none
 */
public record SafetyCopies(List<SafetyCopy> all, String newestBackup) {

  /** The age of an old copy, in a folder that doesn't let them expire. */
  public static final int USUAL_DAYS = 30;

  /** Returns the time before which copies count as old. */
  public static Instant oldBefore(Settings settings, Instant now) {
    Duration age = settings.duration(SettingKeys.EXPIRE_COPIES);
    return now.minus(age.isPositive() ? age : Duration.ofDays(USUAL_DAYS))
        .truncatedTo(ChronoUnit.SECONDS);
  }

  public SafetyCopies {
    all =
        all.stream()
            .sorted(
                Comparator.comparing(
                    SafetyCopy::taken, Comparator.nullsLast(Comparator.reverseOrder())))
            .toList();
  }

  /** Returns the copies that have been read, and that the guest's node can reach. */
  public static SafetyCopies of(ObservedGuest guest, Inventory inventory) {
    List<Storage.Volume> backups =
        inventory.storages().values().stream()
            .flatMap(storage -> KnownBackups.on(storage, guest.vmid(), guest.node()))
            .toList();
    List<SafetyCopy> all = new ArrayList<>(among(guest.snapshots()).all);
    backups.stream().flatMap(one -> Stream.ofNullable(SafetyCopy.of(one, guest))).forEach(all::add);
    Storage.Volume newest = UsableBackups.newest(backups.stream());
    return new SafetyCopies(all, newest == null ? "" : newest.id());
  }

  /** Variant for a guest that may not exist. */
  public static SafetyCopies of(int vmid, Inventory inventory) {
    ObservedGuest guest = inventory.guest(vmid);
    return guest == null ? among(null) : of(guest, inventory);
  }

  /** Returns the copies among a guest's snapshots, which are null if they weren't read. */
  public static SafetyCopies among(@Nullable List<Snapshot> snapshots) {
    return new SafetyCopies(
        SnapshotTree.latestFirst(Objects.requireNonNullElse(snapshots, List.of())).stream()
            .flatMap(one -> Stream.ofNullable(SafetyCopy.of(one)))
            .toList(),
        "");
  }

  public SafetyCopies only(Predicate<SafetyCopy> which) {
    return new SafetyCopies(all.stream().filter(which).toList(), newestBackup);
  }

  public SafetyCopies backups() {
    return only(one -> one.form() == SafetyCopy.Form.BACKUP);
  }

  public @Nullable SafetyCopy named(String id) {
    return all.stream().filter(one -> one.id().equals(id)).findFirst().orElse(null);
  }

  /** Returns the latest usable copy; null if there is none. */
  public @Nullable SafetyCopy latest() {
    return all.stream()
        .filter(SafetyCopy::usable)
        .min(Comparator.comparing(one -> !one.isLasting()))
        .orElse(null);
  }

  /**
   * Returns where a rollback goes by default: to before the last thing that changed the guest. The
   * copy from an update that changed nothing only counts if there is no other.
   */
  public @Nullable SafetyCopy wayBack() {
    SafetyCopy changed = only(SafetyCopy::precedesChange).latest();
    return changed != null ? changed : latest();
  }

  /** Returns the copy from before the latest update; null if there is none. */
  public @Nullable SafetyCopy beforeUpdate() {
    return only(SafetyCopy::precedesUpdate).latest();
  }

  /**
   * Returns the copy from before the first of the updates that have failed since the last good one;
   * null if there is none. The later copies may all be of a broken guest.
   */
  public @Nullable SafetyCopy beforeFailedUpdates() {
    return all.stream()
        .filter(SafetyCopy::precedesUpdate)
        .takeWhile(one -> one.purpose() == CopyPurpose.FAILED_UPDATE)
        .reduce((_, earlier) -> earlier)
        .orElse(null);
  }

  /** Says how long a copy stays that a new one doesn't replace. */
  String staysUntil(SafetyCopy copy, ReviewRequest request) {
    return "stays until "
        + (copy.equals(beforeFailedUpdates())
            ? "an update has succeeded"
            : WayBack.time(copy.keptUntil(request)));
  }

  /** Returns the copies after this one that were followed by a change, oldest first. */
  public List<SafetyCopy> changesAfter(SafetyCopy copy) {
    return all.subList(0, all.indexOf(copy)).reversed().stream()
        .filter(SafetyCopy::precedesChange)
        .toList();
  }

  /** True if the copies show that going back to this one takes back an update. */
  public boolean revertsUpdate(String id) {
    SafetyCopy copy = named(id);
    return copy != null
        && Stream.concat(Stream.of(copy), changesAfter(copy).stream())
            .anyMatch(one -> one.purpose().isUpdate());
  }

  /**
   * Returns the copy that makes a new one needless; null if there is none. It must be known to have
   * the guest's present configuration, which only backups record: a new snapshot costs next to
   * nothing. And its label must stay true, so that it is kept and chosen as a new one would be.
   *
   * @param since older copies aren't used
   */
  @Nullable SafetyCopy reusable(CopyPurpose purpose, String config, Instant since) {
    SafetyCopy copy =
        only(one -> !config.isEmpty() && one.config().equals(config) && !one.isBefore(since))
            .only(one -> purpose.mayBeUpdate() ? one.precedesUpdate() : one.precedesChange())
            .latest();
    return copy != null && changesAfter(copy).stream().noneMatch(SafetyCopy::precedesUpdate)
        ? copy
        : null;
  }

  /**
   * Returns the copy that still protects a guest which a change has broken; null if there is none.
   * A new one would replace the working state with the broken one, and prolong the outage.
   *
   * @param since older copies aren't used
   */
  @Nullable SafetyCopy beforeFailure(Instant since) {
    SafetyCopy copy = latest();
    return copy != null && copy.precedesChange() && !copy.isBefore(since) ? copy : null;
  }

  /**
   * Returns the copies that a new one replaces. Those of the other form only expire: a backup may
   * hold a disk that was deleted, and whatever prevents a snapshot may prevent deleting one.
   */
  List<SafetyCopy> replacedBy(SafetyCopy.Form form, Duration probation, Instant now) {
    SafetyCopy lastGood = probation.isPositive() ? beforeFailedUpdates() : null;
    return only(one ->
            one.form() == form && !one.equals(lastGood) && one.keptUntil(probation, now) == null)
        .all;
  }

  /** Returns the copies from before a time. A guest's newest backup never expires. */
  public List<SafetyCopy> expired(Instant before) {
    return only(one -> one.usable() && one.isBefore(before) && !one.id().equals(newestBackup)).all;
  }
}
