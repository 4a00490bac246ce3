package pivm.engine.kinds.guest.compare;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.GuestDisk;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.DiskSetting;
import pivm.engine.model.manifest.Setting;
import pivm.engine.model.plan.ChangeEffect;
import pivm.engine.model.plan.FieldChange;
import pivm.proxmox.config.GuestConfig;

/**
 * Predicts the {@code unusedN} keys under which Proxmox keeps detached and moved volumes. Proxmox
 * always uses the lowest free number (pve-guest-common, src/PVE/AbstractConfig.pm {@code
 * add_unused_volume}). If the manifest declares such a key as unset, its volume is deleted in the
 * same run.
 */
final class UnusedDiskForecast {
  private final DesiredGuest desired;
  private final GuestConfig config;
  private final Set<String> taken = new TreeSet<>();

  /** The keys of the volumes that the guest has after the changes and its next stop. */
  private final Map<String, String> attached = new HashMap<>();

  UnusedDiskForecast(DesiredGuest desired, GuestConfig config, List<KeyDifference> differences) {
    this.desired = desired;
    this.config = config;
    config.values().keySet().stream().filter(UnusedDiskForecast::unused).forEach(taken::add);
    var values = new TreeMap<>(config.nextValues());
    for (KeyDifference difference : differences) {
      if (difference instanceof KeyDifference.Set set
          && set.setting() instanceof Setting.Value(String text)) {
        values.put(set.key(), text);
      } else if (difference instanceof KeyDifference.Keep(String key, String text, _)) {
        values.put(key, text);
      } else if (difference instanceof KeyDifference.Delete) {
        values.remove(difference.key());
      }
    }
    GuestDisk.of(GuestConfig.of(config.type(), values))
        .forEach(disk -> attached.put(disk.volume(), disk.key()));
  }

  /**
   * Refuses to delete a volume that is about to be attached. Returns other differences as they are.
   */
  KeyDifference checked(KeyDifference difference) {
    String key =
        difference instanceof KeyDifference.Purge
            ? attached.get(ownVolume(difference.key()))
            : null;
    return key == null
        ? difference
        : new KeyDifference.Impossible(
            difference.key(),
            "%s can't be deleted, because its volume becomes %s; take %1$s out of its entry"
                .formatted(difference.key(), key));
  }

  private static boolean unused(String key) {
    return key.startsWith("unused");
  }

  List<KeyDifference> toPurge(List<KeyDifference> differences) {
    List<KeyDifference> purges = new ArrayList<>();
    for (KeyDifference difference : differences) {
      String detached =
          switch (difference) {
            case KeyDifference.Delete(String key, ChangeEffect effect, _) ->
                effect == ChangeEffect.PENDING ? null : key;
            case KeyDifference.Move(String key, _, _, _, _) -> key;
            case KeyDifference.NeedsStop(String key, _) ->
                desired.restart() == DesiredGuest.Restart.NEVER ? null : key;
            case KeyDifference.Set _,
                KeyDifference.Keep _,
                KeyDifference.Options _,
                KeyDifference.Grow _,
                KeyDifference.Purge _,
                KeyDifference.Waiting _,
                KeyDifference.Reported _,
                KeyDifference.Impossible _ ->
                null;
          };
      String volume = detached == null ? null : ownVolume(detached);
      // A volume that gets another key doesn't become unused.
      String key = attached.get(volume);
      if (volume != null && (key == null || key.equals(detached))) {
        purge(volume, purges);
      }
    }
    return purges;
  }

  private void purge(String volume, List<KeyDifference> purges) {
    int number = 0;
    while (taken.contains("unused" + number)) {
      number++;
    }
    String key = "unused" + number;
    taken.add(key);
    if (desired.settings().get(key) instanceof Setting.Unset) {
      purges.add(
          new KeyDifference.Purge(
              key,
              List.of(new FieldChange(key, volume, null, ChangeEffect.NONE, "deleted for good"))));
    }
  }

  /**
   * The volume that Proxmox would keep; null for CD-ROM drives, host paths and keys that are not
   * disks. If a disk's removal is pending, the removal is cancelled before the disk is moved.
   */
  private @Nullable String ownVolume(String key) {
    String next = config.next(key);
    String text = next == null ? config.value(key) : next;
    if (text == null || !DiskSetting.isDisk(desired.type(), key)) {
      return null;
    }
    return DiskSetting.read(desired.type(), key, text)
            instanceof DiskSetting.Attach(String volume, _, _)
        ? volume
        : null;
  }
}
