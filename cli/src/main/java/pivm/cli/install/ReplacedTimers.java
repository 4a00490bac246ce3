package pivm.cli.install;

import java.nio.file.Files;
import java.util.Collection;
import java.util.List;
import java.util.stream.Stream;
import pivm.engine.model.settings.Settings;
import pivm.engine.model.settings.UnitKeys;
import pivm.engine.procedures.install.InstallLayout;
import pivm.engine.procedures.install.PartInstaller.Action;
import pivm.engine.procedures.install.PartInstaller.Intent;
import pivm.engine.procedures.install.TimerPart;
import pivm.engine.procedures.install.UnitFiles;
import pivm.engine.store.FileStore;
import pivm.proxmox.json.Json;

/** The timers that were disabled because the git agent does their work. */
public record ReplacedTimers(InstallLayout layout, Settings settings) {
  private static final String RECORD = "replaced-timers";

  /** Returns the names of all timers that the agent can replace. */
  public List<String> candidates() {
    return Stream.of(UnitKeys.IAC, UnitKeys.ISO, UnitKeys.DRIFT)
        .map(unit -> settings.text(unit) + ".timer")
        .toList();
  }

  /** Without a record, an installed agent may have replaced all of them. */
  public List<String> names() {
    Json names = records().read(RECORD);
    if (names.isNull()) {
      return Files.exists(layout.at(layout.unit(UnitFiles.AGENT + ".service")))
          ? candidates()
          : List.of();
    }
    return names.elements().stream().map(name -> String.valueOf(name.asText())).toList();
  }

  public void store(Collection<String> names) {
    records().change(RECORD, _ -> Json.texts(names));
  }

  /** Gives the true reason why set-up leaves such a timer disabled. */
  Intent explained(Intent intent) {
    return intent.action() == Action.LEAVE
            && intent.part() instanceof TimerPart timer
            && names().contains(timer.name())
        ? new Intent(timer, Action.LEAVE, "the git agent does its work (pivm gitops enable)")
        : intent;
  }

  private FileStore records() {
    return new FileStore(layout.stateFolder());
  }
}
