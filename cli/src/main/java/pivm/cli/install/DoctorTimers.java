package pivm.cli.install;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import pivm.cli.terminal.CommandCall;
import pivm.engine.PivmException;
import pivm.engine.install.InstallLayout;
import pivm.engine.install.InstallPart;
import pivm.engine.install.ScheduledJob;
import pivm.engine.install.TimerPart;
import pivm.proxmox.command.CommandRunner;

/** Checks the systemd units, and the results of their last runs. */
final class DoctorTimers {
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
    Map<String, String> last = show(job.service(), "Result,ExecMainStatus,ExecMainExitTimestamp");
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
              + layout.log());
    } else if (on) {
      report.fine(job.timer(), detail);
    } else {
      report.note(job.timer(), detail + "; systemctl enable --now " + job.timer());
    }
  }

  private Map<String, String> show(String unit, String properties) throws IOException {
    Map<String, String> values = new HashMap<>();
    if (!Files.isDirectory(Path.of("/run/systemd/system"))) {
      return values;
    }
    try {
      CommandRunner.Result result =
          commands.run(List.of("systemctl", "show", unit, "--property=" + properties));
      for (String line : result.output().split("\n")) {
        int equals = line.indexOf('=');
        if (equals > 0) {
          values.put(line.substring(0, equals), line.substring(equals + 1));
        }
      }
      return values;
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw new IOException("interrupted", interrupted);
    }
  }
}
