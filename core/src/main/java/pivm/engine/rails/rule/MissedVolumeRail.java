package pivm.engine.rails.rule;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.ExclusiveDisks;
import pivm.engine.model.inventory.GuestDisk;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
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

/**
 * Blocks a new volume while another guest still names a deleted one of the same owner on that
 * storage. Proxmox takes the lowest free name, so both guests could end up with one disk.
 */
public final class MissedVolumeRail implements RailRule {

  @Override
  public List<Verdict> check(Step step, ProjectedCluster before) {
    Inventory inventory = before.inventory();
    for (int vmid : inventory.hosting().sharers().getOrDefault(step.vmid(), Set.of())) {
      ObservedGuest other = inventory.guest(vmid);
      GuestDisk missed = other == null ? null : missed(other, step, before);
      if (other != null && missed != null) {
        return List.of(
            before
                .blocked(
                    Rail.PLAN,
                    step,
                    "can't get a new volume on %s: it may be named like the missing %s, which is still %s of %s"
                        .formatted(
                            missed.storage(), missed.volume(), missed.key(), other.subject()))
                .advising("remove " + missed.key() + " from that guest first"));
      }
    }
    return List.of();
  }

  private static @Nullable GuestDisk missed(
      ObservedGuest other, Step step, ProjectedCluster before) {
    String node = before.node(step);
    return GuestDisk.of(other).stream()
        .filter(disk ->
            disk.belongsTo(step.vmid()) && storages(step).anyMatch(id -> id.equals(disk.storage())))
        .filter(disk ->
            other.node().equals(node)
                || ExclusiveDisks.isOnAllNodes(disk.volume(), before.inventory()))
        .filter(disk -> DiskReach.isMissing(disk.volume(), node, before.inventory()))
        .findFirst()
        .orElse(null);
  }

  /** A restore is left out, because it may bring back just what the other guest misses. */
  private static Stream<String> storages(Step step) {
    return switch (step.operation()) {
      case Operation.Create create when !create.restores() ->
          allocated(create.type(), create.parameters());
      case Operation.Configure change -> allocated(change.type(), change.set());
      case Operation.Clone clone -> Stream.ofNullable(clone.storage());
      case Operation.MoveDisk move -> Stream.of(move.storage());
      default -> Stream.of();
    };
  }

  private static Stream<String> allocated(GuestType type, Map<String, Setting> settings) {
    return GuestDisk.among(type, Setting.values(settings))
        .flatMap(disk -> Stream.ofNullable(disk.setting()))
        .filter(DiskSetting::makesVolume)
        .flatMap(disk -> Stream.ofNullable(disk.storage()));
  }
}
