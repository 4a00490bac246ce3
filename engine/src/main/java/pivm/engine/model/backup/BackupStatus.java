package pivm.engine.model.backup;

import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.backup.GuestBackup.Backup;
import pivm.engine.model.backup.GuestBackup.State;
import pivm.engine.model.inventory.AccessRights;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.Storage;
import pivm.engine.model.inventory.UnreadPart;

/**
 * The backups of all guests except templates and rehearsal copies.
 *
 * @param jobs null if they could not be read
 * @param unread what could not be read
 */
public record BackupStatus(
    SortedMap<Integer, GuestBackup> guests,
    @Nullable List<BackupJob> jobs,
    List<UnreadPart> unread) {
  public BackupStatus {
    guests = Collections.unmodifiableSortedMap(new TreeMap<>(guests));
    jobs = jobs == null ? null : List.copyOf(jobs);
    unread = List.copyOf(unread);
  }

  /**
   * Determines each guest's backup status from its backups and the backup jobs.
   *
   * @param jobs null if they could not be read
   * @param backups all backups that could be read
   * @param zone the time zone in which the jobs are scheduled
   */
  public static BackupStatus of(
      Inventory seen,
      @Nullable List<BackupJob> jobs,
      List<Backup> backups,
      List<UnreadPart> unread,
      Instant now,
      ZoneId zone) {
    var latest = new HashMap<Integer, Backup>();
    backups.forEach(one ->
        latest.merge(
            one.vmid(), one, (some, other) -> other.at().isAfter(some.at()) ? other : some));
    var guests = new TreeMap<Integer, GuestBackup>();
    for (ObservedGuest guest : seen.guests().values()) {
      if (!guest.template() && !guest.rehearsalCopy()) {
        boolean listed = unread.isEmpty() && isListed(seen, guest.vmid());
        guests.put(guest.vmid(), of(guest, jobs, latest.get(guest.vmid()), listed, now, zone));
      }
    }
    return new BackupStatus(guests, jobs, unread);
  }

  /** Returns true if Proxmox shows a guest's backups to this user. */
  public static boolean isListed(Inventory seen, int vmid) {
    return seen.rights().has("/vms/" + vmid, "VM.Backup")
        || seen.storages().values().stream()
            .filter(BackupStatus::holdsBackups)
            .allMatch(one -> seen.rights().has("/storage/" + one.id(), "Datastore.Allocate"));
  }

  public static boolean holdsBackups(Storage storage) {
    return storage.enabled() && storage.content().contains("backup");
  }

  /**
   * @param listed true if all of the guest's backups are known
   */
  private static GuestBackup of(
      ObservedGuest guest,
      @Nullable List<BackupJob> jobs,
      @Nullable Backup last,
      boolean listed,
      Instant now,
      ZoneId zone) {
    if (jobs == null) {
      return new GuestBackup(guest, State.UNKNOWN, last, List.of(), List.of(), null, null);
    }
    List<BackupJob> own = jobs.stream().filter(job -> job.covers(guest.vmid())).toList();
    Instant missed =
        last == null
            ? null
            : own.stream()
                .map(job -> job.missed(last.at(), now, zone))
                .filter(Objects::nonNull)
                .min(Comparator.naturalOrder())
                .orElse(null);
    State state;
    if (!listed && (last == null || missed != null)) {
      // A newer backup may exist that could not be listed.
      state = State.UNKNOWN;
    } else if (last == null) {
      state = own.isEmpty() ? State.NOT_BACKED_UP : State.NO_BACKUP_YET;
    } else if (missed == null && own.stream().anyMatch(job -> job.times(zone) == null)) {
      state = State.UNKNOWN;
    } else {
      state = own.isEmpty() ? State.NO_JOB : missed == null ? State.CURRENT : State.OVERDUE;
    }
    return new GuestBackup(
        guest,
        state,
        last,
        own,
        excluded(guest.vmid(), own),
        state == State.OVERDUE ? missed : null,
        null);
  }

  /** Returns the disks that are excluded from every one of the guest's backup jobs. */
  private static List<String> excluded(int vmid, List<BackupJob> jobs) {
    if (jobs.isEmpty()) {
      return List.of();
    }
    var disks = new ArrayList<>(jobs.getFirst().excluded().getOrDefault(vmid, List.of()));
    jobs.forEach(job -> disks.retainAll(job.excluded().getOrDefault(vmid, List.of())));
    return disks;
  }

  /** Adds the last rehearsal of each guest, by VMID. */
  public BackupStatus with(Map<Integer, RehearsalResult> rehearsals) {
    var rehearsed = new TreeMap<>(guests);
    rehearsed.replaceAll((vmid, guest) -> guest.with(rehearsals.get(vmid)));
    return new BackupStatus(rehearsed, jobs, unread);
  }

  /**
   * Restricts the status to what the user is allowed to read in Proxmox. Everything else is
   * reported as unknown.
   */
  public BackupStatus seenBy(AccessRights rights, Instant now, ZoneId zone) {
    var visible = new TreeMap<>(guests);
    visible.keySet().removeIf(vmid -> !rights.has("/vms/" + vmid, "VM.Audit"));
    List<BackupJob> known =
        jobs == null || !rights.has("/", "Sys.Audit")
            ? null
            : jobs.stream().map(job -> job.of(visible.keySet())).toList();
    visible.replaceAll((vmid, one) -> {
      boolean listed = rights.has("/vms/" + vmid, "VM.Backup");
      return of(
              one.guest(),
              known,
              listed ? one.last() : null,
              listed && one.state() != State.UNKNOWN,
              now,
              zone)
          .with(listed ? one.rehearsal() : null);
    });
    return new BackupStatus(
        visible, known, rights.has("/storage", "Datastore.Audit") ? unread : List.of());
  }

  /** Returns the guests that definitely have the given gap in their backup coverage. */
  public List<GuestBackup> having(BackupGap gap) {
    return guests.values().stream()
        .filter(one ->
            switch (gap) {
              case FAILED_REHEARSAL -> one.rehearsal() != null && one.rehearsal().failed();
              case NO_JOB -> jobs != null && one.jobs().isEmpty();
              case OVERDUE -> one.state() == State.OVERDUE;
              case NO_BACKUP_YET -> one.state() == State.NO_BACKUP_YET;
              case UNPROVEN -> one.last() != null && one.proven() == null;
            })
        .toList();
  }

  /** Returns the last rehearsal of each guest that has had one. */
  public List<RehearsalResult> rehearsals() {
    return guests.values().stream().map(GuestBackup::rehearsal).filter(Objects::nonNull).toList();
  }

  public List<GuestBackup> in(State state) {
    return guests.values().stream().filter(one -> one.state() == state).toList();
  }

  /** Returns true if every guest has a recent backup and all the data could be read. */
  public boolean complete() {
    return unread.isEmpty() && in(State.CURRENT).size() == guests.size();
  }
}
