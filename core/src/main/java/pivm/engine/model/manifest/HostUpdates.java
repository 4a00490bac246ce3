package pivm.engine.model.manifest;

import java.util.List;

/**
 * The settings of {@code pivm update hosts}.
 *
 * @param schedule the timer's schedule, a systemd calendar expression
 * @param securityOnly true to upgrade from security sources only
 * @param rebootSaid true if the manifest sets {@code reboot}, which approves restarts
 * @param hold packages that are not upgraded
 * @param window true to start only in the maintenance window
 * @param healthChecks commands to run on the node; it is healthy if they exit with 0
 * @param minFreeMib free space required on {@code /}; {@code /boot} needs a quarter of that
 * @param timeout time limit in minutes that applies separately to the upgrade, the drain and the
 *     restart
 */
public record HostUpdates(
    String schedule,
    boolean securityOnly,
    Reboot reboot,
    boolean rebootSaid,
    Drain drain,
    List<String> hold,
    boolean dryRun,
    boolean window,
    List<String> healthChecks,
    int minFreeMib,
    int timeout) {
  public HostUpdates {
    hold = List.copyOf(hold);
    healthChecks = List.copyOf(healthChecks);
  }

  /** Returns these settings with {@code reboot: never}. */
  public HostUpdates withoutReboot() {
    return new HostUpdates(
        schedule,
        securityOnly,
        Reboot.NEVER,
        rebootSaid,
        drain,
        hold,
        dryRun,
        window,
        healthChecks,
        minFreeMib,
        timeout);
  }

  /** The policy for restarting a node after its update. */
  public enum Reboot {
    IF_REQUIRED("if-required"),
    NEVER("never"),
    ALWAYS("always");

    private final String word;

    Reboot(String word) {
      this.word = word;
    }

    public String word() {
      return word;
    }
  }

  /** The action to take for a node's guests before the node restarts. */
  public enum Drain {
    HA_MAINTENANCE("ha-maintenance"),
    MIGRATE("migrate"),
    SHUTDOWN("shutdown"),
    NONE("none");

    private final String word;

    Drain(String word) {
      this.word = word;
    }

    public String word() {
      return word;
    }
  }
}
