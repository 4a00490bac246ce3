package pivm.engine.model.backup;

import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.backup.GuestBackup.Backup;
import pivm.engine.model.backup.GuestBackup.State;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.Storage;
import pivm.engine.model.inventory.UnreadPart;

/**
 * The backups of all guests except templates.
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
   * Compares backups and jobs.
   *
   * @param jobs null if they could not be read
   * @param backups all that could be read
   * @param zone in which the jobs are scheduled
   */
  public static BackupStatus of(
      Inventory seen,
      @Nullable List<BackupJob> jobs,
      List<Backup> backups,
      List<UnreadPart> unread,
      Instant now,
      ZoneId zone) {
    var guests = new TreeMap<Integer, GuestBackup>();
    for (ObservedGuest guest : seen.guests().values()) {
      if (!guest.template() && !guest.rehearsalCopy()) {
        boolean listed = unread.isEmpty() && isListed(seen, guest.vmid());
        Backup last =
            backups.stream()
                .filter(one -> one.vmid() == guest.vmid())
                .max(Comparator.comparing(Backup::at))
                .orElse(null);
        guests.put(guest.vmid(), of(guest, jobs, last, listed, now, zone));
      }
    }
    return new BackupStatus(guests, jobs, unread);
  }

  /** Returns true if Proxmox lists a guest's backups to the user, instead of leaving them out. */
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
   * @param listed true if all of its backups are known
   */
  private static GuestBackup of(
      ObservedGuest guest,
      @Nullable List<BackupJob> jobs,
      @Nullable Backup last,
      boolean listed,
      Instant now,
      ZoneId zone) {
    if (jobs == null) {
      return new GuestBackup(guest, State.UNKNOWN, last, List.of(), List.of(), null);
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
      // There may be a newer one.
      state = State.UNKNOWN;
    } else if (last == null) {
      state = own.isEmpty() ? State.NOT_BACKED_UP : State.NO_BACKUP_YET;
    } else {
      state = own.isEmpty() ? State.NO_JOB : missed == null ? State.CURRENT : State.OVERDUE;
    }
    return new GuestBackup(
        guest,
        state,
        last,
        own,
        excluded(guest.vmid(), own),
        state == State.OVERDUE ? missed : null);
  }

  /** Returns the disks that all of its jobs leave out. */
  private static List<String> excluded(int vmid, List<BackupJob> jobs) {
    if (jobs.isEmpty()) {
      return List.of();
    }
    var disks = new ArrayList<>(jobs.getFirst().excluded().getOrDefault(vmid, List.of()));
    jobs.forEach(job -> disks.retainAll(job.excluded().getOrDefault(vmid, List.of())));
    return disks;
  }

  public List<GuestBackup> in(State state) {
    return guests.values().stream().filter(one -> one.state() == state).toList();
  }

  /** Returns true if every guest has a recent backup, and everything could be read. */
  public boolean complete() {
    return unread.isEmpty() && in(State.CURRENT).size() == guests.size();
  }
}
