package pivm.engine.procedures.install;

import java.util.List;

/**
 * A job that runs on a schedule.
 *
 * @param unit name of its systemd units, without suffix
 * @param title description for users
 * @param command the arguments of {@code pivm}
 * @param calendar schedule, as a systemd calendar expression
 * @param delay maximum random delay, so that not all nodes start at the same time
 * @param changes true if the job can make changes; such a job is enabled only after the operator
 *     has agreed
 * @param confinement the sandbox of its process
 * @param writable further folders that the sandbox lets it write to
 */
public record ScheduledJob(
    String unit,
    String title,
    List<String> command,
    String calendar,
    String delay,
    boolean changes,
    Confinement confinement,
    List<String> writable) {

  /** The levels of access that a job has to the machine. */
  public enum Confinement {
    /** The job reads from Proxmox and writes only PIVM's state. */
    READER,
    /** The job reads everything, and writes only PIVM's data and its own folders. */
    COPIER,
    /** The job changes guests through the API, and runs commands in containers. */
    GUESTS,
    /** The job upgrades packages on nodes or in containers, which would fail in a sandbox. */
    PACKAGES
  }

  public ScheduledJob {
    command = List.copyOf(command);
  }

  public ScheduledJob(
      String unit,
      String title,
      List<String> command,
      String calendar,
      String delay,
      boolean changes,
      Confinement confinement) {
    this(unit, title, command, calendar, delay, changes, confinement, List.of());
  }

  public String service() {
    return unit + ".service";
  }

  public String timer() {
    return unit + ".timer";
  }
}
