package pivm.engine.run.activity;

/** The types of activity that PIVM draws conclusions from, such as why a guest has changed. */
public enum ActivityType {
  CONFIGURED("settings changed"),
  RESTORED("restored from a backup"),
  ROLLED_BACK("rolled back to a snapshot"),
  BACKED_UP("backed up"),
  STARTED("started"),
  RESUMED("resumed"),
  RESTARTED("restarted"),
  SUSPENDED("suspended"),
  SHUT_DOWN("shut down"),
  POWERED_OFF("powered off"),
  MIGRATED("moved to another node"),
  HA_START("start requested from HA"),
  HA_STOP("stop requested from HA"),
  /** An object other than a guest was added. */
  ADDED("added"),
  /** A call that may have been refused. It only counts as the cause of an observed change. */
  TRIED("changed");

  private final String words;

  ActivityType(String words) {
    this.words = words;
  }

  /** Returns the text for {@link ActivityEntry#description}. */
  String words() {
    return words;
  }
}
