package pivm.cli.nodes;

import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.cli.terminal.Command;
import pivm.cli.terminal.CommandCall;
import pivm.cli.terminal.CommandOptions;
import pivm.cli.terminal.CommandOutput;
import pivm.engine.ExitCode;
import pivm.engine.answers.InventoryQuery;
import pivm.engine.answers.PromiseReport;
import pivm.engine.answers.cluster.HealthReport;
import pivm.engine.answers.cluster.OutageQuery;
import pivm.engine.model.backup.BackupStatus;
import pivm.engine.model.inside.InsideCoverage;
import pivm.engine.model.inventory.ClusterHealth;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.UnreadPart;
import pivm.engine.model.plan.CountedNouns;
import pivm.engine.model.settings.StandingAdvice;
import pivm.engine.model.trouble.PhysicalDisk;
import pivm.engine.model.trouble.SectorCounts;
import pivm.engine.observe.trouble.SmartReadings;
import pivm.engine.observe.trouble.TroubleReader;
import pivm.engine.orders.Manager;
import pivm.engine.rails.rebuild.RebuildForecast;
import pivm.engine.report.BackupJson;
import pivm.engine.report.BackupText;
import pivm.engine.report.DateText;
import pivm.engine.report.LeftoverReport;
import pivm.engine.report.NameList;
import pivm.engine.report.RebuildJson;
import pivm.engine.report.RebuildReport;
import pivm.engine.report.SameReasons;
import pivm.engine.report.TextTable;
import pivm.engine.report.TroubleText;
import pivm.proxmox.json.Json;

/**
 * {@code pivm health}: shows risks and predicted outages, as a table on a terminal and as Markdown
 * otherwise.
 */
public final class HealthCommand implements Command {

  @Override
  public void declare(CommandOptions options) {
    options
        .value("--if-down", "NODE", "predict where each guest would start if this node failed now")
        .flag("--power-cut", "predict which guests start after a power cut")
        .flag("--no-outages", "skip the predictions, which read every guest's configuration")
        .flag("--disks", "read SMART now, even if that wakes sleeping disks")
        .allClusters()
        .connection();
  }

  @Override
  public ExitCode run(CommandCall call) throws InterruptedException {
    if (Stream.of("--if-down", "--power-cut", "--no-outages").filter(call.parsed()::has).count()
        > 1) {
      throw call.parsed().usage("--if-down, --power-cut and --no-outages can't be combined");
    }
    Inventory seen;
    HealthReport report;
    try (Manager manager = call.manager()) {
      seen = manager.ask(InventoryQuery.OUTLINE);
      if (call.parsed().has("--if-down") || call.parsed().has("--power-cut")) {
        return new OutageOutput(call, manager.ask(new OutageQuery(seen)))
            .show(call.parsed().text("--if-down"), seen);
      }
      report =
          manager.ask(
              new HealthReport.Check(
                  seen,
                  call.followed().actingWorkspace(),
                  call.parsed().has("--disks")
                      ? TroubleReader.Depth.WITH_DISKS
                      : TroubleReader.Depth.FULL,
                  !call.parsed().has("--no-outages")));
    }
    ClusterHealth health = report.health();
    OutageOutput outages =
        report.outages() == null || omits(call, StandingAdvice.OUTAGES)
            ? null
            : new OutageOutput(call, report.outages());
    show(call, report, outages, omits(call, StandingAdvice.REBUILD) ? null : report.rebuild());
    if (!call.output().json()) {
      LeftoverReport found = report.leftovers();
      String leftovers = found == null ? "" : found.summary(call.output().dates());
      if (!leftovers.isEmpty()) {
        call.output().line("\nLeftovers: " + leftovers + ". To choose what goes: pivm clean");
      }
      footnotes(call, report);
      if (health.risks().stream()
              .anyMatch(one -> one.cause() == ClusterHealth.Cause.MEMORY_PROMISED)
          && call.output().terminal()) {
        call.printProgress(
            "If overcommitting memory is intended: pivm config set accepted.overcommit=REASON");
      }
    }
    String next =
        health.risks().stream()
            .map(ClusterHealth.Risk::next)
            .filter(one -> !one.isEmpty())
            .findFirst()
            .orElse(null);
    String details = outages == null || call.output().json() ? null : outages.next();
    if (next != null) {
      call.printProgress("\nNext: " + next);
    } else if (details != null) {
      call.printProgress("\nNext: " + details + "     shows which guests are affected, and why");
    }
    return report.verdict();
  }

  private static boolean omits(CommandCall call, StandingAdvice advice) {
    return !call.output().json() && advice.isAccepted(call.settings());
  }

