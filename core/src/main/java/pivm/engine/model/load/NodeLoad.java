package pivm.engine.model.load;

import java.util.List;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.NodeConditions.RunningTask;
import pivm.engine.model.inventory.UnreadPart;

/**
 * The load of a node.
 *
 * @param series null if it could not be read
 * @param tasks running backups, restores, moves and other tasks that strain disks
 * @param unread what could not be read
 */
public record NodeLoad(
    String node, @Nullable LoadSeries series, List<RunningTask> tasks, List<UnreadPart> unread) {
  public NodeLoad {
    tasks = List.copyOf(tasks);
    unread = List.copyOf(unread);
  }
}
