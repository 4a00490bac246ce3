package pivm.cli.nodes;

import java.time.Instant;
import java.util.List;
import java.util.TreeSet;
import java.util.concurrent.CopyOnWriteArrayList;
import pivm.cli.terminal.Command;
import pivm.cli.terminal.CommandCall;
import pivm.cli.terminal.CommandOptions;
import pivm.engine.ExitCode;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.NodeTask;
import pivm.engine.model.inventory.UnreadPart;
import pivm.engine.model.trouble.TaskResult;
import pivm.engine.observe.ObservationRequest;
import pivm.engine.observe.TaskLists;
import pivm.engine.orders.ClusterManager;
import pivm.engine.report.DateText;
import pivm.engine.report.TextTable;
import pivm.proxmox.json.Json;

/** {@code pivm task list}: Proxmox's tasks on all nodes. */
final class TaskListCommand implements Command {
  private static final int USUAL = 25;

  @Override
  public void declare(CommandOptions options) {
    options
        .parameters(
            "GUEST",
            0,
            1,
            "only the tasks of this guest; a job that backs up several guests isn't one of them")
        .flag("--failed", "only those that have failed")
        .value("--since", "TIME", "24h, 7d, or a day such as 2026-12-17 (default: 30d)")
        .value("--limit", "N", "only the latest N (default " + USUAL + ")")
        .connection();
  }

  @Override
  public ExitCode run(CommandCall call) {
    DateText dates = call.output().dates();
    Instant since = call.parsed().moment("--since", "30d", dates);
    int limit = call.parsed().number("--limit", USUAL, 1, TaskLists.ALL);
    boolean failed = call.parsed().has("--failed");
    List<UnreadPart> unread = new CopyOnWriteArrayList<>();
    try (ClusterManager manager = call.manager()) {
      Inventory seen =
          manager.connection().observer().observe(ObservationRequest.of(new TreeSet<>()));

      int vmid =
          call.parsed().parameters().isEmpty()
              ? 0
              : manager.guest(call.parsed().parameters().getFirst());
      List<NodeTask> tasks =
          new TaskLists(manager.connection().proxmox(), seen, unread::add)
              .latest(failed, list -> (vmid == 0 ? list : list.guest(vmid)).since(since));
      List<NodeTask> shown = tasks.stream().limit(limit).toList();
      if (call.output().json()) {
        call.output().json(Json.array(shown.stream().<Json>map(TaskShowCommand::json).toList()));
      } else {
        TextTable.Builder table =
            TextTable.of("Id", "Started", "Node", "Task", "Object", "User", "Result")
                .noWrap("Started")
                .spare("User", "Node");
        shown.forEach(one ->
            table.row(
                one.id(),
                dates.moment(one.start()),
                one.upid().node(),
                one.noun(),
                one.object(seen),
                one.upid().user(),
                TaskResult.of(one, List.of()).words(one)));
        call.output().table(table.build(), "No " + (failed ? "failed " : "") + "task was found.");
      }
      if (tasks.size() > limit) {
        call.printProgress("These are the latest " + limit + "; --limit shows more.");
      }
    }
    return call.printUnread(unread);
  }
}
