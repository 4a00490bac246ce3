package pivm.engine.procedures.install;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.ZoneOffset;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import pivm.engine.kinds.ResourceKind;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.manifests.SafeFile;
import pivm.engine.model.manifest.TopLevelFields;
import pivm.engine.model.settings.SettingKey;
import pivm.engine.model.settings.Settings;
import pivm.engine.model.settings.UnitKeys;
import pivm.engine.text.calendar.CalendarExpression;

/** Reads the schedules of jobs from their manifests. */
public final class JobSchedules {
  /**
   * A timer whose schedule is in a manifest.
   *
   * @param usual the schedule if the manifest has none
   */
  public record Timer(SettingKey unit, ResourceKind<?> kind, String usual) {}

  public static final List<Timer> ALL =
      List.of(
          new Timer(UnitKeys.ISO, ResourceKinds.IMAGES, "*-*-* 03:00"),
          new Timer(UnitKeys.HOST_UP, ResourceKinds.HOST_UPDATES, "Sun 04:00"),
          new Timer(UnitKeys.LXC_UP, ResourceKinds.CONTAINER_UPDATES, "Sun 01:00"),
          new Timer(UnitKeys.VM_UP, ResourceKinds.CONTAINER_UPDATES, "Sun 01:00"));

  private JobSchedules() {}

  /** Returns the valid schedules that a commit declares, by unit. Its readers name the others. */
  public static Map<SettingKey, String> committed(Path folder) throws IOException {
    Map<SettingKey, String> schedules = new HashMap<>();
    for (Timer timer : ALL) {
      try {
        String declared = declared(timer, folder.resolve(timer.kind().path()));
        if (declared != null) {
          schedules.put(timer.unit(), declared);
        }
      } catch (IllegalArgumentException invalid) {
        // The other timers still follow.
      }
    }
    return schedules;
  }

  /**
   * Returns the schedule of each timer, by unit.
   *
   * @param tree the installed manifest folder
   * @param committed the schedules that go before the folder's
   * @throws IllegalArgumentException if one is not a calendar expression, or a file is not valid
   *     JSON
   */
  public static Map<SettingKey, String> inForce(
      Settings settings, Path tree, Map<SettingKey, String> committed) throws IOException {
    Map<SettingKey, String> schedules = new HashMap<>(committed);
    for (Timer timer : ALL) {
      if (!committed.containsKey(timer.unit())) {
        SettingKey elsewhere = timer.kind().location().setting();
        String named = elsewhere == null ? null : settings.text(elsewhere);
        Path file = tree.resolve(Objects.requireNonNullElse(named, timer.kind().path()));
        schedules.put(
            timer.unit(),
            Objects.requireNonNullElse(
                declared(timer, Files.isDirectory(file) ? file.resolve(timer.kind().path()) : file),
                timer.usual()));
      }
    }
    return schedules;
  }

  private static @Nullable String declared(Timer timer, Path file) throws IOException {
    try {
      String set =
          Files.isRegularFile(file) ? TopLevelFields.text(SafeFile.read(file), "schedule") : null;
      return set == null ? null : checked(set);
    } catch (IllegalArgumentException wrong) {
      throw new IllegalArgumentException(timer.kind().path() + ": " + wrong.getMessage(), wrong);
    }
  }

  /**
   * Validates a calendar expression, and returns it in a spelling that systemd accepts.
   *
   * @throws IllegalArgumentException if it is invalid
   */
  public static String checked(String calendar) {
    // The spelling doesn't depend on the local time zone, which takes long to load.
    return CalendarExpression.parse(calendar, ZoneOffset.UTC).forSystemd().replaceAll("\\R", " ");
  }
}
