package pivm.engine.rails.rule;

import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.ExclusiveDisks;
import pivm.engine.model.inventory.GuestDisk;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.Snapshot;
import pivm.engine.model.inventory.VolumeName;
import pivm.engine.model.inventory.VolumeUses;
import pivm.engine.model.inventory.VolumeUses.Use;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.plan.DestructiveAction;
import pivm.engine.model.plan.Step;
import pivm.engine.rails.ProjectedCluster;
import pivm.engine.rails.Rail;
import pivm.engine.rails.SnapshotTree;
import pivm.engine.rails.Verdict;
import pivm.engine.rails.backup.SharedDisks;
import pivm.engine.text.SpelledNumbers;
import pivm.proxmox.GuestType;
import pivm.proxmox.config.GuestConfig;

/**
 * Finds volumes that several guests use. Before Proxmox removes, renames or rolls back a volume
 * that is named after a guest, it only checks the configuration of that guest (qemu-server,
 * src/PVE/QemuServer.pm {@code destroy_vm}, {@code try_deallocate_drive}; pve-container,
 * src/PVE/LXC.pm {@code destroy_lxc_container}).
 */
public final class SharedVolumes {

  private SharedVolumes() {}

  /**
   * True if an operation affects whole volumes, in which case PIVM must know every guest that uses
   * those volumes.
   */
  public static boolean concern(Operation operation) {
    return switch (operation) {
      case Operation.Destroy _,
          Operation.DeleteVolume _,
          Operation.ConvertToTemplate _,
          Operation.Rollback _,
          Operation.HandOver _,
          Operation.MoveDisk _,
          Operation.Migrate _ ->
          true;
      case Operation.Create create -> create.overwrites();
      case Operation.Configure configure ->
          configure.delete().stream().anyMatch(GuestDisk::isUnused);
      default -> false;
    };
  }

  /** Returns the reason why a step would harm another guest; null if no problem is known. */
  static @Nullable Verdict obstacle(Step step, ProjectedCluster before) {
    Verdict found = AttachedVolumes.obstacle(step, before);
    if (found == null) {
      found = ofAnotherOwner(step, before);
    }
    if (found == null) {
      found = usedByAnother(step, before);
    }
    return found != null ? found : inTheWay(step, before);
  }

  /** Another guest may be running on a volume, or have a snapshot of the same name in it. */
  private static @Nullable Verdict inTheWay(Step step, ProjectedCluster before) {
    ObservedGuest guest = before.inventory().guest(step.vmid());
    if (guest == null || before.wasDestroyed(step.vmid())) {
      return null;
    }
    var shared = new SharedDisks(guest, before.inventory());
    ObservedGuest then = Objects.requireNonNullElse(before.predicted(step.vmid()), guest);
    var later = new SharedDisks(then, before.inventory());
    Predicate<ObservedGuest> runs =
        other ->
            other.running()
                || Objects.requireNonNullElse(before.predicted(other.vmid()), other).running();
    SharedDisks.Sharing used =
        switch (step.operation()) {
          case Operation.DeleteSnapshot delete -> later.inUse(delete.name(), runs);
          // What a run stops, it may start again.
          default ->
              guest.running() && step.boots()
                  ? null
                  : later.inUse(disk -> step.starts(guest) || opens(step.operation(), disk), runs);
        };
    if (used != null) {
      return before.blocked(Rail.LOCK, step, "has to wait: " + used.use()).advising(used.endUse());
    }
    if (step.operation() instanceof Operation.TakeSnapshot take) {
      SharedDisks.Sharing taken = shared.taken(take.name());
      if (taken != null) {
        return before
            .blocked(
                Rail.SNAPSHOT,
                step,
                "can't get the snapshot " + take.name() + ": " + taken.namesake())
            .advising("choose another name");
      }
    }
    return null;
  }

  /** True if an operation on a stopped VM opens this disk's image for writing. */
  private static boolean opens(Operation operation, GuestDisk disk) {
    return switch (operation) {
      case Operation.TakeSnapshot _, Operation.Backup _ -> true;
      case Operation.Resize resize -> resize.disk().equals(disk.key());
      case Operation.MoveDisk move -> move.disk().equals(disk.key());
      default -> false;
    };
  }

  /** Proxmox renames all disks of a new template, whoever owns them. */
  private static @Nullable Verdict ofAnotherOwner(Step step, ProjectedCluster before) {
    boolean template = step.operation() instanceof Operation.ConvertToTemplate;
    String grown =
        step.operation() instanceof Operation.Resize resize && resize.type() == GuestType.LXC
            ? resize.disk()
            : null;
    if (!template && grown == null) {
      return null;
    }
    return foreign(step, before)
        .filter(disk -> template || disk.key().equals(grown))
        .map(disk ->
            before
                .blocked(
                    Rail.DESTRUCTIVE,
                    step,
                    "doesn't own its %s (%s), which Proxmox %s"
                        .formatted(
                            disk.key(),
                            disk.volume(),
                            template
                                ? "would rename and make read-only"
                                : "therefore won't enlarge"))
                .advising(template ? "detach it first" : "enlarge it through its owner"))
        .findFirst()
        .orElse(null);
  }

