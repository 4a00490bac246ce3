package pivm.engine.report;

import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.backup.BackupGap;
import pivm.engine.model.backup.BackupStatus;
import pivm.engine.model.backup.GuestBackup;
import pivm.engine.model.backup.GuestBackup.State;
import pivm.engine.model.backup.JobContent;
import pivm.engine.model.backup.Retention;
import pivm.engine.model.inventory.BackupJob;
import pivm.engine.model.inventory.Storage;
import pivm.engine.model.plan.CountedNouns;

/** Describes the backups of guests. */
public record BackupText(DateText dates) {
  private static final int MOST_NAMES = 4;

  /** {@code 38 of 40 guests have a current backup.} */
  public String summary(BackupStatus status) {
    long all = status.guests().values().stream().filter(one -> !one.exempt()).count();
    long current =
        status.in(State.CURRENT).stream()
            .filter(one -> !one.flaws().containsKey(BackupGap.NO_DISKS))
            .count();
    List<JobContent> jobs = status.jobs();
    String count =
        all > 0 && current == all
            ? (all == 1 ? "The only guest has" : "All " + all + " guests have")
                + " a current backup."
            : current
                + " of "
                + CountedNouns.of(all, "guest")
                + (all == 1 || current == 1 ? " has" : " have")
                + " a current backup.";
    int unknown = status.in(State.UNKNOWN).size();
    return (unknown > 0 && unknown >= all
            ? "No guest's backups can be checked."
            : count + (unknown == 0 ? "" : " That is unknown for " + unknown + " more."))
        + (jobs != null && jobs.stream().noneMatch(one -> one.job().enabled())
            ? " No backup job is enabled."
            : "");
  }

  /** {@code 2 guests are in no backup job}. */
  public static String gap(BackupGap gap, int guests) {
    return switch (gap) {
      case FAILED_REHEARSAL ->
          CountedNouns.of(guests, "guest") + " failed to come back in the last rehearsal";
      case NO_JOB -> CountedNouns.of(guests, "guest is", "guests are") + " in no backup job";
      case NO_DISKS ->
          CountedNouns.of(guests, "guest is", "guests are") + " backed up without any disk";
      case UNUSABLE_STORAGE ->
          CountedNouns.of(guests, "guest has", "guests have")
              + " a backup job that can't use its storage";
      case OWN_STORAGE ->
          CountedNouns.of(guests, "guest is", "guests are")
              + " only backed up to a storage that the guest itself serves";
      case DAMAGED ->
          "the newest backup of " + CountedNouns.of(guests, "guest") + " failed its verification";
      case PRUNED_EARLY ->
          CountedNouns.of(guests, "guest has", "guests have")
              + " a backup job that prunes the backups of another";
      case OVERDUE ->
          CountedNouns.of(guests, "backup is", "backups are") + " older than the job allows";
      case NO_BACKUP_YET ->
          CountedNouns.of(guests, "guest waits for its", "guests wait for their")
              + " first scheduled backup";
      case UNPROVEN -> CountedNouns.of(guests, "backup was", "backups were") + " never proven";
    };
  }

  /**
   * Returns one sentence, without a full stop, for each kind of gap and for anything that is
   * unknown. The list is empty if all is well.
   */
  public static List<String> gaps(BackupStatus status) {
    return gaps(status, EnumSet.allOf(BackupGap.class));
  }

  /** Like {@link #gaps}, without the standing advice to rehearse. */
  public static List<String> withoutUnproven(BackupStatus status) {
    return gaps(status, EnumSet.complementOf(EnumSet.of(BackupGap.UNPROVEN)));
  }

  public static List<String> gaps(BackupStatus status, Set<BackupGap> kinds) {
    List<String> gaps = new ArrayList<>();
    for (BackupGap gap : kinds) {
      List<GuestBackup> guests = status.having(gap);
      if (!guests.isEmpty()) {
        gaps.add(
            gap(gap, guests.size())
                + (guests.size() > 1 && guests.size() == status.guests().size()
                    ? ""
                    : ": "
                        + NameList.some(guests.stream().map(BackupText::name).toList(), MOST_NAMES))
                + cause(gap, guests));
      }
    }
    int unknown = status.in(State.UNKNOWN).size();
    if (unknown > 0) {
      gaps.add(
          CountedNouns.of(unknown, "guest's backups", "guests' backups")
              + " can't be checked: "
              + whyUnknown(status));
    }
    return gaps;
  }

