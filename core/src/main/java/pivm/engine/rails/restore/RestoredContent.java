package pivm.engine.rails.restore;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.GuestDisk;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.text.SpelledNumbers;
import pivm.proxmox.GuestType;
import pivm.proxmox.config.GuestConfig;

/** Names the disks that don't come back as they were, although the restore succeeds. */
public final class RestoredContent {
  private RestoredContent() {}

  static List<String> gaps(IntendedRestore restore) {
    GuestConfig saved = restore.saved();
    boolean vm = saved.type() == GuestType.QEMU;
    List<String> gaps = new ArrayList<>();
    for (GuestDisk disk : GuestDisk.of(saved)) {
      if (vm && disk.isPath() && disk.inBackup()) {
        gaps.add(disk.key() + " comes back as a volume, and no longer uses " + disk.volume());
      } else if (!disk.inBackup()
          && (vm || !disk.isPath())
          && restore.manner() != IntendedRestore.Manner.COPY) {
        gaps.add(
            "this backup excludes "
                + disk.key()
                + (vm ? ", so the VM comes back without that disk" : ", so that comes back empty"));
      }
    }
    ObservedGuest old = restore.replaced();
    if (old != null && !(vm && restore.manner() == IntendedRestore.Manner.OVERWRITE)) {
      GuestDisk.of(old, disk -> disk.belongsTo(old.vmid()) && saved.value(disk.key()) == null)
          .forEach(disk -> gaps.add(disk.key() + " is deleted, because it is not in this backup"));
    }
    if (old != null && restore.manner() != IntendedRestore.Manner.COPY) {
      GuestDisk.of(old, disk -> disk.isForeignTo(old.vmid()))
          .forEach(disk ->
              gaps.add(
                  "%s (%s) isn't its own, so that volume is detached and keeps its data"
                      .formatted(disk.key(), disk.volume())));
    }
    return gaps;
  }

  /** Returns why the restore would replace data with nothing; null if it wouldn't. */
  public static @Nullable String loss(IntendedRestore restore) {
    ObservedGuest old = restore.replaced();
    GuestConfig saved = restore.saved();
    if (old == null
        || restore.manner() == IntendedRestore.Manner.COPY
        || (saved.type() == GuestType.QEMU
            && restore.manner() == IntendedRestore.Manner.OVERWRITE)) {
      return null;
    }
    List<String> present = GuestDisk.keys(old, disk -> disk.belongsTo(old.vmid()));
    List<String> lost =
        GuestDisk.of(saved).stream()
            .filter(disk -> !disk.inBackup() && !disk.isPath() && present.contains(disk.key()))
            .map(GuestDisk::key)
            .toList();
    return lost.isEmpty()
        ? null
        : "this backup excludes "
            + SpelledNumbers.list(lost)
            + ", so the restore would delete that data without bringing it back; restore it as a new guest with --as next, or move what you want to keep to another guest first";
  }
}
