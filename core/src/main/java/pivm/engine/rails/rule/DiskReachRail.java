package pivm.engine.rails.rule;

import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.GuestDisk;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.Storage;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.DiskSetting;
import pivm.engine.model.manifest.Setting;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.plan.Step;
import pivm.engine.rails.DiskReach;
import pivm.engine.rails.ProjectedCluster;
import pivm.engine.rails.Rail;
import pivm.engine.rails.RailRule;
import pivm.engine.rails.Verdict;
import pivm.proxmox.GuestType;
import pivm.proxmox.config.GuestConfig;

/** Blocks a step that needs an existing volume which its node can't get at. */
public final class DiskReachRail implements RailRule {
  private record Problem(String reason, String advice) {}

  @Override
  public List<Verdict> check(Step step, ProjectedCluster before) {
    return needed(step, before).stream()
        .flatMap(disk -> Stream.ofNullable(problem(disk, step, before)))
        .limit(1)
        .map(one -> before.blocked(Rail.PLAN, step, one.reason()).advising(one.advice()))
        .toList();
  }

  private static @Nullable Problem problem(GuestDisk disk, Step step, ProjectedCluster before) {
    String node = before.node(step);
    // The plan may add or enable the storage first.
    String reach =
        DiskReach.problem(disk, node, before.inventory()) == null
            ? null
            : DiskReach.problem(disk, node, before.outcome());
    if (reach != null) {
      return new Problem(
          "needs the disk " + disk.key() + ", and that " + reach, "see pvesm status on " + node);
    }
    if (step.operation() instanceof Operation.HandOver) {
      return notReassignable(disk, before);
    }
    if (lacksRootdir(disk, step, before)) {
      return new Problem(
          "can't get or change its %s while %s doesn't allow the content type rootdir"
              .formatted(disk.key(), disk.storage()),
          step.operation() instanceof Operation.Clone
              ? "allow it, or name another storage in its entry"
              : "allow it, or move the disk in a run of its own first");
    }
    if (isReadOnly(disk, step, before)) {
      return new Problem(
          "is a template, so its %s on %s is read-only and can't grow"
              .formatted(disk.key(), disk.storage()),
          "declare the size that it has, and a larger one for its clones");
    }
    if (wouldReturn(disk, step, before)) {
      return new Problem(
          "has a pending change of %s, which would give it the old volume back after the move"
              .formatted(disk.key()),
          "restart the guest first");
    }
    String refusal = "can't get %s as %s: ".formatted(disk.volume(), disk.key());
    if (isDestroyed(disk, step, before)) {
      return new Problem(
          refusal + "that volume is destroyed with the old guest",
          "in its entry, declare " + disk.key() + " by storage and size, or remove it");
    }
    if (step.operation() instanceof Operation.Create
        && disk.belongsTo(step.vmid())
        && DiskReach.isMissing(disk.volume(), node, before.inventory())) {
      return new Problem(
          refusal + node + " has no such volume",
          "for a new disk, declare %s by storage and size, such as %s:32"
              .formatted(disk.key(), disk.storage()));
    }
    String twin = otherKey(disk, step, before);
    if (twin != null) {
      return new Problem(
          refusal + "that is its " + twin,
          "a restore or a move may have renamed its volumes; correct %s in its entry, or declare %s as null to move the disk"
              .formatted(disk.key(), twin));
    }
    return isRenamed(disk, step, before)
        ? new Problem(
            refusal + node + " has no such volume",
            "a restore or a move may have renamed it; correct %s in this guest's entry"
                .formatted(disk.key()))
        : null;
  }

  /**
   * Proxmox renames a volume to give it to another guest (pve-storage, {@code volume_has_feature}).
   * It only checks the content type once it has taken the volume from its container, so neither
   * guest would have it (pve-container, src/PVE/API2/LXC.pm {@code move_volume}).
   */
  private static @Nullable Problem notReassignable(GuestDisk disk, ProjectedCluster before) {
    Storage storage = before.inventory().storageOf(disk);
    if (storage == null) {
      return null;
    }
    String lead = "can't keep its " + disk.key() + ", which has to pass to another guest: ";
    String move = "move the disk to another storage first";
    if (disk.type() == GuestType.LXC && lacksRootdir(storage)) {
      return new Problem(
          lead + storage.id() + " doesn't allow the content type rootdir", "allow it, or " + move);
    }
    return storage.type().equals("zfs")
            || (storage.family().equals("dir") && disk.format().equals("subvol"))
        ? new Problem(
            lead + "Proxmox can't rename " + disk.volume(),
            move + ", or restore a backup as a new guest with --as next")
        : null;
  }

  /** A move leaves the disk's pending value as it is, and that names the old volume. */
  private static boolean wouldReturn(GuestDisk disk, Step step, ProjectedCluster before) {
    ObservedGuest guest = before.predicted(step.vmid());
    GuestConfig config = guest == null ? null : guest.config();
    return step.operation() instanceof Operation.MoveDisk
        && config != null
        && config.pending().containsKey(disk.key());
  }

