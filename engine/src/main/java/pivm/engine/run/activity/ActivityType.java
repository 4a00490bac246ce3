package pivm.engine.run.activity;

import java.util.Set;

/** The types of activity that can explain why a guest's settings or power state changed. */
enum ActivityType {
  CONFIGURED("settings changed"),
  RESTORED("restored from a backup"),
  ROLLED_BACK("rolled back to a snapshot"),
  STARTED("started"),
  RESUMED("resumed"),
  RESTARTED("restarted"),
  SUSPENDED("suspended"),
  SHUT_DOWN("shut down"),
  POWERED_OFF("powered off");

  private final String words;

  ActivityType(String words) {
    this.words = words;
  }

  /** Returns the text for {@link ActivityEntry#what}. */
  String words() {
    return words;
  }

  boolean describes(ActivityEntry entry) {
    return entry.what().equals(words);
  }

  static boolean any(Set<ActivityType> types, ActivityEntry entry) {
    return types.stream().anyMatch(type -> type.describes(entry));
  }
}
