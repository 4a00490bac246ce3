package pivm.engine.run.workers.firstboot;

import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Consumer;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.operation.SetupOperation;
import pivm.engine.model.plan.Step;
import pivm.engine.store.RecordCodec;
import pivm.engine.store.Store;
import pivm.proxmox.json.Json;

/**
 * Tracks the guests that PIVM has created or is creating, and whose setup has not started yet. A
 * run may be interrupted between creation and setup, and nothing in the guest itself would show
 * that the setup is still due.
 */
public final class DueSetups {
  private static final String DOCUMENT = "setups";

  private final Store store;

  public DueSetups(Store store) {
    this.store = store;
  }

  public SortedSet<Integer> read() {
    return of(store.read(DOCUMENT));
  }

  /** Records the guests that a run is about to create. */
  public void expect(List<Step> steps) {
    var gone = new TreeSet<Integer>();
    var due = new TreeSet<Integer>();
    for (Step step : steps) {
      if (step.operation() instanceof Operation.Destroy destroy) {
        gone.add(destroy.vmid());
      } else if (step.operation() instanceof SetupOperation setup && !setup.again()) {
        due.add(setup.vmid());
      }
    }
    if (!gone.isEmpty() || !due.isEmpty()) {
      change(all -> {
        all.removeAll(gone);
        all.addAll(due);
      });
    }
  }

  /** Records that the setup has started. After this, PIVM never starts it again automatically. */
  void begun(int vmid) {
    change(all -> all.remove(vmid));
  }

  private void change(Consumer<SortedSet<Integer>> change) {
    store.change(
        DOCUMENT,
        before -> {
          SortedSet<Integer> all = of(before);
          change.accept(all);
          return all.equals(of(before)) ? before : RecordCodec.COMMON.json(all);
        });
  }

  private static SortedSet<Integer> of(Json document) {
    return RecordCodec.COMMON.set(Integer.class, document);
  }
}
