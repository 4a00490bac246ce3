package pivm.server.page;

import java.util.List;
import pivm.engine.answers.cluster.TaskReport;
import pivm.engine.report.SameReasons;
import pivm.server.service.TaskLog;

/** Proxmox's tasks, and their logs. */
public final class TasksPage {
  private TasksPage() {}

  public static Html of(TaskReport view, boolean onlyFailed) {
    return Html.of(
        "<header class=\"lead\"><h1>{}</h1><p><a href=\"{}\">{}</a></p></header><section class=\"panel padded\">{}{}</section>",
        onlyFailed ? "Failed tasks" : "Proxmox’s latest tasks",
        TaskLog.PATH + (onlyFailed ? "" : "?failed=1"),
        onlyFailed ? "Show all" : "Show only failed tasks",
        view.tasks().isEmpty()
            ? new Html("<p>None was found.</p>")
            : Html.of(
                "<table class=\"tasks\"><thead><tr><th>Task</th><th>Started</th><th>Result</th></tr></thead><tbody>{}</tbody></table>",
                Html.all(view.tasks().stream().map(TasksPage::row).toList())),
        notes(SameReasons.unread(view.unread())));
  }

  private static Html row(TaskReport.Task task) {
    return Html.of(
        "<tr><td><a href=\"{}\">{}</a> <span class=\"soft\">on {}</span></td><td>{}</td><td>{}</td></tr>",
        TaskLog.address(task.task().id()),
        task.title(),
        task.task().upid().node(),
        MomentText.of(task.task().start()),
        task.task().hasFailed()
            ? Html.of("{} <strong>{}</strong>", Icons.icon("no", "loss"), task.result())
            : Html.of("{}", task.result()));
  }

  public static Html log(TaskLog view) {
    TaskReport.Task task = view.task();
    if (task == null) {
      return new Html(
          "<header class=\"lead\"><h1>No such task was found</h1><p>Its node may be offline, or no longer list it.</p></header>");
    }

    return Html.of(
        "<header class=\"lead\"><h1>The {}{}{}</h1><p>On {}, {}, by {}.</p></header><section class=\"panel padded\">{}<pre class=\"fold\">{}</pre></section>",
        task.title(),
        task.task().hasFailed() ? " " : ": ",
        task.result(),
        task.task().upid().node(),
        MomentText.of(task.task().start()),
        task.task().upid().user(),
        notes(
            view.skipped() == 0
                ? List.of()
                : List.of(
                    "For the first "
                        + view.skipped()
                        + " lines: pivm task show "
                        + task.task().id())),
        String.join("\n", task.log()));
  }

  private static Html notes(List<String> notes) {
    return Html.all(
        notes.stream().map(one -> Html.of("<p class=\"small soft\">{}</p>", one)).toList());
  }
}