  /** Moving another owner's volume leaves that owner with outdated data. */
  static List<DestructiveAction> actions(Step step, ProjectedCluster before) {
    return step.operation() instanceof Operation.MoveDisk move
        ? foreign(step, before)
            .filter(disk -> disk.key().equals(move.disk()))
            .map(disk ->
                new DestructiveAction(
                        DestructiveAction.Kind.DETACH,
                        "replace "
                            + disk.volume()
                            + " (another owner's volume) with a copy that is destroyed with the guest")
                    .about(disk.volume()))
            .toList()
        : List.of();
  }

  /** A predicted clone still has the names of its source's volumes, so it is left out. */
  private static Stream<GuestDisk> foreign(Step step, ProjectedCluster before) {
    int vmid = step.vmid();
    return Stream.ofNullable(before.predicted(vmid))
        .filter(Objects::nonNull)
        .flatMap(guest -> GuestDisk.of(guest).stream())
        .filter(disk -> disk.isForeignTo(vmid))
        .filter(_ ->
            (before.inventory().guest(vmid) != null && !before.wasDestroyed(vmid))
                || before
                    .plan()
                    .stepsOf(vmid)
                    .noneMatch(one -> one.operation() instanceof Operation.Clone));
  }

  private static @Nullable Verdict usedByAnother(Step step, ProjectedCluster before) {
    VolumeUses uses = before.inventory().uses();
    if (uses == null || !concern(step.operation())) {
      return null;
    }
    List<Use> harmed =
        uses.byOthers(step.vmid(), atStake(step, uses, before)).stream()
            .filter(use -> before.guest(use.vmid()) != null)
            .toList();
    if (harmed.isEmpty()) {
      return null;
    }
    Use first = harmed.getFirst();
    return Rail.DESTRUCTIVE
        .blocks(
            step,
            first.volume()
                + " of "
                + before.subject(step)
                + " is also "
                + SpelledNumbers.list(
                    harmed.stream()
                        .filter(use -> use.names(first.volume()))
                        .map(Use::place)
                        .distinct()
                        .toList())
                + ", which would "
                + harm(step.operation()))
        .advising("detach the volume from the other guest first");
  }

  private static String harm(Operation operation) {
    return switch (operation) {
      case Operation.Rollback _ -> "be rolled back with it";
      case Operation.Migrate _, Operation.ConvertToTemplate _, Operation.HandOver _ ->
          "no longer find it";
      case Operation.MoveDisk _ -> "go on using the old copy";
      default -> "lose it";
    };
  }

  private static Predicate<Use> atStake(Step step, VolumeUses uses, ProjectedCluster before) {
    int vmid = step.vmid();
    ObservedGuest guest = before.inventory().guest(vmid);
    GuestConfig config = guest == null ? null : guest.config();
    Predicate<Use> own = use -> use.isOf(vmid) && isReferenced(use, uses.by(vmid));
    return switch (step.operation()) {
      case Operation.DeleteVolume delete -> named(List.of(delete.key()), config, own);
      case Operation.MoveDisk move -> named(List.of(move.disk()), config, own);
      case Operation.HandOver handOver -> named(List.of(handOver.disk()), config, own);
      case Operation.Configure configure ->
          named(configure.delete().stream().filter(GuestDisk::isUnused).toList(), config, own);
      // A VM that is overwritten keeps its unused volumes.
      case Operation.Create create when create.type() == GuestType.QEMU && config != null ->
          named(GuestDisk.of(config).stream().map(GuestDisk::key).toList(), config, own);
      case Operation.Rollback rollback -> {
        List<String> held =
            inSnapshot(rollback, uses, guest)
                .filter(volume -> new VolumeName(volume, "").isForeignTo(vmid))
                .toList();
        yield own.or(use ->
            use.isAttached()
                && held.stream()
                    .anyMatch(one -> use.isSame(one, before.node(step), before.inventory())));
      }
      default -> own;
    };
  }

  /** Two calls tell a snapshot's volumes, and either may have failed. */
  private static Stream<String> inSnapshot(
      Operation.Rollback rollback, VolumeUses uses, @Nullable ObservedGuest guest) {
    Snapshot snapshot = SnapshotTree.of(guest, rollback.name());
    return Stream.concat(
        uses.by(rollback.vmid()).stream()
            .filter(use -> use.section().equals(rollback.name()))
            .map(Use::volume),
        snapshot == null
            ? Stream.empty()
            : ExclusiveDisks.in(rollback.type(), snapshot.config()).values().stream());
  }

  /** When a guest is destroyed, volumes that aren't listed in its configuration are kept. */
  private static boolean isReferenced(Use use, List<Use> own) {
    return own.isEmpty() || own.stream().anyMatch(one -> one.names(use.volume()));
  }

  /**
   * If an earlier step creates the volume, its name isn't known yet, so any of the guest's volumes
   * may be affected.
   */
  private static Predicate<Use> named(
      List<String> keys, @Nullable GuestConfig config, Predicate<Use> own) {
    Predicate<Use> any = _ -> false;
    for (String key : keys) {
      String value = config == null ? null : config.value(key);
      any =
          any.or(
              value == null
                  ? own
                  : use ->
                      own.test(use)
                          && VolumeUses.volumes(key, value).stream().anyMatch(use::names));
    }
    return any;
  }

  /** Returns the guests whose volumes could not be read; empty if all were read. */
  static List<String> unread(Step step, ProjectedCluster before) {
    VolumeUses uses = before.inventory().uses();
    return uses == null || !concern(step.operation())
        ? List.of()
        : uses.unreadBut(before.subject(step));
  }
}
