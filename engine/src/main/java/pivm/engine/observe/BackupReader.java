package pivm.engine.observe;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BinaryOperator;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.backup.BackupStatus;
import pivm.engine.model.backup.GuestBackup.Backup;
import pivm.engine.model.backup.JobContent;
import pivm.engine.model.inventory.BackupJob;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.Storage;
import pivm.engine.model.inventory.StoragePlace;
import pivm.engine.model.inventory.Subject;
import pivm.engine.model.inventory.UnreadPart;
import pivm.engine.rails.backup.BackupName;
import pivm.engine.rails.rebuild.BackupPlace;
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

  /** Provides the backups on a storage, either by listing them or from an earlier listing. */
  public interface Listings {
    /** Returns null if the storage can't be listed. */
    @Nullable List<Backup> of(Storage storage, Supplier<@Nullable List<Backup>> listing);
  }

  /** Reads the backups of all guests, unless the listings have them already. */
  public BackupStatus read(Inventory seen, Instant now, Listings listings) {
    List<UnreadPart> unread = Collections.synchronizedList(new ArrayList<>());
    List<JobContent> jobs = jobs(unread);
    List<Backup> all = backups(seen, unread, listings);
    List<Backup> backups = new ArrayList<>(own(all, seen));
    all.stream().filter(one -> seen.guest(one.vmid()) == null).forEach(backups::add);
    return BackupStatus.of(withDefaults(seen, jobs), jobs, backups, unread, now);
  }

  /** Reads the backups of the existing guests, by the place where they are. */
  public List<BackupPlace> byPlace(Inventory seen, Listings listings) {
    List<StoragePlace> places = places(seen);
    List<Optional<List<Backup>>> listed =
        ParallelReads.mapSlow(
            places,
            place ->
                Optional.ofNullable(
                    listings.of(place.storage(), () -> of(place, new ArrayList<>()))));
    Set<Backup> own =
        Set.copyOf(
            own(listed.stream().flatMap(Optional::stream).flatMap(List::stream).toList(), seen));
    List<BackupPlace> found = new ArrayList<>();
    for (int i = 0; i < places.size(); i++) {
      found.add(
          new BackupPlace(
              places.get(i).storage().id(),
              places.get(i).node(),
              listed.get(i).map(all -> byGuest(all.stream().filter(own::contains))).orElse(null)));
    }
    for (Storage storage : seen.storages().values()) {
      if (BackupStatus.holdsBackups(storage)
          && (!storage.shared()
              || found.stream().noneMatch(one -> one.storage().equals(storage.id())))) {
        seen.nodes().keySet().stream()
            .filter(node -> storage.onNode(node) && !seen.online(node))
            .forEach(node -> found.add(new BackupPlace(storage.id(), node, null)));
      }
    }
    return found;
  }

  private static Map<Integer, List<Storage.Volume>> byGuest(Stream<Backup> backups) {
    return backups.collect(
        Collectors.groupingBy(
            Backup::vmid, Collectors.mapping(BackupReader::volume, Collectors.toList())));
  }

  private static Storage.Volume volume(Backup one) {
    return new Storage.Volume(
        one.volume(),
        "backup",
        one.vmid(),
        one.size(),
        "",
        one.at().getEpochSecond(),
        null,
        null,
        false,
        one.damaged(),
        one.key(),
        false,
        null);
  }

  private Inventory withDefaults(Inventory seen, @Nullable List<JobContent> jobs) {
    if (jobs == null || jobs.isEmpty()) {
      return seen;
    }
    boolean zoneOnly = jobs.size() == 1 && !jobs.getFirst().job().storage().isEmpty();
    return NodeDefaultsReading.completed(proxmox, seen, seen.nodes().keySet(), zoneOnly);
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

  /**
   * Reads the backups of one guest with their notes, newest first.
   *
   * @param unread is filled by several threads
   */
  public List<Storage.Volume> volumes(int vmid, Inventory seen, List<UnreadPart> unread) {
    return byPlace(vmid, seen, unread).values().stream()
        .flatMap(List::stream)
        .sorted(Comparator.comparingLong(Storage.Volume::created).reversed())
        .toList();
  }

  /** Does the same, by the places where they are. */
  public Map<StoragePlace, List<Storage.Volume>> byPlace(
      int vmid, Inventory seen, List<UnreadPart> unread) {
    noteOffline(seen, unread);
    List<StoragePlace> places = places(seen);
    List<List<Storage.Volume>> listed =
        ParallelReads.mapSlow(
            places,
            place ->
                Objects.requireNonNullElse(list(place, vmid, unread), List.<Storage.Volume>of()));
    var found = new LinkedHashMap<StoragePlace, List<Storage.Volume>>();
    for (int i = 0; i < places.size(); i++) {
      found.put(
          places.get(i),
          listed.get(i).stream().filter(one -> Objects.equals(one.owner(), vmid)).toList());
    }
    return found;
  }

  private @Nullable List<JobContent> jobs(List<UnreadPart> unread) {
    List<Json.Obj> all =
        ClusterAnswers.tolerate(
            proxmox, ApiCall.get("/cluster/backup"), "backup jobs", unread, Json::objects);
    if (all == null) {
      return null;
    }
    List<JobContent> jobs = new ArrayList<>();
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

  private static JobContent job(Json.Obj job, List<Json.Obj> guests) {
    var disks = new TreeMap<Integer, JobContent.Disks>();
    for (Json.Obj guest : guests) {
      disks.put(
          (int) guest.integer("id", 0),
          new JobContent.Disks(disks(guest, true), disks(guest, false)));
    }
    return new JobContent(BackupJob.of(job.text("id", ""), FieldTexts.of(job)), disks);
  }

  /** EFI variables and TPM state don't count as included disks, because they hold no data. */
  private static List<String> disks(Json.Obj guest, boolean included) {
    return guest.get("children").objects().stream()
        .filter(volume -> volume.flag("included") == included && !isMedium(volume))
        .map(volume -> volume.text("id", ""))
        .filter(id -> !included || !(id.endsWith("efidisk0") || id.endsWith("tpmstate0")))
        .toList();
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

  private static void noteOffline(Inventory seen, List<UnreadPart> unread) {
    seen.nodes()
        .values()
        .forEach(node -> {
          boolean local =
              seen.storages().values().stream()
                  .anyMatch(one ->
                      BackupStatus.holdsBackups(one) && !one.shared() && one.onNode(node.name()));
          if (!node.online() && local) {
            unread.add(
                UnreadPart.offline(Subject.plain("backups on " + node.name()), "it is offline"));
          }
        });
  }

  private List<Backup> backups(Inventory seen, List<UnreadPart> unread, Listings listings) {
    noteOffline(seen, unread);
    List<List<Backup>> found =
        ParallelReads.mapSlow(
            places(seen),
            place ->
                Objects.requireNonNullElse(
                    listings.of(place.storage(), () -> of(place, unread)), List.<Backup>of()));
    return found.stream().flatMap(List::stream).toList();
  }

  private static List<StoragePlace> places(Inventory seen) {
    return StoragePlace.of(seen).stream()
        .filter(place -> BackupStatus.holdsBackups(place.storage()))
        .toList();
  }

  private @Nullable List<Backup> of(StoragePlace place, List<UnreadPart> unread) {
    List<Storage.Volume> volumes = list(place, null, unread);
    return volumes == null ? null : volumes.stream().map(BackupReader::backup).toList();
  }

  private @Nullable List<Storage.Volume> list(
      StoragePlace place, @Nullable Integer vmid, List<UnreadPart> unread) {
    String storage = place.storage().id();
    ApiCall call =
        ApiCall.get("/nodes/" + place.node() + "/storage/" + storage + "/content")
            .with("content", "backup");
    return ClusterAnswers.tolerate(
        proxmox,
        vmid == null ? call : call.with("vmid", vmid),
        "backups on " + storage + (place.storage().shared() ? "" : " of " + place.node()),
        unread,
        answer ->
            answer.objects().stream()
                .map(VolumeReading::of)
                .filter(volume -> !volume.unfinished())
                .toList());
  }

  private static Backup backup(Storage.Volume volume) {
    return new Backup(
        volume.id(),
        Objects.requireNonNullElse(volume.owner(), 0),
        Instant.ofEpochSecond(volume.created()),
        volume.size(),
        volume.damaged(),
        volume.key());
  }
}
