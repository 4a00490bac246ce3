package pivm.engine.observe;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import pivm.engine.kinds.guest.ZfsObstacles;
import pivm.engine.model.inventory.GuestDisk;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.Snapshot;
import pivm.engine.model.inventory.Storage;
import pivm.engine.rails.SnapshotTree;
import pivm.engine.rails.backup.WayBack;
import pivm.proxmox.command.NodeShell;

/** Finds ZFS snapshots that other tools have taken or destroyed. Proxmox's API shows neither. */
public final class UnlistedSnapshots {

  private static final Duration LIMIT = Duration.ofSeconds(30);

  /** A rollback removes the snapshots of replication jobs by itself. */
  private static final String OF_REPLICATION = "__replicate_";

  private UnlistedSnapshots() {}

  /**
   * Returns what prevents a rollback. Without a root shell on the guest's node, nothing is found.
   */
  public static ZfsObstacles against(
      String name, ObservedGuest guest, Inventory inventory, NodeShell shell) {
    List<Snapshot> listed = Objects.requireNonNullElse(guest.snapshots(), List.of());
    Snapshot target = SnapshotTree.named(name, listed);
    if (target == null || !shell.reaches(guest.node())) {
      return ZfsObstacles.NONE;
    }
    List<String> lacking = new ArrayList<>();
    List<String> found = new ArrayList<>();
    for (GuestDisk disk : WayBack.disks(target, guest)) {
      Storage storage = inventory.storageOf(disk);
      String dataset = storage == null ? null : dataset(storage, disk.volume());
      if (dataset != null) {
        List<String> all =
            Objects.requireNonNullElse(oldestFirst(dataset, guest.node(), shell), List.of());
        if (!all.isEmpty() && !all.contains(name)) {
          lacking.add(dataset);
        }
        all.stream()
            .dropWhile(one -> !one.equals(name))
            .filter(
                one -> SnapshotTree.named(one, listed) == null && !one.startsWith(OF_REPLICATION))
            .forEach(one -> found.add(dataset + "@" + one));
      }
    }
    return new ZfsObstacles(List.copyOf(found), List.copyOf(lacking));
  }

  /** Returns a volume's snapshots, without Proxmox's internal ones; null if they can't be read. */
  public static @Nullable List<String> of(
      Storage storage, String volume, String node, NodeShell shell) {
    String dataset = dataset(storage, volume);
    List<String> all =
        dataset == null || !shell.reaches(node) ? null : oldestFirst(dataset, node, shell);
    return all == null ? null : all.stream().filter(one -> !one.startsWith("__")).toList();
  }

  private static @Nullable String dataset(Storage storage, String volume) {
    String pool = storage.type().equals("zfspool") ? storage.fields().get("pool") : null;
    return pool == null ? null : pool + "/" + volume.replaceFirst(".*[:/]", "");
  }

  private static @Nullable List<String> oldestFirst(String dataset, String node, NodeShell shell) {
    var list =
        NodeShell.Task.of(
            "zfs", "list", "-H", "-o", "name", "-t", "snapshot", "-s", "createtxg", dataset);
    try {
      var result = shell.run(node, list.within(LIMIT));
      return !result.ok()
          ? null
          : result
              .output()
              .lines()
              .filter(line -> line.startsWith(dataset + "@"))
              .map(line -> line.substring(dataset.length() + 1).strip())
              .toList();
    } catch (IOException unreachable) {
      return null;
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      return null;
    }
  }
}