  private static void show(
      CommandCall call,
      HealthReport report,
      @Nullable OutageOutput outages,
      @Nullable RebuildForecast rebuild) {
    ClusterHealth health = report.health();
    BackupStatus backups = report.backups();
    PromiseReport promises = report.promises();
    CommandOutput output = call.output();
    if (output.json()) {
      Json.Builder form =
          form(health).put("backups", BackupJson.gaps(backups)).put("promises", promises.json());
      if (rebuild != null) {
        form.put("rebuild", RebuildJson.summary(rebuild));
      }
      output.json((outages == null ? form : form.put("outages", outages.json())).build());
      return;
    }
    TextTable.Builder table = TextTable.of("Subject", "Risk");
    health
        .risks()
        .forEach(risk -> table.row(risk.subject(), new TroubleText(output.dates()).message(risk)));
    if (health.risks().isEmpty()) {
      output.line(
          (health.unknown().isEmpty() ? "No" : "As far as PIVM can see, no")
              + " node is at risk: "
              + health.nodesOnline()
              + " of "
              + CountedNouns.of(health.nodesTotal(), "node")
              + " online.");
    } else {
      show(call, table.build());
    }
    if (!promises.results().isEmpty()) {
      TextTable.Builder kept = TextTable.of("Promise", "State");
      promises
          .results()
          .forEach(one ->
              kept.row(
                  one.promise(),
                  one.status().word() + (one.finding().isEmpty() ? "" : ": " + one.finding())));
      output.line("");
      show(call, kept.build());
    }
    if (outages != null) {
      output.line("");
      show(call, outages.summary());
      outages.printUnread();
    }
    List<String> gaps =
        StandingAdvice.UNPROVEN_BACKUPS.isAccepted(call.settings())
            ? BackupText.withoutUnproven(backups)
            : BackupText.coverage(backups);
    if (!backups.guests().isEmpty() && !gaps.isEmpty()) {
      TextTable.Builder coverage = TextTable.of("Backups");
      gaps.forEach(coverage::row);
      output.line("");
      show(call, coverage.build());
    }
    if (rebuild != null && !rebuild.guests().isEmpty()) {
      output.line("");
      output.line(RebuildReport.headline(rebuild) + " Details: pivm rebuild --dry-run");
    }
    for (UnreadPart unseen : health.unknown()) {
      call.printProgress("Not known: " + unseen.subject() + ": " + unseen.reason());
    }
  }

  private static void show(CommandCall call, TextTable table) {
    CommandOutput output = call.output();
    boolean plain = call.parsed().has("--output") ? !output.markdown() : output.terminal();
    output.table(table, plain ? call.format() : CommandCall.Format.MARKDOWN);
  }

  static Json form(List<UnreadPart> unread) {
    return Json.array(
        unread,
        one -> Json.object().put("subject", one.subject()).put("reason", one.reason()).build());
  }

  private static Json.Builder form(ClusterHealth health) {
    return Json.object()
        .put("format", 1)
        .put("cluster", health.cluster())
        .put("quorate", health.quorate() == null ? Json.Null.NULL : Json.of(health.quorate()))
        .put("nodes", health.nodesTotal())
        .put("online", health.nodesOnline())
        .put("risks", TroubleText.json(health.risks()))
        .put("inside", TroubleText.json(health.inside()))
        .put("unknown", form(health.unknown()));
  }

  /**
   * Says what the list leaves out: accepted advice, and disks that weren't asked just now or gave
   * no verdict.
   */
  private static void footnotes(CommandCall call, HealthReport report) {
    DateText dates = call.output().dates();
    InsideCoverage inside = report.health().inside();
    if (inside.running() > 0) {
      call.printProgress("Inside: " + new TroubleText(dates).coverage(inside) + ".");
      SameReasons.unread("Not seen inside ", inside.missed()).forEach(call::printProgress);
    }
    for (String node : report.disks().keySet()) {
      SmartReadings.Disks disks = Objects.requireNonNull(report.disks().get(node));
      if (!disks.all().isEmpty() && disks.at().plus(Duration.ofMinutes(5)).isBefore(dates.now())) {
        call.printProgress(
            "The disks of "
                + node
                + " were read "
                + dates.moment(disks.at())
                + "; --disks reads them now.");
      }
      List<String> silent =
          disks.all().stream()
              .filter(one -> !one.hasSmart() || one.lastAnswer() != null)
              .map(PhysicalDisk::path)
              .toList();
      if (!silent.isEmpty()) {
        call.printProgress("No SMART verdict on " + node + " for " + NameList.of(silent) + ".");
      }
      for (PhysicalDisk disk : disks.all()) {
        SectorCounts counts = disk.sectors();
        if (counts != null
            && !counts.words().isEmpty()
            && disk.risk(node, dates.now(), "").isEmpty()) {
          call.printProgress(
              "The disk "
                  + disk.path()
                  + " on "
                  + node
                  + " has "
                  + counts.words()
                  + "; it is listed if they increase.");
        }
      }
    }
    SameReasons.unread(report.skippedServers()).forEach(call::printProgress);
    Stream.of(StandingAdvice.values())
        .filter(one -> one.isAccepted(call.settings()))
        .forEach(one ->
            call.printProgress(
                "Accepted: " + one.key().name() + " (" + call.settings().text(one.key()) + ")"));
  }
}
