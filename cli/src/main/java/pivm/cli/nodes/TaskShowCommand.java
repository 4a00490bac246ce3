package pivm.cli.nodes;

import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import pivm.cli.terminal.Command;
import pivm.cli.terminal.CommandCall;
import pivm.cli.terminal.CommandOptions;
import pivm.cli.terminal.CommandOutput;
import pivm.engine.ExitCode;
import pivm.engine.connect.ClusterConnection;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.NodeTask;
import pivm.engine.model.inventory.UnreadPart;
import pivm.engine.model.trouble.TaskResult;
import pivm.engine.observe.ObservationRequest;
import pivm.engine.observe.TaskLists;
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
  public ExitCode run(CommandCall call) {
    try (ClusterConnection connection = ClusterConnection.open(call.connected())) {
      Inventory seen = connection.observer().observe(ObservationRequest.of(new TreeSet<>()));
      Set<UnreadPart> told = ConcurrentHashMap.newKeySet();
      var lists =
          new TaskLists(
              connection.proxmox(),
              seen,
              one -> call.printUnread(told.add(one) ? List.of(one) : List.of()));
      NodeTask task = lists.find(call.parsed().parameters().getFirst());
      List<String> log = lists.log(task);
      log.forEach(line -> ReadValues.report("log", line));
      CommandOutput output = call.output();
      if (output.json()) {
        output.json(json(task).with("log", Json.array(log.stream().<Json>map(Json::of).toList())));
        return ExitCode.DONE;
      }
      log.forEach(line -> output.text(PrintableText.line(line) + "\n"));

      output.line(
          "\n"
              + PrintableText.line(
                  "%s on %s, %s, by %s: %s"
                      .formatted(
                          task.title(seen),
                          task.upid().node(),
                          output.dates().moment(task.start()),
                          task.upid().user(),
                          TaskResult.of(task, log).words(task))));
    }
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
