package pivm.engine.answers;

import java.util.ArrayList;
import java.util.List;
import pivm.engine.answers.viewer.Visibility;
import pivm.engine.observe.LoadReader;
import pivm.engine.plan.ClusterSession;
import pivm.engine.report.plan.DiskGrowth;

/** Asks whether the guest agents of some VMs can each grow one of their file systems. */
public record GrowthQuery(List<Integer> vms) implements Query<Boolean> {
  @Override
  public Boolean answer(ClusterSession cluster, Visibility viewer) {
    var loads = new LoadReader(cluster.connection().proxmox());
    return vms.stream()
        .allMatch(vmid ->
            new InventoryQuery.One(vmid)
                .answer(cluster, viewer).stream()
                    .anyMatch(vm ->
                        loads.fileSystems(vm, new ArrayList<>()).stream()
                            .anyMatch(one -> DiskGrowth.of(vm, one).byAgent())));
  }
}
