package pivm.cli.nodes;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.cli.plan.CopyExpiry;
import pivm.cli.plan.FollowedCluster;
import pivm.cli.terminal.Command;
import pivm.cli.terminal.CommandCall;
import pivm.cli.terminal.CommandOptions;
import pivm.cli.terminal.CommandOutput;
import pivm.engine.ExitCode;
import pivm.engine.answers.BackupCoverage;
import pivm.engine.answers.ClusterCopies;
import pivm.engine.answers.ClusterQueries;
import pivm.engine.answers.PromiseReport;
import pivm.engine.answers.forecast.RebuildForecasts;
import pivm.engine.connect.ClusterConnection;
import pivm.engine.manifests.Workspace;
import pivm.engine.model.backup.BackupStatus;
import pivm.engine.model.inventory.ClusterHealth;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.UnreadPart;
import pivm.engine.model.plan.CountedNouns;
import pivm.engine.model.settings.StandingAdvice;
import pivm.engine.model.trouble.PhysicalDisk;
import pivm.engine.model.trouble.SectorCounts;
import pivm.engine.observe.ObservationRequest;
import pivm.engine.observe.OutageReader;
import pivm.engine.observe.backupserver.BackupServers;
import pivm.engine.observe.trouble.SmartReadings;
import pivm.engine.observe.trouble.TroubleReader;
import pivm.engine.orders.ClusterManager;
import pivm.engine.rails.rebuild.RebuildForecast;
import pivm.engine.report.BackupJson;
import pivm.engine.report.BackupText;
import pivm.engine.report.DateText;
import pivm.engine.report.NameList;
import pivm.engine.report.RebuildJson;
import pivm.engine.report.RebuildReport;
import pivm.engine.report.SameReasons;
import pivm.engine.report.TextTable;
import pivm.engine.report.TroubleText;
import pivm.engine.store.Store;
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
    ClusterHealth health;
    Inventory seen;
    OutageOutput outages = null;
    BackupStatus backups;
    PromiseReport promises;
    RebuildForecast rebuild = null;
    ClusterCopies snapshots = null;
    Store store;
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
      store = connection.store(call.workspace(), connection.cluster());
      health =
          ClusterQueries.troubles(connection, store, call.settings(), TimeSource.system().now())
              .health(
                  configured == null ? seen : seen.withGuests(configured.guests()),
                  call.parsed().has("--disks")
                      ? TroubleReader.Depth.WITH_DISKS
                      : TroubleReader.Depth.FULL);
      Workspace manifests = followed.actingWorkspace(call);
      promises = PromiseReport.read(manifests, connection, seen, TimeSource.system().now());
      backups = BackupCoverage.read(connection, store, seen, TimeSource.system().now());
      if (configured != null) {
        snapshots =
            ClusterCopies.snapshots(
                connection.observer(),
                configured,
                configured.guests().values().stream()
                    .filter(one -> one.config() != null)
                    .map(ObservedGuest::vmid)
                    .toList());
        try (ClusterManager manager = ClusterManager.open(manifests, call.caller())) {
          rebuild =
              new RebuildForecasts(manager, RebuildForecasts.Depth.QUICK).ifReadable(configured);
        }
      }
    }
    if (!call.output().json()) {
      outages = StandingAdvice.OUTAGES.isAccepted(call.settings()) ? null : outages;
      rebuild = StandingAdvice.REBUILD.isAccepted(call.settings()) ? null : rebuild;
    }
    show(call, health, outages, backups, promises, rebuild);
    if (!call.output().json()) {
      if (snapshots != null) {
        String cost = snapshots.cost(CopyExpiry.cutOff(call, TimeSource.system().now()));
        if (!cost.isEmpty()) {
          call.output().line("\n" + cost + " To delete them: pivm snapshot expire");
        }
        SameReasons.unread(snapshots.unread()).forEach(call::printProgress);
      }
      footnotes(call, store, seen);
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
    ObservedGuest full =
        seen.guests().values().stream().filter(ObservedGuest::diskFull).findFirst().orElse(null);
    String details = outages == null || call.output().json() ? null : outages.next();
    if (next != null) {
      call.printProgress("\nNext: " + next);
    } else if (full != null) {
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
    List<Json> unknown = new ArrayList<>();
    for (UnreadPart unseen : unread) {
      unknown.add(
          Json.object().put("subject", unseen.subject()).put("reason", unseen.reason()).build());
    }
    return Json.array(unknown);
  }

  private static Json.Builder form(ClusterHealth health) {
    return Json.object()
        .put("format", 1)
        .put("cluster", health.cluster())
        .put("quorate", health.quorate() == null ? Json.Null.NULL : Json.of(health.quorate()))
        .put("nodes", health.nodesTotal())
        .put("online", health.nodesOnline())
        .put("risks", TroubleText.json(health.risks()))
        .put("unknown", form(health.unknown()));
  }

  /**
   * Says what the list leaves out: accepted advice, and disks that weren't asked just now or gave
   * no verdict.
   */
  private static void footnotes(CommandCall call, Store store, Inventory seen) {
    DateText dates = call.output().dates();
    for (String node : seen.nodes().keySet()) {
      SmartReadings.Disks disks = seen.online(node) ? SmartReadings.last(store, node) : null;
      if (disks != null
          && !disks.all().isEmpty()
          && disks.at().plus(Duration.ofMinutes(5)).isBefore(dates.now())) {
        call.printProgress(
            "The disks of "
                + node
                + " were read "
                + dates.moment(disks.at())
                + "; --disks reads them now.");
      }
      List<String> silent =
          disks == null
              ? List.of()
              : disks.all().stream()
                  .filter(one -> !one.hasSmart() || one.lastAnswer() != null)
                  .map(PhysicalDisk::path)
                  .toList();
      if (!silent.isEmpty()) {
        call.printProgress("No SMART verdict on " + node + " for " + NameList.of(silent) + ".");
      }
      for (PhysicalDisk disk : disks == null ? List.<PhysicalDisk>of() : disks.all()) {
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
    SameReasons.unread(new BackupServers(store, seen, dates.now()).unreadByChoice())
        .forEach(call::printProgress);
    Stream.of(StandingAdvice.values())
        .filter(one -> one.isAccepted(call.settings()))
        .forEach(one ->
            call.printProgress(
                "Accepted: " + one.key().name() + " (" + call.settings().text(one.key()) + ")"));
  }
}
