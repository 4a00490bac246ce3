package pivm.engine.rails.consequence;

import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.backup.BackupOutlook;
import pivm.engine.model.backup.GuestJobs.Target;
import pivm.engine.model.backup.Pruning;
import pivm.engine.model.backup.Retention;
import pivm.engine.model.inventory.BackupJob;
import pivm.engine.model.inventory.BackupSetup;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.Storage;
import pivm.engine.rails.consequence.Consequence.Approval;
import pivm.engine.rails.consequence.Consequence.Direction;
import pivm.engine.rails.consequence.Consequence.Topic;
import pivm.engine.text.SpelledNumbers;
import pivm.engine.text.SpelledTime;

/** Compares which of a guest's backups the jobs keep on one storage. */
record RetentionChange(
    GuestComparison guest, String storage, Target before, Target after, BackupOutlook outlook) {

  /** Returns the name of a job's storage in messages. */
  static String name(String storage) {
    return storage.isEmpty() ? "the node's default storage" : storage;
  }

  void compare(Instant now) {
    after
        .capped()
        .forEach((job, why) -> {
          if (!why.equals(before.capped().get(job))) {
            guest.worse(
                Topic.BACKUP_RETENTION,
                job
                    + " will fail once its retention is reached on "
                    + name(storage)
                    + ", because "
                    + why,
                Approval.of("let " + job + " fail for {} once its retention is reached")
                    .about("capped", job));
          }
        });
    after.jobs().stream()
        .map(BackupJob::id)
        .filter(id ->
            !before.jobs().isEmpty()
                && before.jobs().stream().noneMatch(job -> job.id().equals(id)))
        .forEach(this::prunedByOthers);
    if (before.jobs().isEmpty()) {
      begun(now);
    } else if (!before.equals(after)) {
      changed(now);
    }
  }

  /**
   * The storage may hold backups that were made by hand, by a former job or of an earlier guest.
   */
  private void begun(Instant now) {
    if (!after.prunes()) {
      return;
    }
    String jobs =
        SpelledNumbers.list(
            Stream.concat(after.pruning().keySet().stream(), after.unknown().stream()).toList());
    String place = " on " + name(storage);
    List<Instant> existing = guest.before().prunable(guest.will(), storage);
    var approval =
        Approval.of("let " + jobs + " delete existing backups of {}" + place)
            .about("pruned", storage, after.pruning().keySet(), after.unknown());
    int pruned = pruned(now);
    if (guest.was() == null
        && existing != null
        && !existing.isEmpty()
        && !after.pruning().isEmpty()) {
      guest.worse(
          Topic.OLD_BACKUPS,
          jobs + " would prune the backups of an earlier guest with this VMID" + place,
          existing.size(),
          approval);
    } else if (pruned > 0) {
      guest.worse(
          Topic.OLD_BACKUPS, jobs + " would prune the existing backups" + place, pruned, approval);
    } else if (existing != null && !existing.isEmpty() && !after.unknown().isEmpty()) {
      guest.worse(
          Topic.OLD_BACKUPS,
          jobs + " may prune the existing backups" + place + ": the retention can't be read",
          approval);
    } else if (existing == null && listsLater()) {
      if (guest.was() != null) {
        guest.note(
            Topic.OLD_BACKUPS,
            Direction.UNKNOWN,
            name(storage)
                + " may hold earlier backups; PIVM looks for them before it lets "
                + jobs
                + " prune there");
      }
    } else if (existing == null && (guest.was() != null || !holdsBackups())) {
      guest.worse(
          Topic.OLD_BACKUPS,
          jobs + " would prune any existing backups" + place + ", which PIVM can't list",
          approval);
    } else if (existing != null && !existing.isEmpty()) {
      guest.note(
          Topic.OLD_BACKUPS, "in time, " + jobs + " will also prune the existing backups" + place);
    }
  }

  private void changed(Instant now) {
    Collection<Retention> was = before.pruning().values();
    Collection<Retention> will = after.pruning().values();
    String place = " on " + name(storage);
    Duration reached = reach(before);
    Duration reaches = reach(after);
    int pruned = pruned(now);
    if (before.unknown().isEmpty() && BackupOutlook.isShorter(reaches, reached)) {
      String figures = "reach back " + figures(Objects.requireNonNull(reaches), reached);
      guest.worse(
          Topic.BACKUP_RETENTION,
          "backups " + figures + ": " + cause() + place,
          pruned,
          Approval.of(
                  "let the next backups delete older ones, so that those of {}"
                      + place
                      + " "
                      + figures)
              .about("shorter", storage, after.schedules(), keeps()));
    } else if (!onlyKeepsMore()
        && (pruned > 0 || outlook.keepsFewer(after.schedules(), will, was))) {
      // The server's prune jobs may have changed since they were read, so they spare no approval.
      guest.worse(
          Topic.BACKUP_RETENTION,
          "fewer backups "
              + (before.unknown().isEmpty() && before.onServer().isEmpty() ? "are" : "may be")
              + " kept: "
              + cause()
              + place,
          pruned,
          Approval.of("let the next backups delete older ones of {}" + place + " (" + keeps() + ")")
              .about("fewer", storage, keeps()));
    } else if (!before.unknown().containsAll(after.unknown())) {
      guest.worse(
          Topic.BACKUP_RETENTION,
          "fewer backups may be kept: the retention of "
              + SpelledNumbers.list(after.unknown())
              + place
              + " can't be read",
          Approval.of(
                  "let the next backups delete older ones of {}" + place + " (retention unknown)")
              .about("unknown", storage));
    } else if (after.unknown().isEmpty()
        && after.capped().isEmpty()
        && reached != null
        && BackupOutlook.isShorter(reached, reaches)) {
      guest.note(
          Topic.BACKUP_RETENTION,
          Direction.BETTER,
          reaches == null
              ? "all backups"
                  + place
                  + " are kept"
                  + (mayBePrunedByServer() ? ", unless the backup server prunes them" : "")
              : "backups" + place + " reach back " + figures(reaches, reached));
    }
  }

  private boolean mayBePrunedByServer() {
    Inventory state = guest.after().inventory();
    Storage known = state.storage(storage);
    return known != null
        && known.isBackupServer()
        && state.cluster().backups().serverOf(known) == null;
  }

  /** Larger counts can shift which backup stands for a month, but that is no loss. */
  private boolean onlyKeepsMore() {
    return after.pruning().values().stream()
        .allMatch(one -> before.pruning().values().stream().anyMatch(one::keepsAsMany));
  }

  /** Returns null if no job prunes, or if that is unknown. */
  private @Nullable Duration reach(Target target) {
    return outlook.reach(target.schedules(), target.allPruning().values());
  }

  static String figures(Duration will, @Nullable Duration was) {
    return SpelledTime.roughly(will)
        + " instead of "
        + (was == null ? "being kept forever" : SpelledTime.roughly(was));
  }

  /** Returns the jobs whose retention is new on this storage. */
  private SortedMap<String, Retention> stricter() {
    var stricter = new TreeMap<>(after.pruning());
    stricter.values().removeAll(before.pruning().values());
    return stricter;
  }

  private String keeps() {
    return (stricter().isEmpty() ? after.pruning() : stricter())
        .values().stream().map(Retention::toString).distinct().collect(Collectors.joining("; "));
  }

  private String cause() {
    Set<String> stricter = stricter().keySet();
    List<String> others =
        after.jobs().stream().map(BackupJob::id).filter(id -> !stricter.contains(id)).toList();
    if (stricter.isEmpty()) {
      return before.onServer().equals(after.onServer()) || after.onServer().isEmpty()
          ? "more frequent backups push out older ones"
          : "they are pruned by " + SpelledNumbers.list(after.onServer().keySet());
    }
    String jobs = SpelledNumbers.list(stricter);
    boolean one = stricter.size() == 1;
    return others.isEmpty()
        ? jobs + (one ? " prunes" : " prune") + " to " + keeps()
        : jobs
            + (one ? " also prunes" : " also prune")
            + " the backups of "
            + SpelledNumbers.list(others);
  }

  /** Counts the existing backups that the next runs would delete only because of the change. */
  private int pruned(Instant now) {
    List<Instant> existing = guest.before().prunable(guest.will(), storage);
    if (existing == null || existing.isEmpty() || stricter().isEmpty()) {
      return 0;
    }
    ZoneId known = guest.before().inventory().cluster().backups().on(guest.will().node()).zone();
    ZoneId zone = known == null ? ZoneOffset.UTC : known;
    Instant next =
        after.jobs().stream()
            .map(job -> job.times(zone))
            .filter(Objects::nonNull)
            .map(times -> times.next(now))
            .filter(Objects::nonNull)
            .min(Comparator.naturalOrder())
            .orElse(now);
    List<Instant> all = Stream.concat(existing.stream(), Stream.of(next)).toList();
    NavigableSet<Instant> lost = Pruning.kept(before.pruning().values(), all, zone);
    lost.removeAll(Pruning.kept(after.pruning().values(), all, zone));
    return lost.size();
  }

  private boolean holdsBackups() {
    Storage known = guest.before().inventory().storage(storage);
    return storage.isEmpty() || (known != null && known.content().contains("backup"));
  }

  /**
   * True if the plan first makes the storage usable and then writes the jobs, so that it can be
   * listed in between.
   */
  private boolean listsLater() {
    BackupSetup jobs = guest.before().inventory().cluster().backups();
    return !holdsBackups()
        && after.jobs().stream().noneMatch(job -> job.equals(jobs.job(job.id())));
  }

  /** A new job can't keep more backups than the existing jobs on its storage. */
  private void prunedByOthers(String job) {
    Retention own = after.pruning().get(job);
    after
        .pruning()
        .forEach((other, retention) -> {
          if (!after.unknown().contains(job)
              && outlook.shortens(
                  after.schedules(), retention, own == null ? List.of() : List.of(own))) {
            guest.note(
                Topic.BACKUP_RETENTION,
                job
                    + " won't keep as much as it says, because "
                    + other
                    + " also prunes its backups on "
                    + name(storage));
          }
        });
  }
}
