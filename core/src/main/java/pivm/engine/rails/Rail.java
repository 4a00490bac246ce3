package pivm.engine.rails;

import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.plan.Advice;
import pivm.engine.model.plan.Step;

/** The safety rails, in the order in which a review shows them. */
public enum Rail {
  PLAN("plan"),
  RIGHTS("rights"),
  /**
   * Checks that the connected token isn't read-only. In machine-readable output, this check appears
   * as the rights rail.
   */
  TOKEN("rights"),
  /**
   * Checks for the privilege to delete files on a storage. If this privilege is missing, other
   * files can still be downloaded.
   */
  FILE_RIGHTS("file-rights", true),
  QUORUM("quorum"),
  /** Checks that other managers are locked out while this one changes the cluster. */
  MANAGERS("managers"),
  /** Checks that the nodes' version of Proxmox VE has what a step uses. */
  VERSION("version"),
  EXISTENCE("existence"),
  ADDRESSES("addresses"),
  /** Checks that a guest can be migrated to a node, and can run there. */
  MOVE("move"),
  /** Checks that a replicated guest only gets disks that can be replicated. */
  REPLICATION("replication"),
  /** Checks that nobody and nothing that the cluster needs is locked out. */
  LOCK_OUT("lock-out"),
  PROMISE("promise"),
  RAM("ram"),
  /** Checks that new disks and copies fit on their storages. */
  SPACE("space"),
  SNAPSHOT("snapshot"),
  DESTRUCTIVE("destructive"),
  NAMING("naming"),
  LOCK("lock", true),
  /** A user has put the guest on hold. */
  HOLD("hold", true),
  /**
   * A user has to decide what happens to the object. In machine-readable output, this rail appears
   * as the hold rail.
   */
  DECISION("hold", true),
  FOREIGN("foreign"),
  BLAST_RADIUS("blast-radius"),
  MAINTENANCE("maintenance", true),
  WINDOW("window", true),
  /** A node has to reboot before it has what a step needs. */
  REBOOT("reboot", true);

  private final String word;
  private final boolean defers;

  Rail(String word) {
    this(word, false);
  }

  Rail(String word, boolean defers) {
    this.word = word;
    this.defers = defers;
  }

  /** Returns the word in JSON. */
  public String word() {
    return word;
  }

  /** Finds the first rail that matches a word; null if there is none. */
  public static @Nullable Rail of(@Nullable String word) {
    return Stream.of(values()).filter(rail -> rail.word.equals(word)).findFirst().orElse(null);
  }

  /**
   * True if a blocked step is only postponed, for example because of a lock, a hold, a closed
   * window, or a file that can't be deleted. The rest of the run continues.
   */
  public boolean defers() {
    return defers;
  }

  /**
   * @param step null for the whole plan, here and below
   */
  public Verdict allows(@Nullable Step step, String message) {
    return verdict(step, Verdict.Result.ALLOWED, "", message);
  }

  /** Allows a step, with a warning that starts with its object. */
  public Verdict warns(Step step, String subject, String finding) {
    return verdict(step, Verdict.Result.ALLOWED, subject, finding).with(new VerdictDetail.Caveat());
  }

  public Verdict asks(@Nullable Step step, String message) {
    return verdict(step, Verdict.Result.CONFIRM, "", message);
  }

  public Verdict blocks(@Nullable Step step, String message) {
    return verdict(step, Verdict.Result.BLOCKED, "", message);
  }

  /** Variant for a message that starts with the blocked object. */
  public Verdict blocks(Step step, String subject, String finding) {
    return verdict(step, Verdict.Result.BLOCKED, subject, finding);
  }

  private Verdict verdict(
      @Nullable Step step, Verdict.Result result, String subject, String finding) {
    String id = step == null ? null : step.id();
    return new Verdict(this, id, result, subject, finding, Advice.NONE, null, null);
  }
}
