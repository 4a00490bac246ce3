package pivm.engine.observe;

import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.NodeTask;
import pivm.engine.model.inventory.Reading;
import pivm.engine.model.inventory.UnreadPart;
import pivm.proxmox.Proxmox;
import pivm.proxmox.ProxmoxTasks;
import pivm.proxmox.TaskQuery;
import pivm.proxmox.TimeSource;

/**
 * Reads the task lists of the online nodes.
 *
 * @param unread is told about each list that is missing or incomplete; called by several threads
 */
public record TaskLists(Proxmox proxmox, Inventory seen, Consumer<UnreadPart> unread) {
  /**
   * A node keeps at most about 2,000 tasks in its index (pve-common, src/PVE/RESTEnvironment.pm).
   */
  public static final int ALL = 2500;

  private static final int SHORTEST_ID = 4;

  /** Returns the tasks that pass a filter, the newest first. */
  public List<NodeTask> read(UnaryOperator<TaskQuery> filter) {
    return ParallelReads.map(seen.onlineNodes(), node -> of(node, filter)).stream()
        .flatMap(List::stream)
        .sorted(NodeTask.NEWEST_FIRST)
        .toList();
  }

  /** Returns the tasks for a list that people read, without consoles. */
  public List<NodeTask> latest(boolean onlyFailed, UnaryOperator<TaskQuery> filter) {
    seen.nodes().keySet().stream()
        .filter(node -> !seen.online(node))
        .forEach(node -> unread.accept(new UnreadPart("tasks on " + node, "it is offline")));
    return read(query -> filter.apply(query.with("errors", onlyFailed ? 1 : 0))).stream()
        .filter(one -> !one.isConsole() && (!onlyFailed || one.hasFailed()))
        .toList();
  }

  public List<NodeTask> of(String node, UnaryOperator<TaskQuery> filter) {
    if (!seen.rights().has("/nodes/" + node, "Sys.Audit")) {
      unread.accept(
          new UnreadPart(
              "other users' tasks on " + node,
              "reading them requires Sys.Audit on /nodes/" + node));
    }
    return Reading.attempt(() -> filter.apply(TaskQuery.all(node).limit(ALL)).read(proxmox))
        .orReport("tasks on " + node, unread, List.of())
        .stream()
        .map(one -> new NodeTask(one.upid(), Objects.toString(one.status(), ""), one.endTime()))
        .toList();
  }

  /**
   * @param id a UPID, or the beginning of a short id
   * @throws PivmException unless just one task has it
   */
  public NodeTask find(String id) {
    Predicate<NodeTask> meant =
        one ->
            one.upid().text().equals(id)
                || (id.length() >= SHORTEST_ID && one.id().startsWith(id.toLowerCase(Locale.ROOT)));
    List<NodeTask> found =
        Stream.concat(
                read(query -> query.with("errors", 1)).stream(), read(query -> query).stream())
            .filter(meant)
            .distinct()
            .toList();
    if (found.size() != 1) {
      throw new PivmException(
          ExitCode.FAILED,
          found.isEmpty()
              ? "No task " + id + " was found on the online nodes."
              : "Several tasks begin with " + id + ".",
          "To list them: pivm task list");
    }
    return found.getFirst();
  }

  public List<String> log(NodeTask task) {
    return new ProxmoxTasks(proxmox, TimeSource.system()).log(task.upid());
  }
}
