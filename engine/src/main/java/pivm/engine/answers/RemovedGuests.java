package pivm.engine.answers;

import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.engine.kinds.guest.GuestChoice;
import pivm.engine.kinds.guest.restore.FoundBackup;
import pivm.engine.kinds.guest.restore.RestoreOptions;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.GuestSelector;
import pivm.engine.observe.Observer;
import pivm.engine.observe.ParallelReads;
import pivm.engine.observe.SavedConfig;
import pivm.engine.plan.ClusterSession;
import pivm.engine.rails.backup.BackupName;
import pivm.engine.rails.backup.WayBack;
import pivm.engine.request.Request;
import pivm.proxmox.GuestType;
import pivm.proxmox.config.GuestConfig;

/** Finds a guest that no longer exists by the name in its backups. */
public record RemovedGuests(ClusterSession manager) {

  /**
   * Returns the request that restores a guest, whether it exists or not.
   *
   * @param word a VMID, name or other search term
   * @throws PivmException unless it selects one guest
   */
  public static Query.Brief<Request.Restore> restoring(String word, RestoreOptions options) {
    return (cluster, _) -> new RemovedGuests(cluster).restore(word, options);
  }

  /** Returns the VMID of a guest, or the one that it had. */
  public static Query.Brief<Integer> vmid(String word) {
    var anyVmid = new RestoreOptions(null, null, null, null, null, null).asCopy();
    return (cluster, _) -> new RemovedGuests(cluster).restore(word, anyVmid).vmid();
  }

  private Request.Restore restore(String word, RestoreOptions options) {
    try {
      return new Request.Restore(manager.guest(word), options);
    } catch (PivmException unknown) {
      if (unknown.getCause() instanceof GuestChoice.NoSuchGuest
          && GuestSelector.of(word) instanceof GuestSelector.Name name
          && name.exact()) {
        return fromBackups(name.pattern(), options);
      }
      throw unknown;
    }
  }

  private Request.Restore fromBackups(String name, RestoreOptions options) {
    Observer observer = manager.connection().observer();
    Inventory seen = observer.outline();
    StoredFiles stored = StoredFiles.read(observer, seen, Set.of("backup"));
    Map<Integer, List<StoredFiles.Item>> byVmid =
        stored.files().stream()
            .filter(one ->
                one.volume().usableBackup()
                    && FoundBackup.isWanted(one.volume(), one.owner(), null, options))
            .sorted(Comparator.comparingLong(one -> -one.volume().created()))
            .collect(
                Collectors.groupingBy(StoredFiles.Item::owner, TreeMap::new, Collectors.toList()));
    byVmid.remove(0);
    List<StoredFiles.Item> found =
        ParallelReads.mapSlow(
                List.copyOf(byVmid.values()), backups -> latestOf(name, backups, seen))
            .stream()
            .flatMap(Optional::stream)
            .toList();
    stored
        .unread()
        .forEach(part ->
            manager
                .workspace()
                .remark(
                    "warning: incomplete search for "
                        + name
                        + ": "
                        + part.subject()
                        + ", "
                        + part.reason()));
    if (found.isEmpty()) {
      throw refusal(
          "There is no guest " + name + ", and no matching backup was found",
          Stream.of(
              "Backups without that name in their notes weren't searched, except the latest of each unused VMID.",
              "To list all guests: pivm guest list",
              "To list all backups: pivm backup list"));
    }
    Stream<String> commands = found.stream().map(one -> command(one, options, seen));
    if (found.size() > 1) {
      throw refusal(
          "There is no guest " + name + ", but backups of several VMIDs have that name", commands);
    }
    StoredFiles.Item backup = found.getFirst();
    int vmid = backup.owner();
    boolean taken = isTaken(vmid, seen);
    if (taken && options.as() == null) {
      throw refusal(
          name
              + " had the VMID "
              + vmid
              + ", which now belongs to "
              + seen.subject(vmid, manager.declared().guests().guest(vmid)).text(),
          commands);
    }
    // If the planner chooses the backup, it also names a newer one that is damaged.
    boolean latest = byVmid.getOrDefault(vmid, List.of()).indexOf(backup) == 0;
    return new Request.Restore(
        vmid, latest && !taken ? options : options.from(backup.volume().id()));
  }

  /**
   * Only its configuration proves whose a backup is. Reading that is slow, so this only opens the
   * latest backup of an unused VMID, and the latest that has the name in its notes.
   *
   * @param backups those of one VMID, newest first
   */
  private Optional<StoredFiles.Item> latestOf(
      String name, List<StoredFiles.Item> backups, Inventory seen) {
    Pattern word = Pattern.compile("(?i)(?<![\\w.-])" + Pattern.quote(name) + "(?![\\w.-])");
    return Stream.concat(
            backups.stream().limit(1).filter(one -> seen.guest(one.owner()) == null),
            backups.stream()
                .filter(one -> word.matcher(Objects.toString(one.volume().notes(), "")).find())
                .limit(1))
        .distinct()
        .filter(one -> name.equalsIgnoreCase(nameIn(one)))
        .findFirst();
  }

  private @Nullable String nameIn(StoredFiles.Item backup) {
    String id = backup.volume().id();
    GuestType type = BackupName.type(id);
    GuestConfig saved = SavedConfig.in(manager.connection().proxmox(), id, type, backup.listedOn());
    return saved == null ? null : saved.name();
  }

  private boolean isTaken(int vmid, Inventory seen) {
    DesiredGuest entry = manager.declared().guests().guest(vmid);
    return seen.guest(vmid) != null || (entry != null && entry.hostname() != null);
  }

  private String command(StoredFiles.Item backup, RestoreOptions options, Inventory seen) {
    String as =
        options.as() == null && isTaken(backup.owner(), seen) ? RestoreOptions.NEXT : options.as();
    return "To restore the backup of %s: pivm guest restore %d --backup %s%s"
        .formatted(
            WayBack.time(Instant.ofEpochSecond(backup.volume().created())),
            backup.owner(),
            backup.volume().id(),
            as == null ? "" : " --as " + as);
  }

  private static PivmException refusal(String reason, Stream<String> advice) {
    return new PivmException(
        ExitCode.FAILED,
        Stream.concat(Stream.of(reason + ". Nothing was changed."), advice).toList(),
        null);
  }
}