  /**
   * See {@code update_pct_config} in pve-container's src/PVE/LXC/Config.pm, and {@code alloc_disk}
   * in src/PVE/LXC.pm, which spares ZFS.
   */
  private static boolean lacksRootdir(GuestDisk disk, Step step, ProjectedCluster before) {
    Storage storage = before.inventory().storageOf(disk);
    if (storage == null || disk.type() != GuestType.LXC) {
      return false;
    }
    boolean checked =
        step.operation() instanceof Operation.Clone clone
            ? clone.full() && clone.storage() == null && !storage.type().equals("zfspool")
            : step.operation() instanceof Operation.Configure;
    return checked && lacksRootdir(storage) && lacksRootdir(before.outcome().storage(storage.id()));
  }

  private static boolean lacksRootdir(@Nullable Storage storage) {
    return storage != null && !storage.content().isEmpty() && !storage.allows("rootdir");
  }

  /**
   * A template's file is immutable, except on network storage (pve-storage, {@code create_base} in
   * src/PVE/Storage/Plugin.pm and BTRFSPlugin.pm).
   */
  private static boolean isReadOnly(GuestDisk disk, Step step, ProjectedCluster before) {
    ObservedGuest guest = before.predicted(step.vmid());
    Storage storage = before.inventory().storageOf(disk);
    return step.operation() instanceof Operation.Resize
        && guest != null
        && guest.template()
        && disk.isBase()
        && !disk.format().equals("subvol")
        && storage != null
        && !storage.shared()
        && (storage.type().equals("dir") || storage.type().equals("btrfs"));
  }

  private static boolean isDestroyed(GuestDisk disk, Step step, ProjectedCluster before) {
    GuestConfig config = before.inventory().config(step.vmid());
    return (step.operation() instanceof Operation.Create
            || step.operation() instanceof Operation.Configure)
        && before.wasDestroyed(step.vmid())
        && disk.belongsTo(step.vmid())
        && config != null
        && (DiskReach.isMissing(disk.volume(), before.node(step), before.inventory())
            || GuestDisk.withUnused(config).stream()
                .anyMatch(held -> held.volume().equals(disk.volume())));
  }

  /**
   * Returns the key at which the guest keeps the volume that a step attaches a second time; null if
   * there is none, or if the entry names the volume at both.
   */
  private static @Nullable String otherKey(GuestDisk disk, Step step, ProjectedCluster before) {
    if (!(step.operation() instanceof Operation.Configure) || disk.isPath()) {
      return null;
    }
    List<String> now =
        disks(before.inventory().guest(step.vmid()), one -> one.volume().equals(disk.volume()))
            .stream()
            .map(GuestDisk::key)
            .toList();
    GuestConfig config = before.outcome().config(step.vmid());
    DesiredGuest entry = before.request().entry(step.vmid());
    Map<String, String> declared = entry == null ? Map.of() : Setting.values(entry.settings());
    return config == null || now.contains(disk.key())
        ? null
        : now.stream()
            .filter(key -> isOf(disk, key, config.next(key)) && !isOf(disk, key, declared.get(key)))
            .findFirst()
            .orElse(null);
  }

  /** True if a key's value names the disk's volume. */
  private static boolean isOf(GuestDisk disk, String key, @Nullable String value) {
    return value != null && GuestDisk.read(disk.type(), key, value).volume().equals(disk.volume());
  }

  /** True if a step attaches one of the guest's own volumes that isn't there, and won't be. */
  private static boolean isRenamed(GuestDisk disk, Step step, ProjectedCluster before) {
    ObservedGuest guest = before.inventory().guest(step.vmid());
    // A move takes the volumes along, so they are looked for on both nodes.
    return step.operation() instanceof Operation.Configure
        && guest != null
        && disk.belongsTo(step.vmid())
        && Stream.of(guest.node(), before.node(step))
            .allMatch(node -> DiskReach.isMissing(disk.volume(), node, before.inventory()))
        && disks(guest, held -> held.volume().equals(disk.volume())).isEmpty()
        && !before.plan().makesGuest(step.vmid());
  }

  private static List<GuestDisk> needed(Step step, ProjectedCluster before) {
    ObservedGuest guest = before.predicted(step.vmid());
    return switch (step.operation()) {
      case Operation.Create create when !create.restores() ->
          attached(create.type(), create.parameters());
      case Operation.Configure change -> attached(change.type(), change.set());
      case Operation.Clone clone -> disks(before.inventory().guest(clone.source()), _ -> true);
      case Operation.Resize resize -> disks(guest, disk -> disk.key().equals(resize.disk()));
      case Operation.MoveDisk move -> disks(guest, disk -> disk.key().equals(move.disk()));
      case Operation.HandOver gift -> disks(guest, disk -> disk.key().equals(gift.disk()));
      case Operation.TakeSnapshot _, Operation.ConvertToTemplate _ -> disks(guest, _ -> true);
      default -> List.of();
    };
  }

  private static List<GuestDisk> attached(GuestType type, Map<String, Setting> settings) {
    return GuestDisk.among(type, Setting.values(settings))
        .filter(disk -> disk.setting() instanceof DiskSetting.Attach)
        .toList();
  }

  private static List<GuestDisk> disks(@Nullable ObservedGuest guest, Predicate<GuestDisk> which) {
    return guest == null ? List.of() : GuestDisk.of(guest, which);
  }
}
