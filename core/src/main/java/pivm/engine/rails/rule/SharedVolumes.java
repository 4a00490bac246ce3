package pivm.engine.rails.rule;

import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.VolumeUses;
import pivm.engine.model.inventory.VolumeUses.Use;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.plan.Step;
import pivm.engine.rails.GuestDisk;
import pivm.engine.rails.ProjectedCluster;
import pivm.engine.rails.Rail;
import pivm.engine.rails.SpelledNumbers;
import pivm.engine.rails.Verdict;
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
    return Verdict.blocked(
            Rail.DESTRUCTIVE,
            step.id(),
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
      default -> own;
    };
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
