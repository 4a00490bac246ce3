package pivm.cli.nodes;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.cli.plan.FollowedCluster;
import pivm.cli.terminal.Command;
import pivm.cli.terminal.CommandCall;
import pivm.cli.terminal.CommandOptions;
import pivm.cli.terminal.CommandOutput;
import pivm.engine.ExitCode;
import pivm.engine.manager.ClusterManager;
import pivm.engine.manager.connection.ClusterConnection;
import pivm.engine.manager.forecast.RebuildForecasts;
import pivm.engine.manager.query.BackupCoverage;
import pivm.engine.manager.query.PromiseReport;
import pivm.engine.model.backup.BackupStatus;
import pivm.engine.model.inventory.ClusterHealth;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.NodeConditions;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.UnreadPart;
import pivm.engine.model.plan.CountedNouns;
import pivm.engine.observe.ConditionReader;
import pivm.engine.observe.ObservationRequest;
import pivm.engine.observe.Observer;
import pivm.engine.observe.OutageReader;
import pivm.engine.rails.rebuild.RebuildForecast;
import pivm.engine.report.BackupJson;
import pivm.engine.report.BackupText;
import pivm.engine.report.RebuildJson;
import pivm.engine.report.RebuildReport;
import pivm.engine.report.TextTable;
import pivm.engine.workspace.Workspace;
import pivm.proxmox.TimeSource;
import pivm.proxmox.json.Json;

/**
 * {@code pivm health}: shows risks and predicted outages, as a table on a terminal and as Markdown
 * otherwise.
 */
public final class HealthCommand implements Command {
  private final FollowedCluster followed;

  HealthCommand(FollowedCluster followed) {
    this.followed = followed;
  }

  @Override
  public void declare(CommandOptions options) {
    options
        .value("--if-down", "NODE", "predict where each guest would start if this node failed now")
        .flag("--power-cut", "predict which guests start after a power cut")
        .flag("--no-outages", "skip the predictions, which read every guest's configuration")
        .allClusters()
        .connection();
  }

  @Override
  public ExitCode run(CommandCall call) throws InterruptedException {
    if (Stream.of("--if-down", "--power-cut", "--no-outages").filter(call.parsed()::has).count()
        > 1) {
      throw call.parsed().usage("--if-down, --power-cut and --no-outages can't be combined");
    }
    ClusterHealth health;
    Inventory seen;
    OutageOutput outages = null;
    BackupStatus backups;
    PromiseReport promises;
    RebuildForecast rebuild = null;
    try (ClusterConnection connection = ClusterConnection.open(call.connected())) {
      seen = connection.observer().observe(ObservationRequest.of(new TreeSet<>()));
      Inventory configured = null;
      if (!call.parsed().has("--no-outages")) {
        configured = connection.observer().withAddresses(seen);
        outages =
            new OutageOutput(
                call,
                OutageReader.forecast(connection.proxmox(), connection.observer(), configured));
        if (call.parsed().has("--if-down")) {
          return outages.show(call.parsed().text("--if-down", ""), seen);
        }
        if (call.parsed().has("--power-cut")) {
          return outages.show(null, seen);
        }
      }
      health =
          of(
              call,
              connection.observer(),
              configured == null ? seen : seen.withGuests(configured.guests()),
              new ConditionReader(connection.proxmox()).read(seen));
      Workspace manifests = followed.actingWorkspace(call);
      promises = PromiseReport.read(manifests, connection, seen, TimeSource.system().now());
      backups =
          BackupCoverage.read(
              connection,
              connection.store(call.workspace(), connection.cluster()),
              seen,
              TimeSource.system().now());
      if (configured != null) {
        try (ClusterManager manager = ClusterManager.open(manifests, call.caller())) {
          rebuild =
              new RebuildForecasts(manager, RebuildForecasts.Depth.QUICK).ifReadable(configured);
        }
      }
    }
    show(call, health, outages, backups, promises, rebuild);
    ObservedGuest full =
        seen.guests().values().stream().filter(ObservedGuest::diskFull).findFirst().orElse(null);
    String details = outages == null || call.output().json() ? null : outages.next();
    if (full != null) {
      call.printProgress(
          "\nNext: pivm guest show " + full.vmid() + "     shows how to grow its disk");
    } else if (details != null) {
      call.printProgress("\nNext: " + details + "     shows which guests are affected, and why");
    }
    if (health.atRisk() || promises.isBroken()) {
      return ExitCode.DIFFERENCES;
    }
    return health.unknown().isEmpty() && promises.isComplete()
        ? ExitCode.DONE
        : ExitCode.PARTLY_DONE;
  }

  /** Evaluates the cluster's health against the configured limits. */
  public static ClusterHealth of(
      CommandCall call, Observer observer, Inventory seen, NodeConditions conditions) {
    return ClusterHealth.of(
        seen,
        observer::withAddresses,
        call.settings().healthLimits(),
        conditions,
        TimeSource.system().now());
  }

  private static void show(
      CommandCall call,
      ClusterHealth health,
      @Nullable OutageOutput outages,
      BackupStatus backups,
      PromiseReport promises,
      @Nullable RebuildForecast rebuild) {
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
    health.risks().forEach(risk -> table.row(risk.subject(), risk.message()));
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
    if (!backups.guests().isEmpty()) {
      TextTable.Builder coverage = TextTable.of("Backups");
      BackupText.coverage(backups).forEach(coverage::row);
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
    List<Json> unknown = new ArrayList<>();
    for (UnreadPart unseen : unread) {
      unknown.add(
          Json.object().put("subject", unseen.subject()).put("reason", unseen.reason()).build());
    }
    return Json.array(unknown);
  }

  private static Json.Builder form(ClusterHealth health) {
    List<Json> risks = new ArrayList<>();
    for (ClusterHealth.Risk risk : health.risks()) {
      risks.add(
          Json.object()
              .put("subject", risk.subject())
              .putIfPresent("node", risk.node())
              .put("cause", risk.cause().name().toLowerCase(Locale.ROOT))
              .put(
                  "share",
                  risk.share() == null
                      ? Json.Null.NULL
                      : new Json.Num(String.format(Locale.ROOT, "%.3f", risk.share())))
              .put("message", risk.message())
              .build());
    }
    return Json.object()
        .put("format", 1)
        .put("cluster", health.cluster())
        .put("quorate", health.quorate() == null ? Json.Null.NULL : Json.of(health.quorate()))
        .put("nodes", health.nodesTotal())
        .put("online", health.nodesOnline())
        .put("risks", Json.array(risks))
        .put("unknown", form(health.unknown()));
  }
}
