package pivm.cli.nodes;

import java.time.Instant;
import java.util.List;
import pivm.cli.terminal.Command;
import pivm.cli.terminal.CommandCall;
import pivm.cli.terminal.CommandOptions;
import pivm.engine.ExitCode;
import pivm.engine.answers.InventoryQuery;
import pivm.engine.answers.cluster.TaskReport;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.NodeTask;
import pivm.engine.observe.TaskLists;
import pivm.engine.orders.Manager;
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
  public ExitCode run(CommandCall call) throws InterruptedException {
    DateText dates = call.output().dates();
    Instant since = call.parsed().moment("--since", "30d", dates);
    int limit = call.parsed().number("--limit", USUAL, 1, TaskLists.ALL);
    boolean failed = call.parsed().has("--failed");

    try (Manager manager = call.manager()) {
      Inventory seen = manager.ask(InventoryQuery.OUTLINE);

      int vmid =
          call.parsed().parameters().isEmpty()
              ? 0
              : manager.guest(call.parsed().parameters().getFirst());
      TaskReport found = manager.ask(new TaskReport.Latest(seen, failed, vmid, since, limit));
      List<TaskReport.Task> shown = found.tasks();
      if (call.output().json()) {
        call.output().json(Json.array(shown, one -> TaskShowCommand.json(one.task())));
      } else {
        TextTable.Builder table =
            TextTable.of("Id", "Started", "Node", "Task", "Object", "User", "Result")
                .noWrap("Started")
                .spare("User", "Node");
        for (TaskReport.Task line : shown) {
          NodeTask one = line.task();
          table.row(
              one.id(),
              dates.moment(one.start()),
              one.upid().node(),
              one.noun(),
              line.object(),
              one.upid().user(),
              line.result());
        }
        call.output().table(table.build(), "No " + (failed ? "failed " : "") + "task was found.");
      }
      if (found.more()) {
        call.printProgress("These are the latest " + limit + "; --limit shows more.");
      }
      return call.printUnread(found.unread());
    }
  }
}
