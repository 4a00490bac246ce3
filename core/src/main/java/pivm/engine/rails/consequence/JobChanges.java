package pivm.engine.rails.consequence;

import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.backup.BackupOutlook;
import pivm.engine.model.backup.GuestBackup;
import pivm.engine.model.backup.GuestJobs;
import pivm.engine.model.inventory.BackupJob;
import pivm.engine.model.inventory.BackupSelection;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.rails.consequence.Consequence.Approval;
import pivm.engine.rails.consequence.Consequence.Direction;
import pivm.engine.rails.consequence.Consequence.Topic;
import pivm.engine.text.SpelledNumbers;
import pivm.engine.text.SpelledTime;

/** Compares which jobs back a guest up, where to and how often. */
record JobChanges(GuestComparison guest, GuestJobs before, GuestJobs after, BackupOutlook outlook) {
  private static final GuestJobs NONE = new GuestJobs(new TreeMap<>(), new TreeMap<>());

  static void compare(GuestComparison guest, BackupOutlook outlook, Instant now) {
    ObservedGuest was = guest.was();
    ObservedGuest will = guest.will();
    Inventory then = guest.after().inventory();
    List<BackupJob> all = then.cluster().backups().jobs();
    if (all == null) {
      unreadable(guest);
      return;
    }
    GuestJobs before = was == null ? NONE : GuestJobs.of(guest.before().inventory(), was);
    GuestJobs after = GuestJobs.of(then, will);
    if (was == null && after.targets().isEmpty() && expectsBackups(will, all)) {
      guest.note(
          Topic.BACKUP_JOBS,
          "won't be backed up: "
              + (after.failing().isEmpty() ? "not in any backup job" : failure(after)));
    }
    if (before.equals(after)) {
      return;
    }
    if (was != null) {
      new JobChanges(guest, before, after, outlook).compare();
    }
    after
        .targets()
        .forEach((storage, target) ->
            new RetentionChange(guest, storage, before.on(storage), target, outlook).compare(now));
  }

  private static void unreadable(GuestComparison guest) {
    ObservedGuest was = guest.was();
    ObservedGuest will = guest.will();
    if (was == null) {
      return;
    }
    if (!guest.before().inventory().cluster().backups().selecting(was).isEmpty()) {
      guest.worse(
          Topic.BACKUP_JOBS,
          "may no longer be backed up: PIVM can't predict a job in vzdump.cron from the cluster's files",
          Approval.of("perhaps leave {} without a backup job").about("unknown"));
    } else if (!Objects.equals(was.pool(), will.pool())) {
      guest.note(
          Topic.BACKUP_JOBS,
          Direction.UNKNOWN,
          "backups may depend on the pool, but the backup jobs can't be read");
    }
  }

  private static boolean expectsBackups(ObservedGuest guest, List<BackupJob> all) {
    return !guest.template()
        && !guest.tags().contains(GuestBackup.EXEMPT_TAG)
        && all.stream().anyMatch(BackupJob::enabled);
  }

  private void compare() {
    if (before.targets().isEmpty() && after.targets().isEmpty()) {
      return;
    }
    if (after.targets().isEmpty()) {
      guest.worse(
          Topic.BACKUP_JOBS,
          "no longer backed up: " + reasons(before.jobs()),
          Approval.of("take it out of its only backup job", "leave {} without a backup job")
              .about("no-job"));
    } else if (before.targets().isEmpty()) {
      guest.note(Topic.BACKUP_JOBS, Direction.BETTER, "now backed up by " + names(after.jobs()));
    } else {
      storages();
      interval();
    }
  }

