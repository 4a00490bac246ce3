package pivm.engine.kinds.guest.compare;

import org.jspecify.annotations.Nullable;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.DiskSetting;
import pivm.engine.model.manifest.Origin;
import pivm.engine.model.manifest.Setting;
import pivm.engine.model.plan.Base;
import pivm.proxmox.GuestType;
import pivm.proxmox.config.GuestConfig;
import pivm.proxmox.config.ProxmoxWrittenParts;
import pivm.proxmox.schema.GuestKey;

/**
 * Decides what to do with the remaining parts of a config value when a guest's entry declares only
 * some of them.
 */
public final class OmittedParts {

  /** The action for an undeclared part. */
  enum Handling {
    TAKEN_AWAY,
    /** The part is kept and reported in the plan. */
    REPORTED,
    LEFT_ALONE
  }

  private final DesiredGuest desired;
  private final Base before;
  private final @Nullable String entrypoint;

  OmittedParts(DesiredGuest desired, Base before, GuestConfig config) {
    this.desired = desired;
    this.before = before;
    this.entrypoint = config.value("entrypoint");
  }

  /**
   * @param name the key including its number, {@code net0}
   */
  Handling of(GuestKey key, String name, String part) {
    if (ProxmoxWrittenParts.holds(key, part, entrypoint)) {
      return Handling.LEFT_ALONE;
    }
    if (before.named(desired.vmid(), name + "." + part)
        || before.named(desired.vmid(), name + "." + ValueComparer.normalName(part))) {
      return Handling.TAKEN_AWAY;
    }
    if (key.base().equals("mp") && part.equals("backup") && makesVolume(name)) {
      // A new volume gets it without being declared.
      return Handling.LEFT_ALONE;
    }
    if (isShort(desired, name)) {
      return byOthers();
    }
    // If a part isn't in the key table, it may be one that Proxmox writes itself.
    boolean known = key.parts().containsKey(part);
    return known && isFullyManaged() ? Handling.TAKEN_AWAY : Handling.REPORTED;
  }

  private boolean makesVolume(String name) {
    return desired.settings().get(name) instanceof Setting.Value(String text)
        && DiskSetting.parse(desired.type(), name, text).makesVolume();
  }

  private boolean isFullyManaged() {
    return before.isComplete(desired.vmid()) || desired.others() == DesiredGuest.Others.REMOVE;
  }

  private Handling byOthers() {
    if (desired.origin() instanceof Origin.Clone || desired.origin() instanceof Origin.Named) {
      // A clone's disk inherits its options from the template's disk.
      return Handling.LEFT_ALONE;
    }
    return switch (desired.others()) {
      case IGNORE -> Handling.LEFT_ALONE;
      case REPORT -> Handling.REPORTED;
      case REMOVE -> Handling.TAKEN_AWAY;
    };
  }

  /**
   * True if the root disk is declared only by its storage and size, in the field {@code storage}.
   */
  public static boolean isShort(DesiredGuest desired, String name) {
    return desired.shortDisk() && name.equals(desired.type() == GuestType.LXC ? "rootfs" : "scsi0");
  }
}
