package pivm.cli.nodes;

import pivm.cli.terminal.Command;
import pivm.cli.terminal.CommandCall;
import pivm.cli.terminal.CommandOptions;
import pivm.cli.terminal.ParsedArguments;
import pivm.engine.ExitCode;
import pivm.engine.answers.cluster.NodeQuery;
import pivm.engine.observe.trouble.NodeLog;
import pivm.engine.report.PrintableText;
import pivm.proxmox.json.Json;
import pivm.proxmox.json.ReadValues;

/** {@code pivm node log}: the end of a node's system log. */
final class NodeLogCommand implements Command {
  private static final int USUAL = 50;
  private static final int MOST = 5000;

  @Override
  public void declare(CommandOptions options) {
    options
        .parameters("NODE", 1, 1, "its name")
        .value("--unit", "UNIT", "only this service, or kernel")
        .value("--find", "WORDS", "only lines with one of these words, with | between them")
        .value(
            "--since",
            "TIME",
            "2h, 7d, 03:15 or 2026-12-17 03:15, in the node's time (default: 30 days before the end)")
        .value("--until", "TIME", "the same for the end (default: now)")
        .flag("--previous-boot", "end where the node last went down")
        .value("--limit", "N", "only the last N lines (default " + USUAL + ")")
        .connection();
  }

  @Override
  public ExitCode run(CommandCall call) throws InterruptedException {
    ParsedArguments given = call.parsed();
    var query =
        new NodeLog.Query(
            given.parameters().getFirst(),
            given.text("--unit", ""),
            given.text("--find", ""),
            given.text("--since", ""),
            given.text("--until", ""),
            given.has("--previous-boot"),
            given.number("--limit", USUAL, 1, MOST));
    NodeLog.Excerpt log = call.ask(seen -> new NodeQuery.Log(seen, query, null));
    log.lines().forEach(line -> ReadValues.report("log", line));
    if (call.output().json()) {
      call.output()
          .json(
              Json.object()
                  .put("log", Json.texts(log.lines()))
                  .put("notes", Json.texts(log.notes()))
                  .build());
    } else {
      log.lines().forEach(line -> call.output().text(PrintableText.line(line) + "\n"));
      call.printProgress(String.join(" ", log.notes()));
    }
    return ExitCode.DONE;
  }
}
