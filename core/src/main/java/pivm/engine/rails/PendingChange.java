package pivm.engine.rails;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.ConfigFingerprint;
import pivm.engine.model.inventory.GuestDisk;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.PowerState;
import pivm.engine.model.manifest.DiskSetting;
import pivm.engine.model.manifest.Setting;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.operation.PowerEffect;
import pivm.engine.model.operation.Work;
import pivm.engine.model.operation.WorkDescription;
import pivm.engine.model.plan.ChangeEffect;
import pivm.engine.model.plan.EffectTable;
import pivm.engine.model.plan.FieldChange;
import pivm.engine.model.plan.FieldSelection;
import pivm.engine.model.plan.Step;
import pivm.engine.model.plan.StoredChanges;
import pivm.proxmox.GuestType;
import pivm.proxmox.config.GuestConfig;
import pivm.proxmox.config.PropertyString;
import pivm.proxmox.config.ValueComparison;
import pivm.proxmox.schema.GuestKey;
import pivm.proxmox.schema.GuestKeys;
import pivm.proxmox.schema.SubKey;

/**
 * A change that is pending in Proxmox while the guest runs. For a VM, the change is applied when
 * the VM stops (qemu-server, src/PVE/QemuServer.pm {@code vm_stop_cleanup}), for a container at its
 * next start (pve-container, src/PVE/LXC.pm {@code vm_start}). A live migration leaves the change
 * pending.
 *
 * @param key the guest's config key
 * @param from null if it isn't set now
 * @param to null if it will be removed
 * @param losing the type of loss for the guest; null if there is none
 * @param lost the lost device: {@code scsi0 (local-lvm:vm-310-disk-0)}; may be empty
 */
