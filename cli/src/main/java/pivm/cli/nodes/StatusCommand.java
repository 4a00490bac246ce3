package pivm.cli.nodes;

import java.io.IOException;
import java.util.EnumSet;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import pivm.cli.install.NextTimers;
import pivm.cli.plan.HistoryCommand;
import pivm.cli.plan.PlanPrinter;
import pivm.cli.terminal.Command;
import pivm.cli.terminal.CommandCall;
import pivm.cli.terminal.CommandOptions;
import pivm.cli.terminal.CommandOutput;
import pivm.cli.terminal.Prompt;
import pivm.cli.terminal.VisibilityNote;
import pivm.engine.ExitCode;
import pivm.engine.answers.Troubles;
import pivm.engine.connect.NodeAccess;
import pivm.engine.memory.Run;
import pivm.engine.model.inside.InsideCoverage;
import pivm.engine.model.inventory.ClusterHealth;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.Node;
import pivm.engine.model.inventory.UnreadPart;
import pivm.engine.model.plan.Change;
import pivm.engine.orders.Manager;
import pivm.engine.plan.result.PlanningResult;
import pivm.engine.procedures.maintenance.OutOfService;
import pivm.engine.report.BackupJson;
import pivm.engine.report.BackupText;
import pivm.engine.report.ClusterConcern;
import pivm.engine.report.ClusterHeadline;
import pivm.engine.report.LeftoverReport;
import pivm.engine.report.NameList;
import pivm.engine.report.PrintableText;
import pivm.engine.report.SameReasons;
import pivm.engine.report.TroubleText;
import pivm.engine.report.plan.PlanReport;
import pivm.engine.run.notice.NoticeSender;
import pivm.gitops.status.StatusReport;
import pivm.proxmox.json.Json;

/**
 * {@code pivm status}, the default command: shows a summary of the cluster and suggests the next
 * command.
 */
public final class StatusCommand implements Command {

  @Override
  public void declare(CommandOptions options) {
    options.allClusters().connection().manifest();
  }

  @Override
  public ExitCode run(CommandCall call) throws IOException, InterruptedException {
    if (!Manager.isConfigured(
        call.workspace().hasOwnManifests() ? call.workspace() : call.connected())) {
      NodeAccess.requireMounted();
      return unconnected(call);
    }
    var parts = EnumSet.of(StatusReport.Part.BACKUPS, StatusReport.Part.WORK);
    if (new Prompt(call).present()) {
      parts.add(StatusReport.Part.CATCH_UP);
    }
    StatusReport status;
    try (Manager manager = call.followed().manager()) {
      status = manager.ask(new StatusReport.Read(call.workspace(), parts));
    }
    VisibilityNote.warn(
        call, status.guests().seen(), status.guests().planned().request().access().identity());
    if (call.output().json()) {
      call.output().json(form(call, status));
    } else {
      show(call, status);
    }
    return ExitCode.DONE;
  }

  private static ExitCode unconnected(CommandCall call) {
    call.output()
        .text(
            """
            No connection to Proxmox VE is configured yet.

              pivm login     connect to a node or cluster
              pivm demo      a one-minute tour on a simulated cluster
              pivm init      a folder for manifests
              pivm --help    all commands

            For scripts: PIVM_ENDPOINT=https://NODE:8006, PIVM_TOKEN=USER@REALM!NAME=SECRET, PIVM_FINGERPRINT.
            """);
    return ExitCode.DONE;
  }

  private static void show(CommandCall call, StatusReport status) throws IOException {
    Troubles troubles = status.troubles();
    StatusReport.Work work = status.work();
    CommandOutput output = call.output();
    var text = new TroubleText(output.dates());
    var rows = new StatusRows(output.screen(), status.guests());
    rows.offline(troubles.seen());
    rows.some("Broken", troubles.broken().stream().map(text::line).toList());
    rows.states();
    rows.some("At risk", troubles.atRisk().stream().map(text::line).toList());
    List<String> unread = troubles.unread().stream().map(UnreadPart::subject).toList();
    if (!unread.isEmpty()) {
      rows.add("Not checked", NameList.some(unread, 3) + "; pivm health says why");
    }
    InsideCoverage inside = troubles.health().inside();
    if (inside.running() > 0) {
      boolean tried = inside.oldest() != null || !inside.missed().isEmpty();
      rows.add("Inside", text.coverage(inside) + (tried ? "" : "; pivm health does that"));
    }
    for (OutOfService one : work.outOfService()) {
      String command = "pivm node maintenance " + one.node();
      rows.add(
          "Maintenance",
          one.node()
              + " is "
              + one.words(output.dates())
              + (one.emptied()
                  ? ". To bring it back: " + command + " --end"
                  : ". Not all of its guests have moved: " + command + " [--end]"));
    }
    BackupText.gaps(Objects.requireNonNull(troubles.backups()), troubles.gaps().keySet())
        .forEach(one -> rows.add("Backups", one));
    SameReasons.ofLines(work.waiting())
        .forEach(one -> rows.add(work.ended().contains(one) ? "Ended" : "Open", one));
    LeftoverReport leftovers = status.leftovers();
    if (leftovers == null) {
      rows.add("Leftovers", "not searched for yet; pivm clean --dry-run does that");
    } else if (!leftovers.summary(output.dates()).isEmpty()) {
      rows.add("Leftovers", leftovers.summary(output.dates()) + ": pivm clean");
    }
    NoticeSender.undelivered(call.workspace()).forEach(one -> rows.add("Notices", one));
    if (work.last() != null) {
      rows.add("Last run", lastRun(call, work.last(), work.holder()));
    }
    ImageSummary images = ImageSummary.of(call, work.imageCheck());
    if (images != null) {
      rows.add("Images", images.text());
    }
    work.updates().forEach(one -> rows.add(one.label(), one.text()));
    NextTimers timers = NextTimers.of(call);
    if (timers != null) {
      rows.add("Timers", timers.text(output.dates()));
    }
    ClusterHeadline headline =
        status.headline(
            new ClusterHeadline().add(ClusterConcern.BROKEN, troubles.broken().size()),
            one -> PrintableText.line(one.sentence()));
    boolean well =
        headline.worst() == ClusterConcern.WELL
            && status.guests().report().inSync()
            && troubles.isWell();
    output.line(
        headline.withoutNames().text() + (well ? " No node or storage is near its limit." : ""));
    output.text(rows.text());
    String next = next(status);
    if (!next.isEmpty()) {
      output.line("\nNext: " + next);
    }
  }