  private void storages() {
    var lost = new TreeSet<>(before.targets().keySet());
    lost.removeAll(after.targets().keySet());
    var gained = new TreeSet<>(after.targets().keySet());
    gained.removeAll(before.targets().keySet());
    if (lost.size() <= gained.size()
        && after.onlyOnOwnStorage(guest.after().inventory(), guest.will())
        && !lost.isEmpty()) {
      String place = storages(after.targets().keySet());
      guest.worse(
          Topic.BACKUP_JOBS,
          "only backed up to " + place + ", which it serves itself",
          Approval.of("back {} up only to " + place + ", which it serves itself")
              .about("own-storage", after.targets().keySet()));
    } else if (lost.size() > gained.size()) {
      List<BackupJob> jobs = lost.stream().flatMap(one -> before.on(one).jobs().stream()).toList();
      guest.worse(
          Topic.BACKUP_JOBS,
          "no longer backed up to " + storages(lost) + ": " + reasons(jobs),
          Approval.of("stop backing {} up to " + storages(lost)).about("fewer-storages", lost));
    } else if (!lost.isEmpty() && BackupOutlook.isShorter(reach(after), reach(before))) {
      String figures =
          "reach back "
              + RetentionChange.figures(Objects.requireNonNull(reach(after)), reach(before));
      guest.worse(
          Topic.BACKUP_RETENTION,
          "backed up to "
              + storages(gained)
              + " instead of "
              + storages(lost)
              + ", where backups "
              + figures,
          Approval.of("back {} up to " + storages(gained) + ", where backups " + figures)
              .about("shorter", gained, String.valueOf(reach(after))));
    } else if (!lost.isEmpty()) {
      guest.note(
          Topic.BACKUP_JOBS, "backed up to " + storages(gained) + " instead of " + storages(lost));
    } else if (!gained.isEmpty()) {
      guest.note(Topic.BACKUP_JOBS, Direction.BETTER, "also backed up to " + storages(gained));
    }
  }

  /** Returns how far the backups reach back on the best storage; null if it keeps all, or may. */
  private @Nullable Duration reach(GuestJobs jobs) {
    Duration longest = Duration.ZERO;
    for (GuestJobs.Target target : jobs.targets().values()) {
      Duration reach = outlook.reach(target.schedules(), target.allPruning().values());
      if (reach == null) {
        return null;
      }
      longest = reach.compareTo(longest) > 0 ? reach : longest;
    }
    return longest;
  }

  private static String storages(Collection<String> ids) {
    return SpelledNumbers.list(ids, RetentionChange::name);
  }

  private void interval() {
    Set<String> schedules = schedules(after);
    if (schedules.equals(schedules(before))) {
      return;
    }
    Duration was = outlook.interval(schedules(before));
    Duration will = outlook.interval(schedules);
    if (was != null && will == null) {
      guest.worse(
          Topic.BACKUP_INTERVAL,
          "no longer backed up regularly: the schedule has no further runs",
          Approval.of("end the regular backups of {}").about("never"));
    } else if (was != null && will != null && BackupOutlook.isShorter(was, will)) {
      String figures = SpelledTime.roughly(will) + " instead of " + SpelledTime.roughly(was);
      guest.worse(
          Topic.BACKUP_INTERVAL,
          "the time between backups is up to " + figures,
          Approval.of("back {} up less often (" + figures + ")").about("less-often", schedules));
    } else if (was != null && will != null && BackupOutlook.isShorter(will, was)) {
      guest.note(
          Topic.BACKUP_INTERVAL,
          Direction.BETTER,
          "the time between backups is at most "
              + SpelledTime.roughly(will)
              + " instead of "
              + SpelledTime.roughly(was));
    }
  }

  private static Set<String> schedules(GuestJobs jobs) {
    return jobs.jobs().stream().map(BackupJob::schedule).collect(Collectors.toSet());
  }

  private static String names(List<BackupJob> jobs) {
    return SpelledNumbers.list(jobs, BackupJob::id);
  }

  private static String failure(GuestJobs jobs) {
    var first = jobs.failing().firstEntry();
    return first.getKey() + " can't run, because " + first.getValue();
  }

  private String reasons(List<BackupJob> jobs) {
    return jobs.stream().map(this::reason).collect(Collectors.joining(", and "));
  }

  /** Says why a job no longer backs the guest up to its former storage. */
  private String reason(BackupJob old) {
    String id = old.id();
    BackupJob job = guest.after().inventory().cluster().backups().job(id);
    if (job == null || !job.enabled()) {
      return id + (job == null ? " is removed" : " is disabled");
    }
    BackupSelection selection = job.selection();
    ObservedGuest will = guest.will();
    if (after.failing().containsKey(id)) {
      return id + " can't run, because " + after.failing().get(id);
    } else if (selection.covers(will)) {
      return id + " writes to " + RetentionChange.name(job.storage());
    } else if (selection.node() != null && !selection.node().equals(will.node())) {
      return id + " only runs on " + selection.node();
    } else if (selection.pool() != null) {
      return id + " covers the pool " + selection.pool();
    }
    return selection.all() ? "excluded from " + id : "no longer listed in " + id;
  }
}
