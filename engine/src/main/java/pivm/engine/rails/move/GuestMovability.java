package pivm.engine.rails.move;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.Node;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.Snapshot;
import pivm.engine.rails.GuestDisk;
import pivm.engine.rails.GuestMemory;
import pivm.engine.rails.OwnSnapshot;
import pivm.engine.rails.backup.SnapshotRail;
import pivm.engine.rails.move.MigrationObstacles.MigrationObstacle;
import pivm.proxmox.GuestType;
import pivm.proxmox.config.GuestConfig;
import pivm.proxmox.config.PropertyString;
import pivm.proxmox.schema.GuestKey;
import pivm.proxmox.schema.GuestKeys;

/**
 * Checks if a guest can be migrated to any other node.
 *
 * @param obstacles reasons why Proxmox would refuse; empty if no problem is known
 * @param own PIVM's own snapshots, which must be removed first because the storage can't migrate
 *     them
 */
public record GuestMovability(List<String> obstacles, List<String> own) {

  public GuestMovability {
    obstacles = List.copyOf(obstacles);
    own = List.copyOf(own);
  }

  /**
   * Checks a guest based on its configuration and snapshots, as far as they have been read. Local
   * disks are migrated too.
   */
  public static GuestMovability of(ObservedGuest guest, Inventory inventory) {
    List<String> obstacles = new ArrayList<>();
    List<String> own = new ArrayList<>();
    GuestConfig config = guest.config();
    if (config != null) {
      fewestObstacles(guest, config, inventory).forEach(one -> obstacles.add(one.sentence()));
    }
    List<Snapshot> snapshots = guest.snapshots();
    if (snapshots != null) {
      for (Snapshot one : SnapshotRail.blockingSnapshots(guest, snapshots, true, inventory)) {
        if (OwnSnapshot.is(one)) {
          own.add(one.name());
        } else {
          obstacles.add(
              "its snapshot " + one.name() + " uses a volume that only exists on " + guest.node());
        }
      }
    }
    return new GuestMovability(obstacles, own);
  }

  /** Finds the target node that has the fewest obstacles, and returns those obstacles. */
  private static List<MigrationObstacle> fewestObstacles(
      ObservedGuest guest, GuestConfig config, Inventory inventory) {
    return inventory.nodes().values().stream()
        .filter(node -> node.online() && !node.name().equals(guest.node()))
        .map(Node::name)
        .map(target ->
            MigrationObstacles.obstacles(guest, config, guest.running(), target, inventory))
        .min(Comparator.comparingInt(List::size))
        .orElse(List.of());
  }

  /** Returns what the guest requires of a node, based on what is known of its configuration. */
  public static NodePlacement.Requirements need(ObservedGuest guest) {
    Long memory =
        guest.type() == GuestType.QEMU ? GuestMemory.current(guest) : GuestMemory.next(guest);
    var storages = new TreeSet<String>();
    var bridges = new TreeSet<String>();
    GuestConfig config = guest.config();
    if (config != null) {
      for (GuestDisk disk : GuestDisk.of(config)) {
        String storage = disk.storage();
        if (storage != null) {
          storages.add(storage);
        }
      }
      config
          .values()
          .forEach((key, value) -> {
            String bridge = key.matches("net\\d+") ? bridge(guest.type(), key, value) : null;
            if (bridge != null) {
              bridges.add(bridge);
            }
          });
    }
    return new NodePlacement.Requirements(
        memory == null ? 0 : memory, storages, bridges, new TreeSet<>());
  }

  private static @Nullable String bridge(GuestType type, String name, String value) {
    GuestKey key = GuestKeys.of(type).find(name);
    return key == null ? null : PropertyString.parseLeniently(key, value).get("bridge");
  }
}
