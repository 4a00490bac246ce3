package pivm.cli.plan;

import java.time.Instant;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import pivm.cli.terminal.Command;
import pivm.cli.terminal.CommandCall;
import pivm.cli.terminal.CommandOptions;
import pivm.engine.ExitCode;
import pivm.engine.manager.ClusterManager;
import pivm.engine.memory.Run;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.plan.CountedNouns;
import pivm.engine.observe.ObservationRequest;
import pivm.engine.report.PrintableText;
import pivm.engine.report.TextTable;
import pivm.engine.run.activity.ActivityEntry;
import pivm.engine.run.activity.ClusterActivity;
import pivm.engine.run.activity.TaskRuns;
import pivm.engine.run.history.History;
import pivm.proxmox.json.Json;

/**
 * {@code pivm changes}: lists all recent changes on the cluster, whether or not the affected
 * objects are in a manifest.
 */
public final class ChangesCommand implements Command {
  private static final String SINCE = "--since";

  @Override
  public void declare(CommandOptions options) {
    options
        .parameters(
            "GUEST", 0, Integer.MAX_VALUE, "only show these guests: VMIDs, ranges, names, tag:NAME")
        .value(SINCE, "TIME", "24h (default), 7d, or a day such as 2026-12-17")
        .value("--by", "USER", "only show changes made by this user or by the user's API tokens")
        .flag("--others", "leave out PIVM's own changes")
        .allClusters()
        .connection();
  }

  @Override
  public ExitCode run(CommandCall call) throws InterruptedException {
    Instant since = call.parsed().moment(SINCE, "24h", call.output().dates());
    try (ClusterManager manager = call.manager()) {
      Set<Integer> guests = manager.guests(call.parsed().parameters());
      Inventory seen =
          manager.connection().observer().observe(ObservationRequest.of(new TreeSet<>()));
      ClusterActivity all =
          ClusterActivity.since(
                  since, manager.connection().proxmox(), manager.context().shell(), seen)
              .withOwnEdits(new History(manager.context().store()), since, seen);
      var runs = new TaskRuns(new History(manager.context().store()), since);
      List<ActivityEntry> activities =
          all.entries().stream()
              .filter(entry -> guests.isEmpty() || guests.contains(entry.vmid()))
              .filter(entry -> !call.parsed().has("--others") || runs.of(entry) == null)
              .filter(entry -> isBy(entry, call.parsed().text("--by")))
              .toList();
      show(call, since, activities, runs);
      if (!all.gaps().isEmpty()) {
        call.printProgress("\nNot known:");
        all.gaps().forEach(gap -> call.printProgress("  " + gap));
      }
      return all.gaps().isEmpty() ? ExitCode.DONE : ExitCode.PARTLY_DONE;
    }
  }

  private static boolean isBy(ActivityEntry entry, @Nullable String user) {
    return user == null || entry.by().equals(user) || entry.by().startsWith(user + "!");
  }

  private static @Nullable String run(ActivityEntry entry, TaskRuns runs) {
    Run run = runs.of(entry);
    return run == null ? null : run.id();
  }

  private static void show(
      CommandCall call, Instant since, List<ActivityEntry> activities, TaskRuns runs) {
    if (call.output().json()) {
      call.output()
          .json(Json.array(activities.stream().map(entry -> (Json) form(entry, runs)).toList()));
      return;
    }
    var people = new LinkedHashSet<String>();
    activities.forEach(entry -> people.add(entry.by().replaceFirst("!.*", "")));
    call.output()
        .line(
            activities.isEmpty()
                ? "No changes have been recorded since " + call.output().dates().moment(since) + "."
                : CountedNouns.of(activities.size(), "change")
                    + " since "
                    + call.output().dates().moment(since)
                    + ", by "
                    + String.join(", ", people)
                    + ".");
    if (activities.isEmpty()) {
      return;
    }
    call.output().line("");
    TextTable.Builder table = TextTable.of("When", "Who", "What").noWrap("When");
    for (ActivityEntry entry : activities) {
      String run = run(entry, runs);
      String author = run == null ? entry.by() : "PIVM, run " + Run.shortId(run);
      table.row(
          call.output().dates().moment(entry.at()), author, PrintableText.line(describe(entry)));
    }
    call.output().table(table.build());
  }

  private static String describe(ActivityEntry entry) {
    return entry.subject()
        + (entry.subject().isEmpty() ? "" : ": ")
        + entry.description()
        + (entry.failed() ? " (failed)" : "");
  }

  private static Json.Obj form(ActivityEntry entry, TaskRuns runs) {
    return Json.object()
        .put("at", entry.at().toString())
        .put("by", entry.by())
        .put("about", entry.subject())
        .put("what", entry.description())
        .put("failed", entry.failed())
        .put("task", entry.task().startsWith("UPID:") ? entry.task() : "")
        .put("run", run(entry, runs))
        .build();
  }
}
