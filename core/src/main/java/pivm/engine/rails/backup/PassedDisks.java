package pivm.engine.rails.backup;

import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.GuestDisk;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.manifest.Setting;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.plan.Step;
import pivm.proxmox.GuestType;
import pivm.proxmox.config.GuestConfig;

/**
 * The node's disks that a VM uses. No change is worth the hours that it takes to copy those of a
 * NAS.
 */
public final class PassedDisks {
  /** The bytes of passed disks that a backup copies for a change: as much as a system disk has. */
  private static final long MOST = 64L << 30;

  private PassedDisks() {}

  /** Returns the passed disks in a guest's backups if they are too large together, or else none. */
  static List<GuestDisk> tooLarge(ObservedGuest guest) {
    List<GuestDisk> passed =
        GuestDisk.of(
            guest, disk -> guest.type() == GuestType.QEMU && disk.isPath() && disk.inBackup());
    long bytes =
        passed.stream()
            .mapToLong(disk -> Objects.requireNonNullElse(BackupSize.nominal(disk), MOST + 1))
            .sum();
    return bytes > MOST ? passed : List.of();
  }

  /** True if a new value does nothing but take such a disk out of the backups. */
  public static boolean leavesOut(ObservedGuest guest, String key, Setting setting) {
    return SmallEdit.onlySelects(guest, key, setting)
        && setting instanceof Setting.Value(String text)
        && !GuestDisk.read(guest.type(), key, text).inBackup()
        && tooLarge(guest).stream().anyMatch(disk -> disk.key().equals(key));
  }

  /** Returns the guest after a step that only takes such disks out; null for any other step. */
  public static @Nullable ObservedGuest afterLeavingOut(ObservedGuest guest, Step step) {
    GuestConfig config = guest.config();
    if (config == null
        || !step.id().equals(guest.vmid() + "/" + Step.LEAVE_OUT)
        || !(step.operation() instanceof Operation.Configure change)) {
      return null;
    }
    var values = new TreeMap<>(config.values());
    values.putAll(Setting.values(change.set()));
    return guest.withConfig(
        new GuestConfig(guest.type(), values, config.pending(), config.digest()));
  }
}
