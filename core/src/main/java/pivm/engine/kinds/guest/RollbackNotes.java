package pivm.engine.kinds.guest;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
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
import pivm.engine.rails.FoldedSnapshots;
import pivm.engine.rails.OwnSnapshot;
import pivm.engine.rails.ScheduledSnapshot;
import pivm.engine.rails.SnapshotTree;
import pivm.engine.rails.backup.SafetyCopies;
import pivm.engine.rails.backup.SafetyCopy;
import pivm.engine.rails.backup.WayBack;
import pivm.engine.text.SpelledNumbers;
import pivm.engine.text.SpelledTime;
import pivm.proxmox.config.GuestConfig;

/** Says which moment a rollback returns to, what has happened since, and where else it could go. */
public final class RollbackNotes {

  private static final int MOST_WAYS = 8;

  /** Keys that describe the snapshot itself, or that a rollback doesn't restore. */
  private static final Set<String> NOT_RESTORED =
      Set.of(
          "description", "digest", "lock", "parent", "snapstate", "snaptime", "vmgenid", "vmstate");

  private RollbackNotes() {}

  /** Returns the notes for a rollback to a backup; none if it isn't a safety copy of the guest. */
  public static List<String> ofBackup(String volume, ObservedGuest guest, Inventory inventory) {
    SafetyCopies copies = SafetyCopies.of(guest, inventory);
    SafetyCopy copy = copies.named(volume);
    if (copy == null) {
      return List.of();
    }
    List<String> notes = goingBack(copy.moment(), copies.changesAfter(copy));
    Stream.ofNullable(otherWays(guest, volume, inventory)).forEach(notes::add);
    return notes;
  }

  private static List<String> goingBack(String moment, List<SafetyCopy> later) {
    List<String> notes = new ArrayList<>(List.of("it goes back to " + moment));
    if (!later.isEmpty()) {
      notes.add(
          "this also undoes "
              + SpelledNumbers.list(later.stream().map(SafetyCopy::event).toList()));
    }
    return notes;
  }

  static List<String> of(WayBack way, ObservedGuest guest, Inventory inventory) {
    List<String> notes = goingBack(way.moment(), changesSince(way.snapshot(), guest, inventory));

    notes.addAll(laterStates(way, guest));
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

  /** Says how far a snapshot is from the time for which it was chosen. */
  static String distance(String name, Instant taken, Instant asked) {
    return "its newest snapshot at or before %s is %s, which is %s older than that"
        .formatted(WayBack.time(asked), name, SpelledTime.brief(Duration.between(taken, asked)));
  }

  /** Says what becomes of the later snapshots. Those that are deleted are in the question too. */
  private static List<String> laterStates(WayBack way, ObservedGuest guest) {
    List<Snapshot> all = Objects.requireNonNullElse(guest.snapshots(), List.of());
    List<Snapshot> staying = new ArrayList<>(SnapshotTree.descendants(way.snapshot(), all));
    staying.removeAll(way.inTheWay());
    staying.removeIf(OwnSnapshot::is);
    List<String> notes = new ArrayList<>();
    if (!way.inTheWay().stream().allMatch(OwnSnapshot::is)) {
      notes.add(
          "its storage only rolls back to the latest snapshot, so the later ones are lost for good");
    }
    if (!staying.isEmpty()) {
      notes.add(
          "later snapshots that stay: "
              + String.join(
                  ", ",
                  FoldedSnapshots.of(guest.vmid(), staying.reversed())
                      .words(Snapshot::name, WayBack::time)));
    }
    return notes;
  }

  /** A snapshot on another branch stands for a change that an earlier rollback has undone. */
  private static List<SafetyCopy> changesSince(
      Snapshot target, ObservedGuest guest, Inventory inventory) {
    List<Snapshot> later =
        SnapshotTree.descendants(target, Objects.requireNonNullElse(guest.snapshots(), List.of()));
    return SafetyCopies.of(guest, inventory)
        .only(SafetyCopy::precedesChange)
        .only(one ->
            one.form() == SafetyCopy.Form.BACKUP
                ? !one.isBefore(target.taken())
                : SnapshotTree.named(one.id(), later) != null)
        .all()
        .reversed();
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

  /**
   * Names the other snapshots and safety backups that a rollback would work for; null if there are
   * none.
   */
  static @Nullable String otherWays(ObservedGuest guest, String target, Inventory inventory) {
    Map<String, String> moments = new LinkedHashMap<>();
    Objects.requireNonNullElse(WayBack.of(guest.vmid(), inventory), List.<WayBack>of()).stream()
        .filter(one -> one.works() && !ScheduledSnapshot.is(guest.vmid(), one.snapshot()))
        .forEach(one -> moments.put(one.snapshot().name(), one.moment()));
    SafetyCopies.of(guest, inventory)
        .backups()
        .only(SafetyCopy::usable)
        .all()
        .forEach(one -> moments.put(one.id(), one.moment()));
    moments.remove(target);
    List<String> others =
        moments.entrySet().stream()
            .map(one -> "--to " + one.getKey() + " goes back to " + one.getValue())
            .toList();
    List<String> scheduled =
        FoldedSnapshots.of(
                guest.vmid(), Objects.requireNonNullElse(guest.snapshots(), List.<Snapshot>of()))
            .summary(WayBack::time)
            .stream()
            .map("--to TIME chooses among "::concat)
            .toList();
    if (others.isEmpty() && scheduled.isEmpty()) {
      return null;
    }
    int more = others.size() - MOST_WAYS;
    return "other ways back: "
        + String.join(
            "; ", Stream.concat(scheduled.stream(), others.stream().limit(MOST_WAYS)).toList())
        + (more > 0 ? "; pivm guest show " + guest.vmid() + " lists " + more + " more" : "");
  }
}
