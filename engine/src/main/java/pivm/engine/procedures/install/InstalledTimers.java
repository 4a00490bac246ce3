package pivm.engine.procedures.install;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.manifests.StateFolder;
import pivm.engine.manifests.Workspace;
import pivm.engine.model.settings.SettingKey;
import pivm.engine.model.settings.UnitKeys;

/** Reads the state of this machine's timers from their unit files. */
public record InstalledTimers(Workspace workspace) {
  private static final String CALENDAR = "OnCalendar";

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
    return calendar(name(unit));
  }

  /** Variant for a timer's name. Several schedules are joined with "and". */
  public String calendar(String timer) {
    List<String> calendars = new ArrayList<>(List.of(TimerZone.calendar(text(timer))));
    for (String added : droppedIn(timer)) {
      if (added.isEmpty()) {
        calendars.clear();
      } else {
        calendars.add(added);
      }
    }
    return String.join(" and ", calendars);
  }

  /** Returns the time zone of a timer's schedule; null if that is this machine's. */
  public static @Nullable ZoneId zone(InstallLayout layout, String timer) {
    try {
      return TimerZone.of(Files.readString(layout.at(layout.unit(timer))));
    } catch (IOException missing) {
      return null;
    }
  }

  private String text(String unit) {
    return String.join("\n", Objects.requireNonNullElse(read(unit), List.<String>of()));
  }

  /** True if root has overridden a timer's schedule with {@code systemctl edit}. */
  public boolean hasOwnCalendar(String timer) {
    return !droppedIn(timer).isEmpty();
  }

  /** Says how root ends its own choice of a timer's schedule: a drop-in, or else an edited unit. */
  public String overridden(String timer) {
    return "that waits for root, who has "
        + (hasOwnCalendar(timer)
            ? "overridden it: systemctl edit " + timer
            : "edited its unit: rm %s/%s && pivm setup".formatted(InstallLayout.UNITS, timer));
  }

  private List<String> droppedIn(String timer) {
    try (Stream<Path> files = Files.list(at(InstallLayout.UNITS).resolve(timer + ".d"))) {
      return files
          .map(file -> timer + ".d/" + file.getFileName())
          .filter(file -> file.endsWith(".conf"))
          .sorted()
          .flatMap(file -> Objects.requireNonNullElse(read(file), List.<String>of()).stream())
          .filter(line -> line.matches("\\s*" + CALENDAR + "\\s*=.*"))
          .map(line -> line.substring(line.indexOf('=') + 1).strip())
          .toList();
    } catch (IOException none) {
      return List.of();
    }
  }

  /** Words the difference between a timer's schedule and the declared one. */
  public static String differs(String timer, String actual, String declared) {
    return "%s runs at \"%s\", but \"%s\" is declared".formatted(timer, actual, declared);
  }

  /** Says that a schedule isn't in effect, and what puts it into effect. */
  public static String off(String timer) {
    return "%s is off, so nothing runs on its schedule until root runs: systemctl enable --now %<s"
        .formatted(timer);
  }

  /** True if the git agent is a service of this machine. */
  public boolean hasAgent() {
    return !value(UnitFiles.AGENT + ".service", "ExecStart").isEmpty();
  }

  /** Returns where the timers' files are. The log isn't looked up. */
  public InstallLayout layout() {
    return new InstallLayout(
        at("/"), folder(), StateFolder.of(workspace).toString(), InstallLayout.USUAL_LOG);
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
    return workIn(manifests)
        && value(service(), "Environment").endsWith("_STATE_DIR=" + StateFolder.of(workspace));
  }

  /** Like {@link #use}, whichever state folder they have. */
  public boolean workIn(Path manifests) {
    String folder = folder();
    try {
      return !folder.isEmpty()
          && workspace.option(Workspace.CLUSTER) == null
          && Files.isSameFile(at(folder), manifests);
    } catch (IOException missing) {
      return false;
    }
  }

  /**
   * Every installation has this service, and all services use the same folders. It keeps its usual
   * name until set-up has run with another one.
   */
  private String service() {
    String named = workspace.settings().text(UnitKeys.DRIFT) + ".service";
    return Files.notExists(at(InstallLayout.UNITS).resolve(named))
        ? UnitKeys.DRIFT.otherwise() + ".service"
        : named;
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
