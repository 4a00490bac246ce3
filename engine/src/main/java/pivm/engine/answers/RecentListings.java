package pivm.engine.answers;

import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BinaryOperator;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import pivm.engine.connect.ClusterConnection;
import pivm.engine.model.backup.GuestBackup.Backup;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.Storage;
import pivm.engine.model.inventory.TextDigest;
import pivm.engine.observe.BackupReader;
import pivm.engine.rails.backup.BackupName;
import pivm.engine.store.CachedDocument;
import pivm.engine.store.Store;
import pivm.proxmox.GuestType;
import pivm.proxmox.ProxmoxException;
import pivm.proxmox.TaskQuery;

/**
 * Remembers each guest's newest backup on each backup server. A server reads a file for every
 * backup that it lists, which takes minutes if it holds many. A listing is used again for up to an
 * hour, unless a node has made or deleted a backup since.
 *
 * @param reuse false to list every server, and only remember the result
 */
record RecentListings(
    ClusterConnection connection, Store store, Inventory seen, Instant now, boolean reuse)
    implements BackupReader.Listings {
  private static final Duration LONGEST = Duration.ofHours(1);
  private static final Set<String> TASKS = Set.of("vzdump", "imgdel", "prunebackups");
  private static final int MOST_TASKS = 1000;

  /** Tasks are found by their start, and a job's task may have been running for this long. */
  private static final Duration LONGEST_TASK = Duration.ofDays(2);

  /**
   * @param source the storage's definition and the reader, which together determine what is listed
   */
  record Listing(String source, Instant at, List<Backup> newest) {}

  @Override
  public @Nullable List<Backup> of(Storage storage, Supplier<@Nullable List<Backup>> listing) {
    if (!storage.isBackupServer()) {
      return listing.get();
    }
    var document =
        new CachedDocument<>(
            store, "backup-servers/" + TextDigest.of(storage.id(), 6), Listing.class);
    // The prefix outdates the listings of releases that left out the keys.
    String source =
        TextDigest.of(
            "keys " + storage.fields() + " " + connection.user() + " " + seen.rights(), 8);
    Listing known = reuse ? document.read() : null;
    if (known != null && known.source().equals(source) && isCurrent(known.at())) {
      return known.newest();
    }
    List<Backup> all = listing.get();
    if (all != null) {
      document.write(new Listing(source, now, newest(all)));
    }
    return all;
  }

  /**
   * A VM and a container can have had the same VMID, so each keeps its own newest usable backup,
   * and its newest damaged one.
   */
  private static List<Backup> newest(List<Backup> all) {
    var newest = new TreeMap<String, Backup>();
    for (Backup one : all) {
      newest.merge(
          one.vmid() + "/" + BackupName.mayHold(GuestType.QEMU, one.volume()) + "/" + one.damaged(),
          one,
          BinaryOperator.maxBy(Comparator.comparing(Backup::at)));
    }
    return List.copyOf(newest.values());
  }

  private boolean isCurrent(Instant listed) {
    return !listed.isAfter(now)
        && listed.plus(LONGEST).isAfter(now)
        && seen.onlineNodes().stream().allMatch(node -> isQuiet(node, listed));
  }

  /**
   * A running job doesn't count until it ends, so that the server isn't listed while it is busy.
   */
  private boolean isQuiet(String node, Instant since) {
    try {
      return seen.rights().has("/nodes/" + node, "Sys.Audit")
          && TaskQuery.ended(node)
              .since(since.minus(LONGEST_TASK))
              .limit(MOST_TASKS)
              .read(connection.proxmox())
              .stream()
              .noneMatch(task -> TASKS.contains(task.upid().type()) && task.endedSince(since));
    } catch (ProxmoxException unread) {
      return false;
    }
  }
}
