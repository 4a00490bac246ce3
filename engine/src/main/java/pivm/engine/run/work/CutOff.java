package pivm.engine.run.work;

import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.operation.Work;
import pivm.proxmox.Upid;

/**
 * Work that was interrupted, so that its result is not recorded.
 *
 * @param node the node on which it ran
 * @param runBegan start time of its run
 * @param begun start time of the work itself
 * @param task the last task that it is known to have started; null for none
 * @param marks the recorded checkpoints, in order
 */
public record CutOff(
    String step,
    Work work,
    String node,
    Instant runBegan,
    Instant begun,
    @Nullable Upid task,
    List<String> marks) {
  public CutOff {
    marks = List.copyOf(marks);
  }
}
