package pivm.engine.observe;

import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BinaryOperator;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.backup.BackupJob;
import pivm.engine.model.backup.BackupStatus;
import pivm.engine.model.backup.GuestBackup.Backup;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.StoragePlace;
import pivm.engine.model.inventory.UnreadPart;
import pivm.engine.rails.backup.BackupName;
import pivm.proxmox.ApiCall;
import pivm.proxmox.Proxmox;
import pivm.proxmox.json.Json;

/**
 * Reads backup jobs and backups: one call for the jobs, one for each job, and one for each storage
 * that holds backups.
 */
public final class BackupReader {
  private final Proxmox proxmox;

  public BackupReader(Proxmox proxmox) {
    this.proxmox = proxmox;
  }

  /** Reads the backups of all guests. */
  public BackupStatus read(Inventory seen, Instant now, ZoneId zone) {
    List<UnreadPart> unread = Collections.synchronizedList(new ArrayList<>());
    List<BackupJob> jobs = jobs(unread);
    return BackupStatus.of(seen, jobs, own(backups(seen, null, unread), seen), unread, now, zone);
  }

  /** Leaves out the backups that belong to earlier guests with the same VMIDs. */
  private List<Backup> own(List<Backup> all, Inventory seen) {
    List<Backup> fitting =
        all.stream()
            .filter(one -> {
              ObservedGuest guest = seen.guest(one.vmid());
              return guest != null && BackupName.mayHold(guest.type(), one.volume());
            })
            .toList();
    Map<Integer, Instant> creationTimes =
        CreationTimes.read(
            proxmox,
            seen,
            fitting.stream()
                .collect(
                    Collectors.toMap(
                        Backup::vmid,
                        Backup::at,
                        BinaryOperator.maxBy(Comparator.<Instant>naturalOrder()))));
    return fitting.stream()
        .filter(one -> !one.at().isBefore(creationTimes.getOrDefault(one.vmid(), Instant.MIN)))
        .toList();
  }

  /** Reads the backups of one guest, newest first. */
  public List<Backup> of(int vmid, Inventory seen, List<UnreadPart> unread) {
    return backups(seen, vmid, unread).stream()
        .filter(one -> one.vmid() == vmid)
        .sorted(Comparator.comparing(Backup::at).reversed())
        .toList();
  }

  private @Nullable List<BackupJob> jobs(List<UnreadPart> unread) {
    List<Json.Obj> all =
        ClusterAnswers.tolerate(
            proxmox, ApiCall.get("/cluster/backup"), "backup jobs", unread, Json::objects);
    if (all == null) {
      return null;
    }
    List<BackupJob> jobs = new ArrayList<>();
    for (Json.Obj one : all) {
      String id = one.text("id", "");
      Json answer =
          ClusterAnswers.tolerate(
              proxmox,
              ApiCall.get("/cluster/backup/" + id + "/included_volumes"),
              "guests of backup job " + id,
              unread,
              found -> found);
      if (answer == null) {
        return null;
      }
      jobs.add(job(one, answer.asObject().get("children").objects()));
    }
    return jobs;
  }

  private static BackupJob job(Json.Obj job, List<Json.Obj> guests) {
    var excluded = new TreeMap<Integer, List<String>>();
    for (Json.Obj guest : guests) {
      excluded.put(
          (int) guest.integer("id", 0),
          guest.get("children").objects().stream()
              .filter(volume -> !volume.flag("included") && !isMedium(volume))
              .map(volume -> volume.text("id", ""))
              .toList());
    }
    return new BackupJob(
        job.text("id", ""),
        job.integer("enabled", 1) != 0,
        job.text("schedule", ""),
        job.text("storage", ""),
        excluded);
  }

  /** CD-ROM media and cloud-init drives don't hold any of the guest's data. */
  private static boolean isMedium(Json.Obj volume) {
    String name = volume.text("name", "");
    return name.isEmpty()
        || name.equals("none")
        || name.equals("cdrom")
        || name.endsWith(".iso")
        || name.contains("cloudinit");
  }

  /**
   * @param vmid null for all guests
   */
  private List<Backup> backups(Inventory seen, @Nullable Integer vmid, List<UnreadPart> unread) {
    List<StoragePlace> places =
        StoragePlace.of(seen).stream()
            .filter(place -> BackupStatus.holdsBackups(place.storage()))
            .toList();
    seen.nodes()
        .values()
        .forEach(node -> {
          boolean local =
              seen.storages().values().stream()
                  .anyMatch(one ->
                      BackupStatus.holdsBackups(one) && !one.shared() && one.onNode(node.name()));
          if (!node.online() && local) {
            unread.add(UnreadPart.offline("backups on " + node.name(), "it is offline"));
          }
        });
    List<List<Backup>> found = ParallelReads.mapSlow(places, place -> of(place, vmid, unread));
    return found.stream().flatMap(List::stream).toList();
  }

  private List<Backup> of(StoragePlace place, @Nullable Integer vmid, List<UnreadPart> unread) {
    String storage = place.storage().id();
    ApiCall call =
        ApiCall.get("/nodes/" + place.node() + "/storage/" + storage + "/content")
            .with("content", "backup");
    List<Backup> found =
        ClusterAnswers.tolerate(
            proxmox,
            vmid == null ? call : call.with("vmid", vmid),
            "backups on " + storage + (place.storage().shared() ? "" : " of " + place.node()),
            unread,
            answer ->
                answer.objects().stream()
                    .filter(BackupReader::isUsable)
                    .map(BackupReader::backup)
                    .toList());
    return found == null ? List.of() : found;
  }

  /** A backup server marks damaged backups when it verifies them. */
  private static boolean isUsable(Json.Obj row) {
    return !"failed".equals(row.get("verification").asObject().text("state", ""));
  }

  private static Backup backup(Json.Obj row) {
    return new Backup(
        row.text("volid", ""),
        (int) row.integer("vmid", 0),
        Instant.ofEpochSecond(row.integer("ctime", 0)),
        row.integer("size", 0));
  }
}
