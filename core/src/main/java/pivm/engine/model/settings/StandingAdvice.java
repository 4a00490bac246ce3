package pivm.engine.model.settings;

import java.util.List;
import java.util.stream.Stream;

/**
 * Advice that stays true for as long as a cluster is built the way it is. A person can accept it,
 * with a reason.
 */
public enum StandingAdvice {
  OVERCOMMIT("overcommit", "why guests may have more memory than health's limit"),
  UNPROVEN_BACKUPS("unprovenBackups", "why backups aren't rehearsed"),
  OUTAGES("outages", "why guests may stay down after a node's failure or a power cut"),
  REBUILD("rebuild", "why a rebuild may leave guests out"),
  DISKS("disks", "the serials of disks that stay in use despite their wear or bad sectors"),
  INSIDE("inside", "the troubles inside guests to ignore, each as GUEST:NAME"),
  OLDER_KERNEL("olderKernel", "why nodes may run an older kernel than their newest");

  private final String word;
  private final String help;

  StandingAdvice(String word, String help) {
    this.word = word;
    this.help = help;
  }

  /** The setting that holds the reason. */
  public SettingKey key() {
    return new SettingKey("accepted", word, new SettingType.Text(), null, help);
  }

  public boolean isAccepted(Settings settings) {
    return settings.text(key()) != null;
  }

  static List<SettingKey> keys() {
    return Stream.of(values()).map(StandingAdvice::key).toList();
  }
}
