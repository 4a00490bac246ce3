package pivm.cli.gitops;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import pivm.cli.install.Machine;
import pivm.cli.install.ReplacedTimers;
import pivm.cli.terminal.CommandCall;
import pivm.engine.model.settings.SettingKeys;
import pivm.engine.model.settings.UnitKeys;
import pivm.engine.procedures.install.FilePart;
import pivm.engine.procedures.install.InstallLayout;
import pivm.engine.procedures.install.InstallPart;
import pivm.engine.procedures.install.PartInstaller;
import pivm.engine.procedures.install.PartRemover;
import pivm.engine.procedures.install.SetupRecord;
import pivm.engine.procedures.install.TimerPart;
import pivm.engine.procedures.install.UnitFiles;
import pivm.engine.store.secret.ThisUser;

/** Manages the git agent's systemd service. */
final class AgentService {
  private static final String SERVICE = UnitFiles.AGENT + ".service";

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
    List<String> off =
        timers().candidates().stream().filter(timer -> own && unit(timer).isOn()).toList();
    var all = new TreeSet<>(off);
    all.addAll(replaced());
    timers().store(all);
    var installer = new PartInstaller(machine.setupRecord());
    installer.carryOut(installer.plan(parts()), _ -> {});
    for (String timer : off) {
      unit(timer).remove();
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
    remove(parts());
    machine.systemd().reload();
  }

  /** Returns the timers that were disabled for the agent. */
  List<String> replaced() {
    return timers().names();
  }

  /**
   * Hands the agent's work back to the timers. Those that make changes wait for a person.
   *
   * @return sentences for the user
   */
  List<String> handBack(List<String> replaced) throws IOException {
    List<TimerPart> off =
        replaced.stream()
            .filter(name -> Files.exists(machine.layout().at(machine.layout().unit(name))))
            .map(this::unit)
            .filter(timer -> !timer.isOn())
            .toList();
    // Otherwise set-up would take them for timers that a person has disabled, and never enable
    // them.
    remove(off);
    List<String> sentences = new ArrayList<>();
    TimerPart drift = unit(call.settings().text(UnitKeys.DRIFT) + ".timer");
    if (off.contains(drift)) {
      var installer = new PartInstaller(machine.setupRecord());
      installer.carryOut(installer.plan(List.of(drift)), _ -> {});
      machine.systemd().reload();
      machine.systemd().start(drift.name());
      sentences.add(drift.name() + " looks for drift again.");
    }
    List<String> waiting =
        off.stream().filter(timer -> !timer.isOn()).map(TimerPart::name).toList();
    if (!waiting.isEmpty()) {
      sentences.add(
          "The timers that apply manifests are disabled. To enable them: systemctl enable --now "
              + String.join(" ", waiting));
    }
    timers().store(List.of());
    return sentences;
  }

  private ReplacedTimers timers() {
    return new ReplacedTimers(machine.layout(), call.settings());
  }

  private void remove(List<? extends InstallPart> parts) throws IOException {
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
  }
}
