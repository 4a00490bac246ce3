package pivm.engine.run.workers.collection;

import java.time.Duration;
import java.time.Instant;
import pivm.engine.kinds.collection.ObjectFacts;
import pivm.engine.run.work.WorkContext;

/**
 * The facts that consecutive creations in one collection are reviewed with. Reading the cluster and
 * the growing collection again for each object would take quadratic time. Changes and removals
 * never use them, and neither does the check that the object is still missing.
 *
 * @param first the step that began reading them
 */
record CreationSeries(ObjectFacts facts, WorkContext first, Instant began) {
  private static final Duration LONGEST = Duration.ofSeconds(3);

  boolean includes(WorkContext step) {
    return step.isInSameRun(first) && step.now().isBefore(began.plus(LONGEST));
  }
}
