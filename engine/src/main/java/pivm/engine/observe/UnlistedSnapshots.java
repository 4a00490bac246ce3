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
    List<String> unread = new ArrayList<>();
    List<String> found = new ArrayList<>();
    for (GuestDisk disk : WayBack.disks(target, guest)) {
      Storage storage = inventory.storageOf(disk);
      String dataset = storage == null ? null : dataset(storage, disk.volume());
      if (dataset != null) {
        List<String> all;
        try {
          all = oldestFirst(dataset, guest.node(), shell);
        } catch (IOException failed) {
          unread.add(dataset + " (" + failed.getMessage() + ")");
          continue;
        }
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
    return new ZfsObstacles(List.copyOf(found), List.copyOf(lacking), List.copyOf(unread));
  }

  /** Returns a volume's snapshots, without Proxmox's internal ones; null if they can't be read. */
  public static @Nullable List<String> of(
      Storage storage, String volume, String node, NodeShell shell) {
    String dataset = dataset(storage, volume);
    if (dataset == null || !shell.reaches(node)) {
      return null;
    }
    try {
      return oldestFirst(dataset, node, shell).stream()
          .filter(one -> !one.startsWith("__"))
          .toList();
    } catch (IOException failed) {
      return null;
    }
  }

  private static @Nullable String dataset(Storage storage, String volume) {
    String pool = storage.type().equals("zfspool") ? storage.fields().get("pool") : null;
    return pool == null ? null : pool + "/" + volume.replaceFirst(".*[:/]", "");
  }

  private static List<String> oldestFirst(String dataset, String node, NodeShell shell)
      throws IOException {
    // Without a depth, older versions of ZFS refuse to list the snapshots of a dataset.
    var list =
        NodeShell.Task.of(
            "zfs",
            "list",
            "-H",
            "-o",
            "name",
            "-t",
            "snapshot",
            "-d",
            "1",
            "-s",
            "createtxg",
            dataset);
    try {
      var result = shell.run(node, list.within(LIMIT));
      return result
          .orFail(
              result.exitCode() == NodeShell.Result.TIMED_OUT
                  ? "no answer in " + LIMIT.toSeconds() + " s"
                  : "exit code " + result.exitCode())
          .output()
          .lines()
          .filter(line -> line.startsWith(dataset + "@"))
          .map(line -> line.substring(dataset.length() + 1).strip())
          .toList();
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw new IOException("interrupted", interrupted);
    }
  }
}
