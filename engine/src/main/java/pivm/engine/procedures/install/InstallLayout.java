package pivm.engine.procedures.install;

import java.nio.file.Path;

/**
 * The locations of PIVM's files on a machine.
 *
 * @param root prefix of all paths; not {@code /} when preparing a system that isn't running
 * @param install the folder of manifests
 * @param state folder for history, locks, the token's secret and the set-up record
 * @param log the log file of the timers
 */
public record InstallLayout(Path root, String install, String state, String log) {
  public static final String UNITS = "/etc/systemd/system";

  /** Folder with the links that enable timers. */
  public static final String ENABLED = "/etc/systemd/system/timers.target.wants";

  /** Folder with the links that enable services. */
  public static final String STARTED = "/etc/systemd/system/multi-user.target.wants";

  static final String WANTS = "timers.target.wants";
  static final String SERVICES = "multi-user.target.wants";

  /**
   * The file that tells the launcher where the manifests are, if they aren't in the default folder.
   */
  public static final String DEFAULTS = "/etc/default/pivm";

  public static final String USUAL_INSTALL = "/etc/pivm";
  public static final String USUAL_STATE = "/var/lib/pivm";
  public static final String USUAL_LOG = "/var/log/pivm/pivm.log";
  public static final String PROGRAM = "/usr/bin/pivm";

  /** The environment variable that has the effect of {@code --root} for all commands. */
  public static final String ROOT = "PIVM_SETUP_ROOT";

  /** Returns the actual location of a path. */
  public Path at(String path) {
    return root.resolve(Path.of("/").relativize(Path.of(path)));
  }

  public Path stateFolder() {
    return at(state);
  }

  /** The file that contains the API token. */
  public String tokenFile() {
    return state + "/token";
  }

  public String unit(String name) {
    return UNITS + "/" + name;
  }

  /** The folder of the log file. */
  public String logs() {
    Path folder = Path.of(log).getParent();
    return folder == null ? "/" : folder.toString();
  }
}
