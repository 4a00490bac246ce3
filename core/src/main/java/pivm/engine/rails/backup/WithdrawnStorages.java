package pivm.engine.rails.backup;

import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.Storage;
import pivm.engine.model.operation.ObjectOperation;
import pivm.engine.model.plan.Step;
import pivm.engine.rails.ReviewRequest;
import pivm.engine.rails.prediction.PredictedState;

/** Finds the storages that hold a node's backups now, but no longer do after a plan. */
final class WithdrawnStorages {
  private WithdrawnStorages() {}

  static Set<String> of(String node, ReviewRequest request) {
    List<Step> writes =
        request
            .plan()
            .steps(
                step -> step.operation() instanceof ObjectOperation write && write.isOfStorage());
    if (writes.isEmpty()) {
      return Set.of();
    }
    Set<String> kept =
        holding(node, PredictedState.after(request.inventory(), writes, request.now()));
    return holding(node, request.inventory()).stream()
        .filter(id -> !kept.contains(id))
        .collect(Collectors.toSet());
  }

  private static Set<String> holding(String node, Inventory inventory) {
    return inventory.storages().values().stream()
        .filter(storage -> storage.onNode(node) && storage.content().contains("backup"))
        .map(Storage::id)
        .collect(Collectors.toSet());
  }
}
