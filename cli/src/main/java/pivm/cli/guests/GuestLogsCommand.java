package pivm.cli.guests;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import pivm.cli.terminal.Command;
import pivm.cli.terminal.CommandCall;
import pivm.cli.terminal.CommandOptions;
import pivm.cli.terminal.ParsedArguments;
import pivm.engine.ExitCode;
import pivm.engine.answers.GuestLog;
import pivm.engine.answers.InventoryQuery;
import pivm.engine.orders.Manager;
import pivm.engine.report.DateText;
import pivm.proxmox.json.Json;

/** {@code pivm guest logs GUEST [UNIT]}: the end of a log in a guest. */
final class GuestLogsCommand implements Command {
  private static final int USUAL = 100;

  @Override
  public void declare(CommandOptions options) {
    options
        .parameters(
            "GUEST [UNIT]",
            1,
            2,
            "its VMID or name; then a service or Docker container (default: the whole system)")
        .value("--since", "TIME", "2h, 7d, 03:15 or 2026-12-17 03:15 (default 30d)")
        .value("--find", "WORDS", "only lines with one of these words, with | between them")
        .value("--limit", "N", "only the last N lines (default " + USUAL + ")")
        .connection();
  }

  @Override
  public ExitCode run(CommandCall call) throws InterruptedException {
    ParsedArguments given = call.parsed();
    List<String> words = given.parameters();
    DateText dates = call.output().dates();
    Instant since = dates.parse(given.text("--since", "30d"));
    if (since == null) {
      throw given.usage("--since takes a time such as 2h, 7d, 03:15 or 2026-12-17 03:15");
    }
    int limit = given.number("--limit", USUAL, 1, GuestLog.MOST_LINES);
    GuestLog log;
    try (Manager manager = call.manager()) {
      log =
          manager.ask(
              new GuestLog.Of(
                  manager.ask(InventoryQuery.OUTLINE),
                  manager.guest(words.getFirst()),
                  words.size() > 1 ? words.getLast() : "",
                  Duration.between(since, dates.now()),
                  given.text("--find", ""),
                  limit));
    }
    List<String> lines = log.lines();
    if (call.output().json()) {
      call.output()
          .json(
              Json.object()
                  .put("log", Json.texts(lines))
                  .put("notes", Json.texts(log.notes()))
                  .build());
    } else {
      lines.forEach(line -> call.output().text(line + "\n"));
      call.printProgress(String.join(" ", log.notes()));
    }
    return ExitCode.DONE;
  }
}
