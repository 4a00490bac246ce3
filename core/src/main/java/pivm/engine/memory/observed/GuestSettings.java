package pivm.engine.memory.observed;

import java.util.Objects;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.kinds.guest.compare.GuestValues;
import pivm.engine.model.inventory.GuestDisk;
import pivm.engine.model.manifest.DiskSetting;
import pivm.engine.model.manifest.edit.ManifestWriter;
import pivm.engine.model.manifest.schema.SchemaFields;
import pivm.engine.model.plan.FieldChange;
import pivm.proxmox.GuestType;
import pivm.proxmox.config.BooleanText;
import pivm.proxmox.config.ByteSize;
import pivm.proxmox.config.GuestConfig;

/** Sorts a guest's changed fields into the settings that can go back, and what stays. */
final class GuestSettings {
  private static final Set<String> PLACES =
      Set.of("node", "pool", "name", "hostname", GuestConfig.RAW);
  private static final Set<String> POWER = Set.of("running", "stopped");
  private static final String HA = "ha.";

  private final ObservedChange change;
  private final GuestType type;
  private final BiConsumer<String, String> stays;

  /**
   * @param stays is told what stays, and another way to get it back
   */
  GuestSettings(ObservedChange change, BiConsumer<String, String> stays) {
    this.change = change;
    this.type = type(change);
    this.stays = stays;
  }

  static GuestType type(ObservedChange change) {
    return change.name().startsWith(GuestType.LXC.manifestName()) ? GuestType.LXC : GuestType.QEMU;
  }

  static String backups(int vmid) {
    return "only a backup brings that back; to list them: pivm backups " + vmid;
  }

  /** Returns a field as a run's journal would have it. */
  static FieldChange asInRun(ObservedChange.Field field) {
    UnaryOperator<@Nullable String> spelled =
        value ->
            value != null && field.name().matches("ha\\.(failback|auto-rebalance)")
                ? Boolean.toString(BooleanText.isOn(value))
                : value;
    return new FieldChange(field.name(), spelled.apply(field.from()), spelled.apply(field.to()));
  }

  boolean canGoBack(ObservedChange.Field field) {
    String key = field.name();
    if (DiskSetting.isDisk(type, key)) {
      return canDiskGoBack(key, disk(key, field.from()), disk(key, field.to()));
    }
    if (key.equals("template")) {
      stays.accept(
          "a conversion to or from a template can't be undone", backups(change.object().vmid()));
      return false;
    }
    if (key.equals("node") && type == GuestType.LXC) {
      // The record has the values that a guest gets at its next start, so it can't tell.
      stays.accept("if its move applied pending changes, these stay", "");
    }
    boolean settable = isSettable(field);
    if (!settable) {
      stays.accept(
          key + " stays: PIVM can't set it back to " + Objects.toString(field.from(), "none"), "");
    }
    return settable;
  }

  private boolean isSettable(ObservedChange.Field field) {
    String key = field.name();
    if (key.equals(GuestValues.POWER)) {
      return POWER.contains(String.valueOf(field.from()));
    }
    if (key.startsWith(HA)) {
      ObservedChange.Field state = change.field(HA + "state");
      return SchemaFields.HIGH_AVAILABILITY.find(key.substring(HA.length())) != null
          || (state != null && (state.from() == null || state.to() == null));
    }
    return PLACES.contains(key)
        ? field.from() != null || key.equals("pool") || key.equals(GuestConfig.RAW)
        : !key.equals("vmgenid")
            && !key.equals("unprivileged")
            && (SchemaFields.ENTRY.find(key) != null || ManifestWriter.mayDeclare(type, key));
  }

  /**
   * An added disk is only detached. Whether a removed one's volume still exists is for the plan to
   * see.
   */
  private boolean canDiskGoBack(String key, @Nullable GuestDisk old, @Nullable GuestDisk made) {
    if (GuestDisk.isUnused(key)) {
      if (old != null && !names(old, ObservedChange.Field::to)) {
        stays.accept(
            key + ": its volume " + old.volume() + " was deleted, or left the guest",
            backups(change.object().vmid()));
      }
      return false;
    }
    if (old == null
        || made == null
        || !(old.setting() instanceof DiskSetting.Attach was)
        || !(made.setting() instanceof DiskSetting.Attach is)) {
      return true;
    }
    if (!was.volume().equals(is.volume())) {
      boolean swapped = !key.equals("rootfs") && names(made, ObservedChange.Field::from);
      if (!swapped) {
        // After a move, the old volume is an outdated copy.
        stays.accept(
            key
                + " keeps its volume "
                + is.volume()
                + ": the disk was moved or replaced, and its newest data is there",
            "");
      }
      return swapped;
    }
    Long before = was.bytes();
    Long after = is.bytes();
    if (before != null && after != null && after > before) {
      stays.accept(
          key
              + " stays "
              + new ByteSize(after)
              + " instead of "
              + new ByteSize(before)
              + ": disks can't shrink",
          "");
    }
    return !was.options().equals(is.options());
  }

  private boolean names(GuestDisk disk, Function<ObservedChange.Field, @Nullable String> side) {
    return change.fields().stream()
        .filter(field -> DiskSetting.isDisk(type, field.name()))
        .flatMap(field -> Stream.ofNullable(disk(field.name(), side.apply(field))))
        .anyMatch(other -> other.volume().equals(disk.volume()));
  }

  private @Nullable GuestDisk disk(String key, @Nullable String value) {
    return value == null ? null : GuestDisk.read(type, key, value);
  }
}
