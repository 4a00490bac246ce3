package pivm.engine.kinds.guest;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.GuestDisk;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.RawLines;
import pivm.engine.model.inventory.Snapshot;
import pivm.engine.model.inventory.VolumeName;
import pivm.engine.rails.OwnSnapshot;
import pivm.engine.rails.SnapshotTree;
import pivm.engine.rails.SpelledNumbers;
import pivm.engine.rails.backup.WayBack;
import pivm.proxmox.config.GuestConfig;

/** Says which moment a rollback returns to, what has happened since, and where else it could go. */
final class RollbackNotes {

  private static final int MOST_WAYS = 8;

  /** Keys that describe the snapshot itself, or that a rollback doesn't restore. */
  private static final Set<String> NOT_RESTORED =
      Set.of(
          "description", "digest", "lock", "parent", "snapstate", "snaptime", "vmgenid", "vmstate");

  private RollbackNotes() {}

  static List<String> of(WayBack way, ObservedGuest guest, Inventory inventory) {
    List<String> notes = new ArrayList<>();
    notes.add("it goes back to " + way.moment());
    List<String> runs = runsSince(way.snapshot(), guest);
    if (!runs.isEmpty()) {
      notes.add("this also undoes " + SpelledNumbers.list(runs));
    }
    List<String> keys = changedKeys(way.snapshot(), guest);
    if (!keys.isEmpty()) {
      notes.add("changed since then: " + String.join(", ", keys));
    }
    notes.addAll(way.costs());
    for (GuestDisk disk : WayBack.detachedSince(way.snapshot(), guest)) {
      var name = new VolumeName(disk.volume(), "");
      if (disk.isForeignTo(guest.vmid())
          && !inventory.rights().reachesDisks(name.storage(), name.diskOwner())) {
        notes.add("it may not start: PIVM isn't allowed to see whether " + name.id() + " exists");
      }
    }
    if (way.snapshot().withMemory() && !guest.running()) {
      notes.add("Proxmox starts it, because the snapshot includes its memory");
    }
    String others = otherWays(guest, way.snapshot().name(), inventory);
    if (others != null) {
      notes.add(others);
    }
    return notes;
  }

  /** Each later safety snapshot stands for a run that changed the guest. */
  private static List<String> runsSince(Snapshot target, ObservedGuest guest) {
    List<Snapshot> all = Objects.requireNonNullElse(guest.snapshots(), List.of());
    return SnapshotTree.descendants(target, all).reversed().stream()
        .filter(one -> OwnSnapshot.is(one) && OwnSnapshot.isLastingName(one.name()))
        .map(WayBack::event)
        .toList();
  }

  private static List<String> changedKeys(Snapshot target, ObservedGuest guest) {
    GuestConfig config = guest.config();
    if (config == null || target.config().isEmpty()) {
      return List.of();
    }
    var keys = new TreeSet<>(config.values().keySet());
    keys.addAll(target.config().keySet());
    keys.removeIf(key ->
        NOT_RESTORED.contains(key)
            || GuestDisk.isUnused(key)
            || key.startsWith("running")
            || key.equals("cipassword"));
    keys.removeIf(key -> Objects.equals(config.value(key), target.config().get(key)));
    if (keys.remove(GuestConfig.RAW)) {
      List<String> now = RawLines.own(config);
      List<String> then = RawLines.own(target.config().get(GuestConfig.RAW));
      Stream.concat(now.stream(), then.stream())
          .filter(line -> now.contains(line) != then.contains(line))
          .map(RawLines::key)
          .forEach(keys::add);
    }
    return List.copyOf(keys);
  }

  /** Names the other snapshots that a rollback would work for; null if there are none. */
  static @Nullable String otherWays(ObservedGuest guest, String target, Inventory inventory) {
    List<String> others =
        Objects.requireNonNullElse(WayBack.of(guest.vmid(), inventory), List.<WayBack>of()).stream()
            .filter(one -> one.works() && !one.snapshot().name().equals(target))
            .map(one -> "--to " + one.snapshot().name() + " goes back to " + one.moment())
            .toList();
    if (others.isEmpty()) {
      return null;
    }
    int more = others.size() - MOST_WAYS;
    return "other ways back: "
        + String.join("; ", others.stream().limit(MOST_WAYS).toList())
        + (more > 0 ? "; pivm guest show " + guest.vmid() + " lists " + more + " more" : "");
  }
}
