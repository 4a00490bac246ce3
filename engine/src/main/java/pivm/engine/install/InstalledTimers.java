package pivm.engine.install;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import pivm.engine.model.settings.SettingKey;
import pivm.engine.model.settings.UnitKeys;
import pivm.engine.workspace.StateFolder;
import pivm.engine.workspace.Workspace;

/** Reads the state of this machine's timers from their unit files. */
public record InstalledTimers(Workspace workspace) {
  /** Returns the name of a timer: {@code pivm-hosts.timer}. */
  public String name(SettingKey unit) {
    return workspace.settings().text(unit) + ".timer";
  }

  public boolean isOn(SettingKey unit) {
    return new TimerPart(at(InstallLayout.UNITS), name(unit), Systemd.none()).isOn();
  }

  /** Returns the schedule that systemd uses; empty if the timer isn't installed. */
  public String calendar(SettingKey unit) {
    return value(name(unit), "OnCalendar");
  }

  /** Returns the manifest folder specified in the timers' units; empty if set-up has not run. */
  public String folder() {
    return value(service(), "WorkingDirectory");
  }

  /** True if the timers use the given manifests and this workspace's approvals. */
  public boolean use(Path manifests) {
    String folder = folder();
    try {
      return !folder.isEmpty()
          && workspace.option(Workspace.CLUSTER) == null
          && value(service(), "Environment").endsWith("_STATE_DIR=" + StateFolder.of(workspace))
          && Files.isSameFile(at(folder), manifests);
    } catch (IOException missing) {
      return false;
    }
  }

  /** Every installation has this service, and all services use the same folders. */
  private String service() {
    return workspace.settings().text(UnitKeys.DRIFT) + ".service";
  }

  private String value(String unit, String key) {
    try {
      return Files.readAllLines(at(InstallLayout.UNITS).resolve(unit)).stream()
          .filter(line -> line.startsWith(key + "="))
          .map(line -> line.substring(key.length() + 1))
          .findFirst()
          .orElse("");
    } catch (IOException missing) {
      return "";
    }
  }

  private Path at(String path) {
    return Path.of(workspace.environment().getOrDefault(InstallLayout.ROOT, "") + path);
  }
}