  private static String lastRun(CommandCall call, Run last, @Nullable String holder) {
    return holder == null
        ? HistoryCommand.describe(call, last)
        : "still running, since " + HistoryCommand.begun(call, last) + ": " + holder;
  }

  private static String next(StatusReport status) {
    PlanningResult planned = status.guests().planned();
    PlanReport report = status.guests().report();
    List<ClusterHealth.Risk> risks = status.troubles().risks();
    StatusReport.Work work = status.work();
    Run last = work.last();
    if (last != null && work.holder() != null) {
      return "pivm history " + last.id() + "     shows what the run has done so far";
    }
    if (last != null && last.ended() == null) {
      return "pivm resume     the last run did not finish";
    }
    Node offline =
        planned.inventory().nodes().values().stream()
            .filter(node ->
                !node.online() && !planned.inventory().cluster().isOutOfService(node.name()))
            .findFirst()
            .orElse(null);
    if (offline != null) {
      return "ssh root@" + offline.name() + "     if it doesn't respond, use its console or IPMI";
    }
    for (String node : planned.inventory().cluster().outOfService()) {
      if (planned.inventory().online(node)) {
        return "pivm node maintenance " + node + " --end     brings it back into service";
      }
    }
    for (ClusterHealth.Risk risk : risks) {
      if (risk.cause().isBroken() && !risk.next().isEmpty()) {
        return risk.next();
      }
    }
    for (Change change : report.isEmpty() ? report.waiting() : List.<Change>of()) {
      if (change.vmid() != null) {
        return PlanPrinter.next(planned).replaceFirst("^Next: ", "");
      }
    }
    if (!report.isEmpty() || !report.waiting().isEmpty() || !report.coverage().complete()) {
      return "pivm plan";
    }
    if (!planned.plan().comparison().kept().isEmpty()) {
      return "pivm apply     offers to keep what has changed in Proxmox";
    }
    if (!risks.isEmpty()) {
      return risks.getFirst().next().isEmpty() ? "pivm health" : risks.getFirst().next();
    }
    return planned.desired().guests().isEmpty() && !report.foreign().isEmpty()
        ? "pivm import     adds guests to a manifest; doesn't change the cluster"
        : "";
  }

  private static Json.Obj form(CommandCall call, StatusReport status) throws IOException {
    PlanningResult planned = status.guests().planned();
    ClusterHealth health = status.troubles().health();
    StatusReport.Work work = status.work();
    Inventory seen = planned.inventory();
    PlanReport report = status.guests().report();
    Boolean quorate = seen.cluster().quorate();
    Json.Builder updates = Json.object();
    work.updates().forEach(one -> updates.put(one.part().word(), one.form()));
    ImageSummary images = ImageSummary.of(call, work.imageCheck());
    NextTimers timers = NextTimers.of(call);
    return Json.object()
        .put("updates", updates.build())
        .put("images", images == null ? Json.Null.NULL : images.form())
        .put("timers", timers == null ? Json.Null.NULL : timers.form())
        .put("waits", Json.texts(work.waiting()))
        .put("notices", Json.texts(NoticeSender.undelivered(call.workspace())))
        .put("cluster", seen.cluster().name())
        .put("version", seen.cluster().version())
        .put("quorate", quorate == null ? Json.Null.NULL : Json.of(quorate))
        .put("nodes", seen.nodes().size())
        .put("online", seen.nodes().values().stream().filter(Node::online).count())
        .put("guests", seen.guests().size())
        .put("declared", planned.desired().guests().size())
        .put("foreign", report.foreign().size())
        .put("differences", report.changes().size())
        .put("blocked", report.blockedOrHeld())
        .put("held", planned.request().activeHolds().size())
        .put("unknown", report.unknown().size())
        .put("waiting", report.waiting().size())
        .put("complete", report.coverage().complete())
        .put("plan", report.id())
        .put("risks", health.risks().size())
        .put("broken", TroubleText.json(health.broken()))
        .put("inside", TroubleText.json(health.inside()))
        .put("notChecked", HealthCommand.form(health.unknown()))
        .put(
            "leftovers",
            status.leftovers() == null ? Json.Null.NULL : status.leftovers().totals().build())
        .put("lastRun", work.last() == null ? null : work.last().id())
        .put("backups", BackupJson.gaps(Objects.requireNonNull(status.troubles().backups())))
        .put("outOfService", Json.array(work.outOfService(), OutOfService::form))
        .build();
  }
}
