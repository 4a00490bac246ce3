package pivm.engine.model.plan;

/**
 * The manifest settings that approve an action permanently. Stored approvals and operations
 * identify a permission by these phrases, so they are a stored format and must not be reworded.
 */
public final class ManifestPermission {
  private static final String ENTRY = "its manifest says ";
  private static final String PATCHING = "the patching manifest says ";

  public static final String RESTART = ENTRY + "restart: allowed";
  public static final String RESTART_IN_WINDOW = ENTRY + "restart: window";
  public static final String IMAGE_UPDATES = ENTRY + "image_updates: allowed";
  public static final String IMAGE_UPDATES_IN_WINDOW = ENTRY + "image_updates: window";
  public static final String NO_SNAPSHOT = ENTRY + "snapshot: unavailable-accepted";
  public static final String SNAPSHOT_FOR_DISKS_ONLY = ENTRY + "snapshot: disks-only";
  public static final String DELETE_OBSOLETE = ENTRY + "obsolete: delete";
  public static final String ROLL_BACK_UPGRADE = PATCHING + "rollback_on_failure: true";

  private ManifestPermission() {}

  public static String healthCommand(String command) {
    return ENTRY + "health.command: " + command;
  }

  public static String updateCommand(String command) {
    return ENTRY + "update: " + command;
  }

  public static String setupScript(String script) {
    return ENTRY + "setup.script: " + script;
  }

  public static String cloudInitFile(String path) {
    return ENTRY + "cloud_init: " + path;
  }

  public static String restartAfterUpgrade(boolean rollback) {
    return PATCHING + "reboot: if-required" + (rollback ? " and rollback_on_failure: true" : "");
  }

  /**
   * @param setting the value of {@code reboot} in the manifest for host updates
   */
  public static String rebootNode(String setting) {
    return "the host update manifest says reboot: " + setting;
  }
}
