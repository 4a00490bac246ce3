package pivm.engine.rails.consequence;

import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.Subject;

/**
 * An answer about a guest that a plan changes.
 *
 * @param about the guest
 * @param finding what is true afterwards, in words that fit one guest or several: {@code no longer
 *     backed up: nightly covers the pool infra}
 * @param pruned the number of existing backups that jobs would delete as a result
 * @param approval what a person has to approve; null if no approval is needed for this consequence
 */
public record Consequence(
    Subject about,
    Topic topic,
    Direction direction,
    String finding,
    int pruned,
    @Nullable Approval approval) {

  /** The questions. */
  public enum Topic {
    /** Which jobs back the guest up, and where to. */
    BACKUP_JOBS,
    BACKUP_INTERVAL,
    BACKUP_DISKS,
    /** How far its backups reach back on a storage that its jobs already use. */
    BACKUP_RETENTION,
    /** What happens to its backups on a storage that its jobs begin to use. */
    OLD_BACKUPS,
    REPLICATION,
    START,
    NODE_FAILURE,
    WAY_BACK,
    /** Whether HA moves the guest although no node fails. */
    HA_MOVE,
    HA_RULES;

    /** Returns the word in JSON. */
    public String word() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /** How an answer changes, in the order in which plans list the changes. */
  public enum Direction {
    WORSE("-"),
    UNKNOWN("?"),
    /** Worth knowing, although nothing that exists today gets worse. */
    CHANGED("~"),
    BETTER("+");

    private final String sign;

    Direction(String sign) {
      this.sign = sign;
    }

    public String sign() {
      return sign;
    }

    /** Returns the word in JSON. */
    public String word() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /**
   * The words of a question, and the data in them.
   *
   * @param own the action if the guest's own change causes it: {@code take out of its only backup
   *     job}
   * @param others the action if another change causes it, with {@code {}} for the guests: {@code
   *     leave {} without a backup job}
   * @param facts a fixed word for the loss, followed by the data in the words. An approval depends
   *     on these, so they contain no counts or times that change from day to day
   */
  public record Approval(String own, String others, List<String> facts) {
    static Approval of(String others) {
      return of(others.replace("{}", "this guest"), others);
    }

    static Approval of(String own, String others) {
      return new Approval(own, others, List.of());
    }

    Approval about(Object... data) {
      return new Approval(own, others, Stream.of(data).map(String::valueOf).toList());
    }
  }

  public int vmid() {
    return about.address().vmid();
  }

  public String subject() {
    return about.text();
  }

  public boolean worse() {
    return direction == Direction.WORSE;
  }

  /** True if both are about the same question and guest. */
  public boolean isAlike(Consequence other) {
    return vmid() == other.vmid() && topic == other.topic;
  }

  Consequence withoutApproval() {
    return new Consequence(about, topic, direction, finding, pruned, null);
  }
}