  /** Returns the main reason why the state of some guests' backups isn't known. */
  public static String whyUnknown(BackupStatus status) {
    if (!status.unread().isEmpty()) {
      return status.unread().getFirst().subject() + ": " + status.unread().getFirst().reason();
    }
    if (status.jobs() == null) {
      return "reading the backup jobs requires Sys.Audit";
    }
    if (status.in(State.UNKNOWN).stream()
        .allMatch(one -> one.flaws().containsKey(BackupGap.UNUSABLE_STORAGE))) {
      return "their storage can't be used";
    }
    return status.in(State.UNKNOWN).stream()
            .allMatch(one ->
                one.last() != null
                    && one.jobs().stream().anyMatch(job -> job.times(ZoneOffset.UTC) == null))
        ? "PIVM can't read their job's schedule"
        : "Proxmox only lists them for users with VM.Backup";
  }

  /** Like {@link #gaps}, but if there are no gaps, returns a sentence that says so. */
  public static List<String> coverage(BackupStatus status) {
    List<String> gaps = gaps(status);
    return gaps.isEmpty() && !status.guests().isEmpty()
        ? List.of("all are current, and every guest has passed a rehearsal")
        : gaps;
  }

  /** Returns a guest's name, or its VMID if it has none. */
  public static String name(GuestBackup one) {
    return one.guest().nameOrVmid();
  }

  /**
   * {@code 17 Dec 03:10}, {@code failed} or {@code never}; empty for a guest without a known
   * backup.
   */
  public String proven(GuestBackup guest) {
    Instant proven = guest.proven();
    if (guest.rehearsal() != null && guest.rehearsal().failed()) {
      return "failed";
    }
    return proven != null ? dates.moment(proven) : guest.last() == null ? "" : "never";
  }

  /** Describes what is wrong with a guest's backups; empty if they are current. */
  public String state(GuestBackup guest) {
    return guest.exempt()
        ? "none wanted"
        : Stream.concat(Stream.of(age(guest)), guest.flaws().values().stream())
            .filter(words -> !words.isEmpty())
            .collect(Collectors.joining("; "));
  }

  private String age(GuestBackup guest) {
    var missed = guest.missed();
    boolean disabled = guest.flaws().containsKey(BackupGap.NO_JOB);
    return switch (guest.state()) {
      case NOT_BACKED_UP -> disabled ? "no backup" : "no backup, and not in any job";
      case NO_BACKUP_YET -> "no backup yet";
      case OVERDUE -> "overdue" + (missed == null ? "" : " since " + dates.moment(missed));
      case NO_JOB -> disabled ? "" : "in no job";
      case UNKNOWN -> "not known";
      case CURRENT -> "";
    };
  }

  /** Returns the heading for the guests that are in a given state. */
  public static String heading(State state) {
    return switch (state) {
      case NOT_BACKED_UP -> "No backup, and not in any job";
      case NO_BACKUP_YET -> "In a backup job, but not backed up yet";
      case OVERDUE -> "Last backup older than the job allows";
      case NO_JOB -> "Not in any job, so no new backups are made";
      case UNKNOWN -> "Not known";
      case CURRENT -> "Current";
    };
  }

  /** {@code 17 Dec 02:00}; {@code none} if there is none, {@code ?} if that isn't known. */
  public String last(GuestBackup guest) {
    var last = guest.last();
    return last == null ? guest.state() == State.UNKNOWN ? "?" : "none" : dates.moment(last.at());
  }

  /** {@code 21:00 to nas: 38 guests}. */
  public static String job(JobContent content) {
    BackupJob job = content.job();
    List<String> words = new ArrayList<>();
    words.add(job.schedule().isEmpty() ? job.id() : job.schedule());
    if (!job.storage().isEmpty()) {
      words.add("to " + job.storage());
    }
    return String.join(" ", words)
        + ": "
        + CountedNouns.of(content.guests().size(), "guest")
        + (job.enabled() ? "" : ", disabled");
  }

  /**
   * Says which backups a job keeps. Its own retention comes first, then its storage's.
   *
   * @param storage null if it isn't known
   */
  public static String retention(BackupJob job, @Nullable Storage storage) {
    Retention own = Retention.read(job.fields().get(Retention.FIELD));
    Retention inherited =
        storage == null ? null : Retention.read(storage.fields().get(Retention.FIELD));
    if (!job.prunes()) {
      return "deletes no backups";
    }
    return own != null
        ? "keeps " + own.words()
        : inherited != null
            ? "keeps " + inherited.words() + ", as set on " + job.storage()
            : "has no retention of its own";
  }

  /**
   * Returns the first reason in parentheses, if a job is disabled or can't use its storage; else an
   * empty text.
   */
  public static String cause(BackupGap gap, List<GuestBackup> guests) {
    return guests.stream()
        .filter(one ->
            (gap == BackupGap.UNUSABLE_STORAGE || gap == BackupGap.NO_JOB)
                && one.flaws().containsKey(gap))
        .findFirst()
        .map(one ->
            " ("
                + (gap == BackupGap.NO_JOB && guests.size() > 1 ? name(one) + ": " : "")
                + one.flaws().get(gap)
                + ")")
        .orElse("");
  }
}
