package pivm.cli.install;

import java.io.IOException;
import java.util.Collection;
import java.util.List;
import pivm.cli.terminal.Actors;
import pivm.cli.terminal.CommandCall;
import pivm.engine.procedures.install.InstallLayout;
import pivm.engine.procedures.install.InstalledTimers;
import pivm.engine.procedures.install.PartInstaller;
import pivm.engine.procedures.install.ScheduledJob;
import pivm.engine.procedures.install.TimerPart;

/** Enables individual timers of an installation, with the schedules in its manifests. */
public final class TimerSwitch {
  /**
   * Writes the timers' units and enables them. No timer fires before its next scheduled time.
   *
   * @param timers such as {@code pivm-hosts.timer}
   * @throws IOException if a unit can't be written or started
   */
  public static void enable(CommandCall call, Collection<String> timers) throws IOException {
    Actors.needPerson(call, "enable timers");
    Machine machine = Machine.unchecked(call).in(new InstalledTimers(call.workspace()).folder());
    InstallLayout layout = machine.layout();
    // The timers run these files as root.
    call.workspace().trusted(layout.at(layout.install()));
    List<ScheduledJob> jobs =
        Jobs.of(call, layout).stream().filter(job -> timers.contains(job.timer())).toList();
    var parts = new SetupParts(call, machine, jobs);
    var installer = new PartInstaller(machine.setupRecord());
    List<PartInstaller.Intent> units = installer.plan(parts.units());
    for (PartInstaller.Intent unit : units) {
      if (unit.action() == PartInstaller.Action.LEAVE) {
        throw new IOException(unit.part().name() + " can't be updated: " + unit.words());
      }
    }
    for (String timer : timers) {
      machine.pause(timer);
    }
    installer.carryOut(units, _ -> {});
    installer.carryOut(installer.plan(parts.changingTimers()), _ -> {});
    machine.systemd().reload();
    for (TimerPart timer : parts.changingTimers()) {
      // Set-up never enables a timer again that somebody has disabled.
      if (!timer.isOn()) {
        timer.make();
      }
      machine.systemd().start(timer.name());
    }
  }

  private TimerSwitch() {}
}
