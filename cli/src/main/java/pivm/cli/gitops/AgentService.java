package pivm.cli.gitops;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import pivm.cli.install.Machine;
import pivm.cli.terminal.CommandCall;
import pivm.engine.install.FilePart;
import pivm.engine.install.InstallLayout;
import pivm.engine.install.InstallPart;
import pivm.engine.install.PartInstaller;
import pivm.engine.install.PartRemover;
import pivm.engine.install.SetupRecord;
import pivm.engine.install.TimerPart;
import pivm.engine.install.UnitFiles;
import pivm.engine.model.settings.SettingKey;
import pivm.engine.model.settings.SettingKeys;
import pivm.engine.model.settings.UnitKeys;
import pivm.engine.secret.ThisUser;

/** Manages the git agent's systemd service. */
final class AgentService {
  private static final String SERVICE = UnitFiles.AGENT + ".service";

  /** Timers that the agent replaces. */
  private static final List<SettingKey> TIMERS =
      List.of(UnitKeys.IAC, UnitKeys.ISO, UnitKeys.DRIFT);

  private final CommandCall call;
  private final Machine machine;

  private AgentService(CommandCall call, Machine machine) {
    this.call = call;
    this.machine = machine;
  }

  /** Returns true if the service can run here: PIVM is installed, and the user is root. */
  static boolean fits(CommandCall call) {
    return ThisUser.isRoot()
        && Files.isExecutable(Path.of(InstallLayout.PROGRAM))
        && Machine.isSetUp(call);
  }

  static AgentService of(CommandCall call) throws IOException {
    return new AgentService(call, Machine.unchecked(call));
  }

  /**
   * Starts the service, and disables the timers that would apply other manifests to the same
   * cluster.
   *
   * @param own true if the agent manages the same cluster as those timers
   * @return the disabled timers
   */
  List<String> begin(boolean own) throws IOException {
    var installer = new PartInstaller(machine.setupRecord());
    installer.carryOut(installer.plan(parts()), _ -> {});
    var off = new ArrayList<String>();
    for (SettingKey unit : own ? TIMERS : List.<SettingKey>of()) {
      var timer = unit(call.settings().text(unit) + ".timer");
      if (timer.isOn()) {
        timer.remove();
        off.add(timer.name());
      }
    }
    machine.systemd().reload();
    machine.systemd().start(SERVICE);
    return off;
  }

  private List<InstallPart> parts() {
    InstallLayout layout = machine.layout();
    String path = layout.unit(SERVICE);
    String lock = Machine.text(call.settings(), SettingKeys.LOCK_FILE, "/run/pivm/timers.lock");
    String text = new UnitFiles(layout, lock).agent();
    return List.of(
        new FilePart(layout.at(path), path, text, "rw-r--r--", "", false), unit(SERVICE));
  }

  private TimerPart unit(String name) {
    return new TimerPart(machine.layout().at(InstallLayout.UNITS), name, machine.systemd());
  }

  /** Stops the service after the current run has finished. */
  void end() throws IOException {
    List<InstallPart> parts = parts();
    List<SetupRecord.Entry> ours =
        machine.setupRecord().entries().reversed().stream()
            .filter(entry -> parts.stream().anyMatch(part -> part.name().equals(entry.name())))
            .toList();
    new PartRemover(
            machine.setupRecord(),
            entry ->
                parts.stream()
                    .filter(part -> part.name().equals(entry.name()))
                    .findFirst()
                    .orElse(null))
        .carryOut(ours, _ -> {});
    machine.systemd().reload();
  }
}
