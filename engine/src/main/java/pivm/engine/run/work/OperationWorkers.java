package pivm.engine.run.work;

import java.util.Map;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.operation.Work;
import pivm.engine.model.plan.ObjectKind;

/**
 * The registered workers.
 *
 * @param byKind the worker for each kind of work, by {@link Work#kind}
 */
public record OperationWorkers(Map<ObjectKind, OperationWorker> byKind) {
  public OperationWorkers {
    byKind = Map.copyOf(byKind);
  }

  public static OperationWorkers none() {
    return new OperationWorkers(Map.of());
  }

  public @Nullable OperationWorker of(Work work) {
    return byKind.get(work.kind());
  }
}
