package pivm.cli.install;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import pivm.cli.terminal.CommandCall;
import pivm.engine.PivmException;
import pivm.engine.manifests.Workspace;
import pivm.engine.model.settings.SettingKeys;
import pivm.engine.model.settings.SettingSource;
import pivm.engine.model.settings.UnitKeys;
import pivm.engine.procedures.install.InstallLayout;
import pivm.engine.procedures.install.InstallPart;
import pivm.engine.procedures.install.InstalledTimers;
import pivm.engine.procedures.install.JobSchedules;
import pivm.engine.procedures.install.ScheduledJob;
import pivm.engine.procedures.install.TimerPart;

/**
 * Compares what only {@code pivm setup} puts into effect with this machine's units. It compares
 * their whole texts, so a new setting needs nothing here.
 */
public final class OutdatedUnits {
  private static final String CURE = "; to change that, as root: pivm setup";

  /**
   * A unit that differs, or the timers' folder.
   *
   * @param field {@code schedule} or {@code setup.REPO_URL}; empty for anything else
   * @param overridden true if root has chosen it to be so, which doesn't count as drift
   */
  public record Difference(
      String unit,
      String field,
      String actual,
      String declared,
      String sentence,
      boolean overridden) {
    private static Difference of(String unit, String problem) {
      return new Difference(unit, "", "", "", unit + " " + problem + CURE, false);
    }
  }

  private OutdatedUnits() {}

  /** Returns nothing unless this machine's timers use the call's manifests. */
  public static List<Difference> of(CommandCall call) {
    Workspace workspace = call.workspace();
    var timers = new InstalledTimers(workspace);
    if (!usesTheirFolder(workspace, timers)) {
      return List.of();
    }
    try {
      return compare(call, timers);
    } catch (IOException | UncheckedIOException | PivmException unreadable) {
      String reason = String.valueOf(unreadable.getMessage()).lines().findFirst().orElse("");
      return List.of(
          new Difference(
              "timers",
              "",
              "not known",
              "",
              "The timers can't be compared: " + reason.replaceFirst("\\.$", ""),
              false));
    }
  }

  static boolean usesTheirFolder(Workspace workspace, InstalledTimers timers) {
    if (timers.folder().isEmpty()) {
      return false;
    }
    Path manifests = workspace.selectedManifests();
    return timers.use(manifests)
        || (workspace.settings().all().stream()
                .anyMatch(one ->
                    one.key().equals(SettingKeys.STATE_DIR)
                        && one.source() instanceof SettingSource.File)
            && timers.workIn(manifests));
  }

  private static List<Difference> compare(CommandCall call, InstalledTimers timers)
      throws IOException {
    Machine found = Machine.withoutRecord(call);
    Machine machine =
        call.settings().text(SettingKeys.INSTALL_DIR) == null ? found.in(timers.folder()) : found;
    List<ScheduledJob> jobs = Jobs.of(call, machine.layout());
    List<Difference> differences = new ArrayList<>();
    // Each plan and timer's check comes here, and only a difference needs the set-up record.
    if (!ofUnits(call, timers, machine, jobs).isEmpty()) {
      differences.addAll(ofUnits(call, timers, machine.withRecord(), jobs));
    }
    differences.addAll(DeclaredRepository.differences(call.workspace(), machine.layout()));
    return differences;
  }

  private static List<Difference> ofUnits(
      CommandCall call, InstalledTimers timers, Machine machine, List<ScheduledJob> jobs)
      throws IOException {
    InstallLayout layout = machine.layout();
    List<InstallPart> parts = new SetupParts(call, machine, jobs).written();
    List<Difference> differences = new ArrayList<>();
    Set<String> skipped = new HashSet<>();
    for (ScheduledJob job : jobs) {
      skipped.add(layout.unit(job.timer()));
      if (TimerPart.isOn(layout, job)) {
        String calendar = timers.calendar(job.timer());
        if (!calendar.equals(job.calendar())) {
          boolean overridden =
              timers.hasOwnCalendar(job.timer()) || isEdited(parts, layout.unit(job.timer()));
          differences.add(
              new Difference(
                  job.timer(),
                  "schedule",
                  calendar,
                  job.calendar(),
                  InstalledTimers.differs(job.timer(), calendar, job.calendar())
                      + (overridden ? "; " + timers.overridden(job.timer()) : CURE),
                  overridden));
        }
        continue;
      }
      skipped.add(layout.unit(job.service()));
      if (hasOwnSchedule(call, job)) {
        differences.add(
            new Difference(
                job.timer(),
                "schedule",
                "off",
                job.calendar(),
                InstalledTimers.off(job.timer()),
                true));
      }
      if (Files.notExists(layout.at(layout.unit(job.timer()))) && isAskedFor(job)) {
        differences.add(Difference.of(job.timer(), "isn't installed"));
      }
    }
    for (InstallPart part : parts) {
      if (!skipped.contains(part.name()) && part.inspect().state() == InstallPart.State.OTHER) {
        differences.add(
            Difference.of(
                part.name().replace(InstallLayout.UNITS + "/", ""), "doesn't match the settings"));
      }
    }
    return differences;
  }

  /** Every folder has the usual schedules, and VMs are only updated on request. */
  private static boolean hasOwnSchedule(CommandCall call, ScheduledJob job) {
    return JobSchedules.ALL.stream()
        .filter(one -> !one.unit().equals(UnitKeys.VM_UP))
        .anyMatch(one ->
            job.unit().equals(call.settings().text(one.unit()))
                && !job.calendar().equals(one.usual()));
  }

  private static boolean isEdited(List<InstallPart> parts, String path) throws IOException {
    for (InstallPart part : parts) {
      if (part.name().equals(path) && part.inspect().state() == InstallPart.State.BARRED) {
        return true;
      }
    }
    return false;
  }

  /** A timer that is off by default, and that only a newer version has, isn't missed. */
  private static boolean isAskedFor(ScheduledJob job) {
    return !job.changes()
        || SettingKeys.ALL.stream().noneMatch(key -> job.unit().equals(key.otherwise()));
  }
}
