package pivm.cli.guests;

import java.time.Instant;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import pivm.cli.plan.ApplyFlow;
import pivm.cli.terminal.Command;
import pivm.cli.terminal.CommandCall;
import pivm.cli.terminal.CommandOptions;
import pivm.cli.terminal.CommandOutput;
import pivm.engine.ExitCode;
import pivm.engine.answers.Rehearsals;
import pivm.engine.model.backup.RehearsalResult;
import pivm.engine.orders.Manager;
import pivm.engine.report.RehearsalText;
import pivm.engine.report.SameReasons;
import pivm.engine.request.Request;
import pivm.proxmox.json.Json;

/** {@code pivm rehearse}: tests backups by restoring temporary copies. */
public final class RehearseCommand implements Command {

  @Override
  public void declare(CommandOptions options) {
    options
        .parameters(
            "GUEST",
            0,
            Integer.MAX_VALUE,
            "VMIDs, ranges, names, tag:NAME or pool:NAME (default: all)")
        .value(
            "--share",
            "PERCENT",
            "only test this percentage of the guests, starting with those tested least recently")
        .value(
            "--storage",
            "ID",
            "storage for the copies (default: the storage that the original guests use)")
        .flag("--dry-run", "only show the plan")
        .flag("--last", "only show each guest's last result")
        .flag("--clean", "only remove copies left over from an interrupted rehearsal");
    ApplyFlow.declare(options).manifest();
  }

  @Override
  public ExitCode run(CommandCall call) throws InterruptedException {
    int share = call.parsed().has("--clean") ? 0 : call.parsed().number("--share", 100, 1, 100);
    try (Manager manager = call.followed().acting()) {
      SortedSet<Integer> vmids = manager.guests(call.parsed().parameters());
      if (call.parsed().has("--last")) {
        return last(call, manager.ask(Rehearsals.of(vmids)));
      }
      var flow =
          new ApplyFlow(
              call, manager, new Request.Rehearse(vmids, share, call.parsed().text("--storage")));
      if (call.parsed().has("--dry-run")) {
        printSkipped(call, flow.show().leftOut());
        return flow.shown();
      }
      Instant began = manager.time().now();
      ExitCode exit = flow.silentOnSuccess().apply();
      show(call, manager.ask(Rehearsals.since(began)), flow.outcome().prepared().leftOut());
      return exit;
    }
  }

  private static ExitCode last(CommandCall call, Rehearsals last) {
    List<RehearsalResult> results = last.results();
    if (results.isEmpty()) {
      call.printProgress("No backup has been rehearsed yet. Next: pivm rehearse");
    }
    show(call, last, new TreeMap<>());
    if (!call.output().json()) {
      RehearsalText.output(results, last.names()).forEach(call.output()::line);
    }
    return results.stream().anyMatch(RehearsalResult::failed)
        ? ExitCode.DIFFERENCES
        : ExitCode.DONE;
  }

  private static void show(CommandCall call, Rehearsals last, SortedMap<Integer, String> left) {
    List<RehearsalResult> results = last.results();
    CommandOutput output = call.output();
    if (output.json()) {

      output.json(
          Json.object()
              .put("rehearsals", Json.array(results, RehearsalText::json))
              .put("leftOut", SameReasons.json(left))
              .build());
      return;
    }
    if (!results.isEmpty()) {
      output.line(RehearsalText.summary(results));
      output.line("");
      output.table(RehearsalText.table(results, last.names(), output.dates()));
    }
    printSkipped(call, left);
  }

  private static void printSkipped(CommandCall call, SortedMap<Integer, String> left) {
    SameReasons.of(left, vmid -> vmid + " is left out", "are left out")
        .forEach(call::printProgress);
  }
}
