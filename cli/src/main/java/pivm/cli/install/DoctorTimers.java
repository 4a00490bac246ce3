package pivm.cli.install;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import pivm.cli.terminal.CommandCall;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.engine.procedures.install.InstallLayout;
import pivm.engine.procedures.install.InstallPart;
import pivm.engine.procedures.install.ScheduledJob;
import pivm.engine.procedures.install.TimerPart;
import pivm.engine.procedures.install.UnitFiles;
import pivm.engine.report.PrintableText;
import pivm.gitops.agent.AgentState;
import pivm.gitops.agent.SyncStatus;
import pivm.gitops.cluster.ManagedCluster;
import pivm.gitops.cluster.ManagedClusters;
import pivm.proxmox.ProxmoxException;
import pivm.proxmox.command.CommandRunner;

/** Checks the systemd units, and the results of their last runs. */
final class DoctorTimers {
  private static final String AGENT = "git agent";

  private final CommandCall call;
  private final DoctorReport report;
  private final CommandRunner commands = CommandRunner.local(null);

  DoctorTimers(CommandCall call, DoctorReport report) {
    this.call = call;
    this.report = report;
  }

  /**
   * Reports nothing if {@code pivm setup} hasn't been run, or if the user isn't allowed to read the
   * setup record.
   */
  void check() throws IOException {
    if (!Machine.isSetUp(call)) {
      return;
    }
    Machine machine = Machine.unchecked(call);
    InstallLayout layout = machine.layout();
    List<ScheduledJob> jobs = new ArrayList<>();
    try {
      jobs.addAll(Jobs.of(call, layout));
    } catch (PivmException wrong) {
      report.bad("schedules", wrong.lines().getFirst());
      return;
    }
    units(new SetupParts(call, machine, jobs));
    for (ScheduledJob job : jobs) {
      timer(layout, job);
    }
    service(layout, UnitFiles.AGENT);
    service(layout, UnitFiles.PAGE);
    commits();
  }

  /** Checks a service that should run all the time. */
  private void service(InstallLayout layout, String name) throws IOException {
    String unit = name + ".service";
    Map<String, String> now = show(unit, "UnitFileState,ActiveState,ExecMainStartTimestamp");
    if ("enabled".equals(now.get("UnitFileState")) && !"active".equals(now.get("ActiveState"))) {
      report.bad(
          unit,
          "isn't running: "
              + layout.log()
              + reason(name, now)
              + "; to start it: systemctl restart "
              + unit);
    }
  }

  /** The git agent keeps running when it can't apply a commit. */
  private void commits() {
    try {
      for (ManagedCluster cluster : new ManagedClusters(call.workspace()).selected()) {
        SyncStatus status = AgentState.of(cluster.store()).status();
        String detail =
            PrintableText.line(
                cluster.sentence(status.sentence())
                    + status.details().stream().findFirst().map(line -> " " + line).orElse(""));
        switch (status.state()) {
          case APPLIED -> report.fine(AGENT, detail);
          case FAILED, REFUSED, UNREACHABLE -> report.bad(AGENT, detail);
          case WAITS, DECLINED, SCHEDULED, NEEDS_APPROVAL, DIFFERS, SUSPENDED ->
              report.note(AGENT, detail);
        }
      }
    } catch (PivmException | ProxmoxException | UncheckedIOException unread) {
      report.note(AGENT, "not known: " + unread.getMessage());
    }
  }

  /** Returns the first lines that a service's last run wrote to the journal; empty if none. */
  private String reason(String name, Map<String, String> last) throws IOException {
    String since = "--since=" + last.getOrDefault("ExecMainStartTimestamp", "");
    String said =
        output(
                List.of(
                    "journalctl",
                    "--quiet",
                    "--output=cat",
                    "--identifier=" + name,
                    since,
                    "_UID=0"))
            .lines()
            .filter(line -> !line.startsWith("Next: "))
            .limit(3)
            .collect(Collectors.joining(" "));
    return said.isEmpty() ? "" : "; " + PrintableText.line(said);
  }

  private void units(SetupParts parts) throws IOException {
    List<String> stale = new ArrayList<>();
    for (InstallPart unit : parts.written()) {
      if (unit.inspect().state() != InstallPart.State.THERE) {
        stale.add(unit.name());
      }
    }
    if (stale.isEmpty()) {
      report.fine("units", "match settings and schedules");
    } else {
      report.bad(
          "units", "out of date: " + String.join(", ", stale) + "; run pivm setup to fix this");
    }
  }

  private void timer(InstallLayout layout, ScheduledJob job) throws IOException {
    boolean on = TimerPart.isOn(layout, job);
    Map<String, String> last =
        show(job.service(), "Result,ExecMainStatus,ExecMainStartTimestamp,ExecMainExitTimestamp");
    String at = last.getOrDefault("ExecMainExitTimestamp", "");
    String end = at.isEmpty() ? "has not run yet" : "last ended " + at;
    String next =
        show(job.timer(), "NextElapseUSecRealtime").getOrDefault("NextElapseUSecRealtime", "");
    String detail =
        (on ? "on, " + job.calendar() : "off")
            + "; "
            + end
            + (next.isEmpty() ? "" : "; next " + next);
    if (!at.isEmpty() && !last.getOrDefault("Result", "success").equals("success")) {
      report.bad(
          job.timer(),
          detail
              + " with exit code "
              + last.getOrDefault("ExecMainStatus", "?")
              + ": "
              + layout.log()
              + reason(job.unit(), last));
    } else if (on
        && String.valueOf(ExitCode.PARTLY_DONE.code()).equals(last.get("ExecMainStatus"))) {
      report.note(
          job.timer(), detail + "; partly done: " + layout.log() + reason(job.unit(), last));
    } else if (on) {
      report.fine(job.timer(), detail);
    } else {
      report.note(job.timer(), detail + "; systemctl enable --now " + job.timer());
    }
  }

  private Map<String, String> show(String unit, String properties) throws IOException {
    Map<String, String> values = new HashMap<>();
    for (String line :
        output(List.of("systemctl", "show", unit, "--property=" + properties)).split("\n")) {
      int equals = line.indexOf('=');
      if (equals > 0) {
        values.put(line.substring(0, equals), line.substring(equals + 1));
      }
    }
    return values;
  }

  /** Returns nothing on a machine that wasn't booted with systemd. */
  private String output(List<String> command) throws IOException {
    try {
      return Files.isDirectory(Path.of("/run/systemd/system"))
          ? commands.run(command).output()
          : "";
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw new IOException("interrupted", interrupted);
    }
  }
}
