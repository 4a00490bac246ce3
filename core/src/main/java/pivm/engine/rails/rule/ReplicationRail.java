package pivm.engine.rails.rule;

import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.GuestDisk;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.ReplicationJob;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.plan.Step;
import pivm.engine.rails.ProjectedCluster;
import pivm.engine.rails.Rail;
import pivm.engine.rails.RailRule;
import pivm.engine.rails.Verdict;
import pivm.engine.rails.move.UnreplicableDisks;
import pivm.engine.rails.prediction.PredictedState;
import pivm.engine.text.SpelledNumbers;
import pivm.proxmox.config.GuestConfig;

/**
 * Blocks steps that give a replicated guest a disk that can't be replicated. Proxmox refuses to add
 * such a disk. It does move a disk to such a storage, and then replicates none of the guest's
 * disks.
 */
public final class ReplicationRail implements RailRule {
  @Override
  public List<Verdict> check(Step step, ProjectedCluster before) {
    Set<String> keys =
        switch (step.operation()) {
          case Operation.Configure configure -> configure.set().keySet();
          case Operation.MoveDisk move -> Set.of(move.disk());
          case Operation.SetDiskOptions options -> Set.of(options.disk());
          default -> Set.of();
        };
    Inventory inventory = before.inventory();
    if (keys.isEmpty() || before.wasDestroyed(step.vmid())) {
      return List.of();
    }
    List<ReplicationJob> jobs = inventory.cluster().replicationOf(step.vmid());
    if (jobs.isEmpty()) {
      return List.of();
    }
    // A later step may exclude a moved disk from replication.
    var state = new PredictedState(inventory, before.request().now());
    before.plan().steps().stream()
        .filter(one -> one.vmid() == step.vmid() || PredictedState.isShared(one))
        .forEach(state::apply);
    Set<String> known =
        disks(inventory.guest(step.vmid()), inventory).stream()
            .map(GuestDisk::key)
            .collect(Collectors.toCollection(TreeSet::new));
    boolean moves = step.operation() instanceof Operation.MoveDisk;
    return disks(state.guest(step.vmid()), state.inventory()).stream()
        .filter(disk -> keys.contains(disk.key()) && !(moves && known.contains(disk.key())))
        .map(disk ->
            before.blocked(
                Rail.REPLICATION,
                step,
                "is replicated to %s, and Proxmox can't replicate %s (%s), so it would %s; %s"
                    .formatted(
                        SpelledNumbers.list(jobs, ReplicationJob::target),
                        disk.key(),
                        disk.isPath() ? disk.volume() : "on " + disk.storage(),
                        moves ? "stop replicating all of its disks" : "refuse the change",
                        UnreplicableDisks.remedy(disk))))
        .toList();
  }

  private static List<GuestDisk> disks(@Nullable ObservedGuest guest, Inventory inventory) {
    GuestConfig config = guest == null ? null : guest.config();
    return config == null ? List.of() : UnreplicableDisks.of(config, inventory);
  }
}
