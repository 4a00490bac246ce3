package pivm.engine.rebuild;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import pivm.engine.model.inventory.GuestDisk;
import pivm.engine.model.operation.RebuildOperation;
import pivm.engine.plan.record.LostGuest;
import pivm.engine.rails.rebuild.GuestSource;
import pivm.proxmox.GuestType;
import pivm.proxmox.config.BooleanText;
import pivm.proxmox.config.GuestConfig;

/**
 * The disks that are left of a guest which comes back from a backup.
 *
 * @param last its last known configuration
 * @param saved the configuration in the backup
 * @param volumes those that have survived
 */
record SurvivingDisks(GuestConfig last, GuestConfig saved, List<String> volumes) {
  /** Returns the disks whose data the backup lacks. A disk may have had another key then. */
  Stream<GuestDisk> unsaved() {
    return GuestDisk.of(last).stream()
        .filter(disk ->
            GuestDisk.of(saved).stream()
                .noneMatch(one ->
                    one.inBackup()
                        && (one.key().equals(disk.key()) || one.volume().equals(disk.volume()))));
  }

  /**
   * Returns the settings that follow the restore: the surviving and passed-through disks that the
   * backup lacks, and whatever has to wait for them.
   */
  SortedMap<String, String> withheld() {
    var settings = new TreeMap<String, String>();
    unsaved()
        .filter(disk ->
            volumes.contains(disk.volume()) || (disk.isPath() && disk.type() == GuestType.QEMU))
        .forEach(disk -> settings.put(disk.key(), disk.value()));
    if (!settings.isEmpty() || mustNameDisks()) {
      // A restore that names its disks drops the bind mounts.
      GuestDisk.of(saved).stream()
          .filter(disk -> disk.type() == GuestType.LXC && disk.isPath())
          .forEach(disk -> settings.putIfAbsent(disk.key(), disk.value()));
      Stream.of("onboot", "protection")
          .filter(key -> BooleanText.isOn(saved.value(key)))
          .forEach(key -> settings.put(key, "1"));
    }
    return settings;
  }

  /** Otherwise Proxmox would put all volumes of a container with a bind mount on one storage. */
  private boolean mustNameDisks() {
    return saved.type() == GuestType.LXC
        && GuestDisk.of(saved).stream().anyMatch(GuestDisk::isPath)
        && GuestSource.volumes(saved).stream().map(GuestDisk::storage).distinct().count() > 1;
  }

  List<String> notes(int vmid) {
    Set<String> unsaved = unsaved().map(GuestDisk::key).collect(Collectors.toSet());
    List<String> notes = new ArrayList<>();
    for (GuestDisk disk : GuestDisk.of(last)) {
      boolean survived = volumes.contains(disk.volume());
      if (unsaved.contains(disk.key())) {
        notes.add(
            survived
                ? disk.key()
                    + " is the surviving "
                    + disk.volume()
                    + ", which is newer than the backup"
                : "the data of " + disk.key() + LostGuest.NOT_IN_BACKUP);
      } else if (survived) {
        notes.add(
            disk.volume()
                + " still exists, and isn't attached; to use it instead, stop the guest and run: "
                + new RebuildOperation.Attach(
                        last.type(), vmid, new TreeMap<>(Map.of(disk.key(), disk.value())))
                    .commands("")
                    .getFirst());
      }
    }
    return notes;
  }
}