public record PendingChange(
    GuestType type,
    String key,
    @Nullable String from,
    @Nullable String to,
    @Nullable Removal losing,
    String lost) {

  private static final String WHY = "already pending in Proxmox";

  /** The ways in which a pending change can remove a device. */
  public enum Removal {
    /** The volume is kept, as {@code unusedN}. */
    DETACHES("detach"),
    DESTROYS("delete for good"),
    REMOVES("remove"),
    DISCONNECTS("disconnect");

    private final String verb;

    Removal(String verb) {
      this.verb = verb;
    }
  }

  /** Returns the effect of a guest's pending changes if its steps apply them; otherwise null. */
  public static @Nullable ChangeEffect effectOf(List<Step> steps, ObservedGuest guest) {
    List<Operation> all = steps.stream().map(Step::operation).toList();
    boolean stops =
        all.stream()
            .anyMatch(one -> one.stopsGuest() || (one instanceof Operation.SetHa ha && ha.stops()));
    boolean starts = all.stream().anyMatch(one -> one.power() == PowerEffect.START);
    if (all.stream().anyMatch(PendingChange::reboots) || (stops && starts)) {
      return ChangeEffect.RESTART;
    }
    if (starts) {
      return atStart(guest);
    }
    return !stops
        ? null
        : guest.type() == GuestType.QEMU ? ChangeEffect.LIVE : ChangeEffect.PENDING;
  }

  private static boolean reboots(Operation operation) {
    return switch (operation) {
      case Operation.Migrate move -> move.power().restarts();
      case Work work -> work.has(WorkDescription.Trait.RESTARTS_GUEST);
      default -> operation.power() == PowerEffect.REBOOT;
    };
  }

  /**
   * Returns their effect when a guest starts; null for a hibernated VM, which resumes without them
   * (qemu-server, src/PVE/QemuServer.pm {@code vm_start_nolock}).
   */
  private static @Nullable ChangeEffect atStart(ObservedGuest guest) {
    return guest.power() == PowerState.SUSPENDED ? null : ChangeEffect.NONE;
  }

  /** Returns the pending changes that a guest will notice, sorted by key. */
  public static List<PendingChange> of(GuestConfig config) {
    List<PendingChange> changes = new ArrayList<>();
    config
        .pending()
        .forEach((key, pending) -> {
          String to = pending.value();
          if (!ConfigFingerprint.isBookkeeping(key, to == null ? "" : to)
              && !(to == null
                  && EffectTable.is(EffectTable.When.NEVER, config, key, new Setting.Unset()))) {
            changes.add(of(config, key, pending));
          }
        });
    return changes;
  }

  /** Returns the keys whose values a guest gets when it restarts: pending, or only stored. */
  public static List<String> keys(ObservedGuest guest, Inventory seen) {
    GuestConfig config = guest.config();
    return config == null
        ? List.of()
        : Stream.concat(
                of(config).stream().map(PendingChange::key),
                StoredChanges.of(guest.type(), guest.vmid(), seen).lacked(config).stream()
                    .map(field -> FieldSelection.key(field.path())))
            .distinct()
            .toList();
  }

  private static PendingChange of(GuestConfig config, String key, GuestConfig.Pending pending) {
    GuestType type = config.type();
    String from = config.value(key);
    String to = pending.value();
    Removal removal = from == null ? null : losing(type, key, from, pending);
    String lost =
        removal == null || from == null
            ? ""
            : DiskSetting.isDisk(type, key)
                ? key + " (" + GuestDisk.read(type, key, from).volume() + ")"
                : key;
    return new PendingChange(type, key, from, to, removal, lost);
  }

  private static @Nullable Removal losing(
      GuestType type, String key, String from, GuestConfig.Pending pending) {
    String to = pending.value();
    if (GuestDisk.isUnused(key)) {
      return to == null ? Removal.DESTROYS : null;
    }
    if (GuestDisk.isDisk(type, key)) {
      GuestDisk disk = GuestDisk.read(type, key, from);
      // A folder of the node stays where it is when another takes its place.
      boolean stays =
          to != null
              && (disk.setting() instanceof DiskSetting.BindMount
                  || disk.volume().equals(GuestDisk.read(type, key, to).volume()));
      return stays || GuestDisk.isCdrom(type, key, from)
          ? null
          : pending.destroys() ? Removal.DESTROYS : Removal.DETACHES;
    }
    if (!key.matches("net\\d+")) {
      return null;
    }
    return to == null
        ? Removal.REMOVES
        : isDown(type, key, to) && !isDown(type, key, from) ? Removal.DISCONNECTS : null;
  }

  private static boolean isDown(GuestType type, String key, String value) {
    GuestKey known = GuestKeys.of(type).find(key);
    return known != null && PropertyString.parseLeniently(known, value).isOn("link_down");
  }

  /**
   * Describes the loss in a phrase to which the caller appends the guest's name; empty if nothing
   * is lost.
   */
  public String loss() {
    return losing == null ? "" : losing.verb + " " + lost;
  }

  /**
   * Returns a warning if the guest's next restart will remove something, including how to prevent
   * that; otherwise returns an empty string.
   */
  public static String warning(int vmid, List<PendingChange> changes) {
    List<PendingChange> losses = changes.stream().filter(one -> one.losing() != null).toList();
    if (losses.isEmpty()) {
      return "";
    }
    return "its next restart will "
        + String.join(" and ", losses.stream().map(PendingChange::loss).toList())
        + "; to prevent that: "
        + (losses.getFirst().type() == GuestType.QEMU ? "qm" : "pct")
        + " set "
        + vmid
        + " --revert "
        + String.join(",", losses.stream().map(PendingChange::key).toList());
  }

  /** Returns the changed fields. A key with several parts yields one field per part. */
  public List<FieldChange> fields(ChangeEffect effect) {
    GuestKey known = GuestKeys.of(type).find(key);
    if (known == null || known.parts().isEmpty() || from == null || to == null) {
      return List.of(field(key, from, to, effect));
    }
    Map<String, String> before = ValueComparison.explicitParts(known, from);
    Map<String, String> after = ValueComparison.explicitParts(known, to);
    var names = new TreeSet<>(before.keySet());
    names.addAll(after.keySet());
    names.removeIf(name -> Objects.equals(before.get(name), after.get(name)));
    return names.isEmpty()
        ? List.of(field(key, from, to, effect))
        : names.stream()
            .map(name ->
                field(
                    path(known, name),
                    before.getOrDefault(name, written(known, from, name)),
                    after.getOrDefault(name, written(known, to, name)),
                    effect))
            .toList();
  }

  /**
   * Returns the usual name of a part. For example, users know the only part of a VM's {@code
   * memory} simply as "memory".
   */
  private String path(GuestKey known, String part) {
    SubKey bare = known.defaultPart();
    return !known.numbered() && bare != null && bare.name().equals(part) ? key : key + "." + part;
  }

  /** Returns a key's main part even if it equals the default: 512 MiB of memory aren't "none". */
  private @Nullable String written(GuestKey known, String value, String part) {
    return path(known, part).equals(key)
        ? PropertyString.parseLeniently(known, value).get(part)
        : null;
  }

  private static FieldChange field(
      String path, @Nullable String from, @Nullable String to, ChangeEffect effect) {
    return new FieldChange(path, from, to, effect, WHY);
  }

  /** True if a plan doesn't set this value, because it is pending already. */
  public static boolean isField(FieldChange field) {
    return field.why().equals(WHY);
  }
}
