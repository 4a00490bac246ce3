package pivm.engine.report;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.stream.Stream;
import pivm.engine.model.backup.BackupOutlook;
import pivm.engine.model.backup.BackupStatus;
import pivm.engine.model.backup.GuestBackup;
import pivm.engine.model.backup.GuestJobs;
import pivm.engine.model.backupserver.SecondCopies;
import pivm.engine.model.backupserver.ServerJob;
import pivm.engine.model.backupserver.ServerState;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.Storage;
import pivm.engine.text.SpelledTime;
import pivm.proxmox.json.Json;

/** Describes second copies, and what backup servers do with the backups. */
public record BackupServerText(DateText dates, BackupStatus status, SecondCopies copies) {
  /**
   * {@code nas}, with the date if it is behind; {@code none seen} or {@code not read}; empty
   * without a backup.
   */
  public String secondCopy(GuestBackup guest) {
    GuestBackup.Backup last = guest.last();
    SecondCopies.Copy copy = copies.of(guest);
    if (guest.all().isEmpty()) {
      return "";
    }
    if (copy == null) {
      return copies.isRead(guest, status) ? "none seen" : "not read";
    }
    return copy.place()
        + ((last == null || copy.at().isBefore(last.at())) ? ", " + dates.moment(copy.at()) : "");
  }

  /** Returns a guest's backups as JSON, with its second copy. */
  public Json.Obj json(GuestBackup guest) {
    SecondCopies.Copy copy = copies.of(guest);
    Json.Builder form =
        copy == null
            ? Json.object().put("state", copies.isRead(guest, status) ? "none_seen" : "not_read")
            : Json.object()
                .put("state", "seen")
                .put("place", copy.place())
                .put("at", copy.at().toString());
    return BackupJson.of(guest).with("second_copy", form.build());
  }

  /** Says how far the servers' prune jobs let backups reach back, and which jobs they lack. */
  public static List<String> jobs(Inventory seen) {
    var lines = new LinkedHashSet<String>();
    var outlook = new BackupOutlook();
    for (Storage storage : seen.storages().values()) {
      ServerState server = seen.cluster().backups().serverOf(storage);
      if (server == null) {
        continue;
      }
      String start = "On " + storage.id() + ", ";
      server
          .pruning()
          .forEach((job, retention) -> lines.add(start + job + " prunes to " + retention + "."));
      seen.guests().values().stream()
          .map(guest -> GuestJobs.of(seen, guest).on(storage.id()))
          .flatMap(target ->
              Stream.ofNullable(outlook.reach(target.schedules(), target.allPruning().values())))
          .distinct()
          .sorted()
          .map(SpelledTime::roughly)
          .distinct()
          .reduce((one, other) -> one + " or " + other)
          .ifPresent(reach -> lines.add(start + "backups reach back up to " + reach + "."));
      if (server.jobs(ServerJob.Kind.VERIFICATION).stream().noneMatch(ServerJob::isScheduled)) {
        lines.add(start + "no verification job is scheduled, so damage may go unnoticed.");
      }
      if (server.jobs(ServerJob.Kind.GARBAGE_COLLECTION).stream()
          .noneMatch(ServerJob::isScheduled)) {
        lines.add(start + "no garbage collection is scheduled, so pruning frees no space.");
      }
    }
    return List.copyOf(lines);
  }
}
