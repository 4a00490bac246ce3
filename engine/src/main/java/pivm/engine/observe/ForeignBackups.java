package pivm.engine.observe;

import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import pivm.engine.model.identity.GuestIdentity;
import pivm.engine.model.identity.GuestTasks;
import pivm.engine.model.identity.SameGuest;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.Storage;
import pivm.engine.model.inventory.VolumeName;
import pivm.engine.rails.backup.BackupName;
import pivm.proxmox.GuestType;
import pivm.proxmox.Proxmox;
import pivm.proxmox.config.GuestConfig;

/**
 * Finds the backups with a guest's VMID that {@link SameGuest#ofBackup} doesn't take for its own.
 * Not safe for several threads.
 *
 * <p>A node needs a moment to extract each configuration, and there may be hundreds. So backups
 * with the same storage and notes, and no destruction or restore between them, form a series. If
 * its ends are judged alike, that goes for all of it.
 */
public final class ForeignBackups {
  private final Proxmox proxmox;
  private final IdentityReader identities;
  private final Map<String, Boolean> judged = new HashMap<>();

  /**
   * @param node one that can read it
   */
  public record Listed(Storage.Volume volume, String node) {
    Instant taken() {
      return Instant.ofEpochSecond(volume.created());
    }
  }

  private record Series(String storage, GuestType type, String notes, int laterTasks) {}

  public ForeignBackups(Proxmox proxmox, Inventory seen) {
    this.proxmox = proxmox;
    this.identities = IdentityReader.byNodesClocks(proxmox, seen);
  }

  /** Returns the volume IDs of those that are, or may be, another guest's. */
  public Set<String> among(List<Listed> backups, ObservedGuest guest) {
    List<Listed> sorted = backups.stream().sorted(Comparator.comparing(Listed::taken)).toList();
    GuestTasks tasks =
        sorted.size() <= 2
            ? GuestTasks.NONE
            : identities.tasks(guest.vmid(), sorted.getFirst().taken());
    Set<String> found = new HashSet<>();
    sorted.stream()
        .collect(
            Collectors.groupingBy(one ->
                new Series(
                    new VolumeName(one.volume().id(), "").storage(),
                    BackupName.type(one.volume().id()),
                    Objects.toString(one.volume().notes(), ""),
                    tasks.after(one.taken()).events().size())))
        .values()
        .forEach(series -> bisect(series, guest, found));
    return found;
  }

  private void bisect(List<Listed> series, ObservedGuest guest, Set<String> found) {
    boolean foreign = isForeign(series.getFirst(), guest);
    if (foreign != isForeign(series.getLast(), guest)) {
      bisect(series.subList(0, series.size() / 2), guest, found);
      bisect(series.subList(series.size() / 2, series.size()), guest, found);
    } else if (foreign) {
      series.forEach(one -> found.add(one.volume().id()));
    }
  }

  private boolean isForeign(Listed backup, ObservedGuest guest) {
    return judged.computeIfAbsent(
        backup.volume().id(),
        id -> {
          GuestType type = BackupName.type(id);
          GuestConfig config = SavedConfig.in(proxmox, id, type, backup.node());
          GuestIdentity saved =
              config == null
                  ? GuestIdentity.named(type, null).at(backup.taken())
                  : GuestIdentity.of(config, backup.taken());
          return SameGuest.ofBackup(
                  saved, guest, () -> identities.tasks(guest.vmid(), backup.taken()))
              .fate()
              .mayBeAnother();
        });
  }
}
