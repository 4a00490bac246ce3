package pivm.cli.install;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import pivm.cli.terminal.CommandCall;
import pivm.engine.manifests.Workspace;
import pivm.engine.procedures.install.InstallLayout;
import pivm.engine.procedures.install.InstalledTimers;
import pivm.engine.procedures.install.ScheduledJob;
import pivm.engine.procedures.install.Systemd;
import pivm.engine.procedures.install.TimerPart;
import pivm.engine.procedures.install.UnitFiles;
import pivm.engine.procedures.install.UnitSandbox;
import pivm.engine.store.secret.ThisUser;
import pivm.proxmox.command.CommandRunner;

/**
 * Finds the services in which {@code doctor} and {@code notify} repeat their checks. What works in
 * a shell may fail in a service, which has a sandbox and lacks the shell's environment.
 */
final class InstalledServices {

  /** The option that keeps a command from starting itself in the services' sandboxes. */
  static final String HERE = "--here";

  /**
   * Returns the drift service and the enabled services, one for each different sandbox. Empty
   * unless this is root on a running system, working on the manifests that the services use.
   */
  static List<UnitSandbox> of(CommandCall call) throws IOException, InterruptedException {
    Workspace workspace = call.workspace();
    if (call.parsed().has(HERE)
        || !ThisUser.isRoot()
        || !Files.isDirectory(Path.of("/run/systemd/system"))
        || Machine.root(call) != null
        || !Machine.isSetUp(call)
        || !new InstalledTimers(workspace).use(workspace.manifests())) {
      return List.of();
    }
    InstallLayout layout = Machine.unchecked(call).layout();
    List<String> units = new ArrayList<>();
    for (ScheduledJob job : Jobs.of(call, layout)) {
      if (!job.changes() || TimerPart.isOn(layout, job)) {
        units.add(job.service());
      }
    }
    for (String unit : List.of(UnitFiles.AGENT + ".service", UnitFiles.PAGE + ".service")) {
      if (new TimerPart(layout.at(InstallLayout.UNITS), unit, Systemd.none()).isOn()) {
        units.add(unit);
      }
    }
    return UnitSandbox.distinct(CommandRunner.local(null), units);
  }

  private InstalledServices() {}
}
