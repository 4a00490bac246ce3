package pivm.engine.manager.pipeline;

import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import pivm.engine.memory.Run;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.operation.MaintenanceOperation;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.plan.Plan;
import pivm.engine.model.plan.Step;
import pivm.engine.run.history.History;
import pivm.engine.store.Store;

/** Searches the history for guests that a run has stopped, and didn't get to start again. */
record InterruptedRestarts(Store store) {
  /** The number of latest runs that are searched. */
  private static final int RUNS = 100;

  /** Returns those that the plan starts on a node which was already out of service back then. */
  Set<Integer> of(Plan plan, Inventory inventory) {
    return plan.steps().stream()
        .filter(step -> step.operation() instanceof Operation.Start)
        .filter(step -> inventory.cluster().isOutOfService(step.node()))
        .map(Step::vmid)
        .filter(this::isInterrupted)
        .collect(Collectors.toSet());
  }

  private boolean isInterrupted(int vmid) {
    Iterator<Run> runs = new History(store).latestFirst().iterator();
    for (int read = 0; read < RUNS && runs.hasNext(); read++) {
      Run run = runs.next();
      List<Operation> sent =
          run.steps().stream()
              .flatMap(step -> step.intents().stream())
              .map(one -> one.operation())
              .toList();
      if (sent.stream().anyMatch(MaintenanceOperation.Empty.class::isInstance)) {
        return false;
      }
      if (run.leftStopped().contains(vmid)) {
        return run.plansStart(vmid)
            || sent.stream()
                .anyMatch(one -> one instanceof Operation.Reboot && one.guest() == vmid);
      }
      if (sent.stream().anyMatch(one -> one.guest() == vmid && one.startsGuest())) {
        return false;
      }
    }
    return false;
  }
}
