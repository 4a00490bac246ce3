package pivm.cli.nodes;

import java.util.List;
import pivm.cli.terminal.Command;
import pivm.cli.terminal.CommandCall;
import pivm.cli.terminal.CommandOptions;
import pivm.cli.terminal.CommandOutput;
import pivm.engine.ExitCode;
import pivm.engine.answers.cluster.TaskReport;
import pivm.engine.model.inventory.NodeTask;
import pivm.engine.report.PrintableText;
import pivm.proxmox.Upid;
import pivm.proxmox.json.Json;
import pivm.proxmox.json.ReadValues;

/** {@code pivm task show}: a task's result and log. */
final class TaskShowCommand implements Command {
  @Override
  public void declare(CommandOptions options) {
    options
        .parameters(
            "TASK",
            1,
            1,
            "its id in pivm task list, of which four characters are enough, or its UPID")
        .connection();
  }

  @Override
  public ExitCode run(CommandCall call) throws InterruptedException {

    TaskReport found =
        call.ask(seen -> new TaskReport.One(seen, call.parsed().parameters().getFirst()));
    call.printUnread(found.unread());
    NodeTask task = found.tasks().getFirst().task();
    List<String> log = found.tasks().getFirst().log();
    log.forEach(line -> ReadValues.report("log", line));
    CommandOutput output = call.output();
    if (output.json()) {
      output.json(json(task).with("log", Json.texts(log)));
      return ExitCode.DONE;
    }
    log.forEach(line -> output.text(PrintableText.line(line) + "\n"));

    output.line(
        "\n"
            + PrintableText.line(
                "%s on %s, %s, by %s: %s"
                    .formatted(
                        found.tasks().getFirst().title(),
                        task.upid().node(),
                        output.dates().moment(task.start()),
                        task.upid().user(),
                        found.tasks().getFirst().result())));
    return ExitCode.DONE;
  }

  static Json.Obj json(NodeTask task) {
    Upid upid = task.upid();
    return Json.object()
        .put("id", task.id())
        .put("upid", upid.text())
        .put("node", upid.node())
        .put("type", upid.type())
        .put("object", upid.id())
        .put("user", upid.user())
        .put("start", task.start().toString())
        .put("end", task.end() == null ? null : task.time().toString())
        .put("failed", task.hasFailed())
        .put("status", task.status())
        .build();
  }
}
