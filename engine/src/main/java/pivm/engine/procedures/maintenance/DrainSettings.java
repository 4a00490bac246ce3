package pivm.engine.procedures.maintenance;

import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.manifest.StartOrder;
import pivm.engine.model.plan.LostSnapshot;
import pivm.engine.rails.move.GuestGroups;
import pivm.engine.rails.move.GuestRelations;
import pivm.engine.run.work.WorkContext;

/**
 * The rules for moving guests off a node and back.
 *
 * @param loses the kept snapshots whose deletion was approved
 */
public record DrainSettings(FreeMemory room, GuestRelations declared, List<LostSnapshot> loses) {
  public DrainSettings losing(@Nullable List<LostSnapshot> approved) {
    return new DrainSettings(room, declared, approved == null ? List.of() : approved);
  }

  /** Returns the order of some guests, including the storages that they serve to each other. */
  StartOrder order(Collection<Integer> vmids, WorkContext context) {
    return vmids.size() < 2 ? declared.order() : declared.order(context.observer().observe(vmids));
  }

  /** Determines which of the cluster's guests belong to each group. */
  GuestGroups groups(WorkContext context) {
    return declared.groupsIn(context.observer().outline());
  }
}
