package pivm.cli.nodes;

import java.util.Comparator;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.Stream;
import pivm.cli.terminal.Command;
import pivm.cli.terminal.CommandCall;
import pivm.cli.terminal.CommandOptions;
import pivm.cli.terminal.CommandOutput;
import pivm.cli.terminal.VisibilityNote;
import pivm.engine.ExitCode;
import pivm.engine.answers.BackupReport;
import pivm.engine.answers.InventoryQuery;
import pivm.engine.model.backup.BackupStatus;
import pivm.engine.model.backup.GuestBackup;
import pivm.engine.model.backup.GuestBackup.State;
import pivm.engine.model.backup.JobContent;
import pivm.engine.model.inventory.ClusterHealth;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.UnreadPart;
import pivm.engine.orders.Manager;
import pivm.engine.report.BackupServerText;
import pivm.engine.report.BackupText;
import pivm.engine.report.PrintableText;
import pivm.engine.report.SameReasons;
import pivm.engine.report.TextTable;
import pivm.engine.report.TroubleText;
import pivm.proxmox.json.Json;

/**
 * {@code pivm backups}: shows each guest's last backup, and points out guests that have no recent
 * backup.
 */
public final class BackupsCommand implements Command {
  /** If more guests than this have no backup for the same reason, they share one line. */
  private static final int MOST_ALIKE = 8;

  @Override
  public void declare(CommandOptions options) {
    options.allClusters().connection();
  }

  @Override
  public ExitCode run(CommandCall call) throws InterruptedException {
    BackupReport report;
    try (Manager manager = call.manager()) {
      Inventory seen = manager.ask(InventoryQuery.OUTLINE);
      VisibilityNote.warn(call, seen, manager);
      report = manager.ask(new BackupReport.Of(seen));
    }
    CommandOutput output = call.output();
    BackupStatus status = report.status();
    List<ClusterHealth.Risk> failed = report.failed();
    List<ClusterHealth.Risk> onServers = report.onServers();
    var serverText = new BackupServerText(output.dates(), status, report.copies());
    if (output.json()) {
      output.json(
          Json.array(
              status.guests().values(),
              one ->
                  serverText
                      .json(one)
                      .with("name", Json.of(one.guest().name()))
                      .with(
                          "failed",
                          TroubleText.json(
                              Stream.concat(failed.stream(), onServers.stream())
                                  .filter(risk -> risk.guests().contains(one.guest().vmid()))
                                  .toList()))));
    } else {
      failed.forEach(one ->
          output.line(
              "The "
                  + one.subject()
                  + " "
                  + PrintableText.ended(new TroubleText(output.dates()).message(one))
                  + " Its log: "
                  + one.next()));
      onServers.forEach(one ->
          output.line("Broken: " + PrintableText.ended(new TroubleText(output.dates()).line(one))));
      show(output, status, serverText);
      report.serverJobs().forEach(output::line);
    }
    SameReasons.unread(report.unread()).forEach(call::printProgress);
    for (List<UnreadPart> same : SameReasons.groups(status.unread(), UnreadPart::reason)) {
      call.printProgress(
          "Not known: "
              + String.join(", ", same.stream().map(UnreadPart::subject).toList())
              + ": "
              + same.getFirst().reason());
    }
    if (status.unread().isEmpty() && !status.in(State.UNKNOWN).isEmpty()) {
      call.printProgress("Not known: " + BackupText.whyUnknown(status));
    }
    return !report.isGood()
        ? ExitCode.DIFFERENCES
        : report.complete() ? ExitCode.DONE : ExitCode.PARTLY_DONE;
  }

  private static void show(CommandOutput output, BackupStatus status, BackupServerText serverText) {
    var text = new BackupText(output.dates());
    output.line(text.summary(status));
    var listed = new TreeMap<>(status.guests());
    List<GuestBackup> without =
        listed.values().stream()
            .filter(one -> one.last() == null && one.rehearsal() == null)
            .toList();
    for (List<GuestBackup> same : SameReasons.groups(without, text::state)) {
      if (same.size() > MOST_ALIKE && output.terminal() && !output.markdown()) {
        List<Integer> vmids = same.stream().map(one -> one.guest().vmid()).toList();
        output.line(
            SameReasons.guests(vmids)
                + ": "
                + PrintableText.line(text.state(same.getFirst()))
                + ".");
        vmids.forEach(listed::remove);
      }
    }
    boolean withCopies = serverText.copies().areWorthShowing(status);
    TextTable.Builder table =
        TextTable.of(
                "VMID",
                "Name",
                "Last backup",
                "Storage",
                "Second copy",
                "Left out",
                "Proven",
                "State")
            .right("VMID")
            .spare("Storage", "Left out");
    listed.values().stream()
        .sorted(
            Comparator.comparing(GuestBackup::exempt)
                .thenComparing(GuestBackup::state)
                .thenComparing(GuestBackup::current))
        .forEach(one -> {
          var last = one.last();
          table.row(
              Integer.toString(one.guest().vmid()),
              one.guest().name(),
              text.last(one),
              last == null ? "" : last.storage(),
              withCopies ? serverText.secondCopy(one) : "",
              String.join(", ", one.excluded()),
              text.proven(one),
              text.state(one));
        });
    if (!listed.isEmpty()) {
      output.line("");
      output.table(table.build());
    }
    List<JobContent> jobs = status.jobs();
    if (jobs != null && !jobs.isEmpty()) {
      output.line("");
      jobs.forEach(job -> output.line("Job " + BackupText.job(job)));
    }
  }
}
