package pivm.engine.install;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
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
    return timer(unit).isOn();
  }

  /** True if a timer may be enabled, but the files that say what it does can't be read. */
  public boolean isUnknown(SettingKey unit) {
    return !timer(unit).isOff()
        && (!isOn(unit) || read(name(unit)) == null || read(service()) == null);
  }

  /** True if set-up has run on this machine. A unit that can't be read counts as installed. */
  public boolean isSetUp() {
    return read(service()) == null || !folder().isEmpty();
  }

  private TimerPart timer(SettingKey unit) {
    return new TimerPart(at(InstallLayout.UNITS), name(unit), Systemd.none());
  }

  /** Returns the schedule that systemd uses; empty if the unit is missing or unreadable. */
  public String calendar(SettingKey unit) {
    return value(name(unit), "OnCalendar");
  }

  /**
   * Returns the manifest folder specified in the timers' units; empty if they are missing or
   * unreadable.
   */
  public String folder() {
    return value(service(), "WorkingDirectory");
  }

  /** True if the timers are known to use the given manifests and this workspace's approvals. */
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
    return Objects.requireNonNullElse(read(unit), List.<String>of()).stream()
        .filter(line -> line.startsWith(key + "="))
        .map(line -> line.substring(key.length() + 1))
        .findFirst()
        .orElse("");
  }

  /** Returns a unit's lines; empty if it is missing, null if it can't be read. */
  private @Nullable List<String> read(String unit) {
    try {
      return Files.readAllLines(at(InstallLayout.UNITS).resolve(unit));
    } catch (NoSuchFileException missing) {
      return List.of();
    } catch (IOException unreadable) {
      return null;
    }
  }

  private Path at(String path) {
    return Path.of(workspace.environment().getOrDefault(InstallLayout.ROOT, "") + path);
  }
}
