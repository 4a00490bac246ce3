package pivm.engine.model.plan;

import java.util.List;
import java.util.stream.Stream;

/**
 * An action that destroys or interrupts something.
 *
 * @param words the action, to be followed by the object's name: {@code destroy}
 * @param obvious true if the object's line in a plan already conveys the action
 * @param facts the data in the words that doesn't come from the operation, such as the time of the
 *     snapshot that a guest goes back to. Approvals depend on these, not on the words
 */
public record DestructiveAction(Kind kind, String words, boolean obvious, List<String> facts) {

  public DestructiveAction {
    facts = List.copyOf(facts);
  }

  public DestructiveAction(Kind kind, String words, boolean obvious) {
    this(kind, words, obvious, List.of());
  }

  public DestructiveAction(Kind kind, String words) {
    this(kind, words, false);
  }

  /** Returns a copy with further facts. */
  public DestructiveAction about(Object... more) {
    return new DestructiveAction(
        kind,
        words,
        obvious,
        Stream.concat(facts.stream(), Stream.of(more).map(String::valueOf)).toList());
  }

  /** The kinds of destructive actions. Some actions can be permanently approved in a manifest. */
  public enum Kind {
    DESTROY(false),
    STOP(false),
    SHUTDOWN(false),
    /** A reboot, or a shutdown followed by a start. */
    RESTART(true),
    /** A running VM stands still for a time that depends on the size of its disks. */
    PAUSE(true),

    /** Restarts a guest that HA moves along, which the moved guest's entry can't allow. */
    RESTART_PARTNER(false),
    ROLLBACK(false),
    /**
     * A rollback to the snapshot that the same run took before the update. This only discards that
     * run's changes, so a manifest that requests the rollback also approves it.
     */
    UNDO_UPGRADE(true),
    /** A container restarts with the root disk of another image. */
    REPLACE_ROOT(true),
    DELETE_SNAPSHOT(false),
    DELETE_VOLUME(false),
    DETACH(false),
    TEMPLATE(false),
    UNLOCK(false),
    /**
     * A guest gets a file or variable of the manager, which whoever wrote its entry could then
     * read.
     */
    REVEAL_SECRET(false),
    /** Cloud-init may treat an existing VM as a new one. */
    FIRST_BOOT(false),
    /** A timer takes back a change that somebody has made in Proxmox. */
    REVERT(false),
    /** The change has a consequence that makes something worse. */
    WORSEN(false),
    DELETE_IMAGE(true),
    APPLY_NETWORK(false),
    /**
     * An object in the cluster's configuration is removed, or is changed in a way that loses
     * something.
     */
    WITHDRAW_OBJECT(false),
    /**
     * Any other change to an object in the cluster's configuration. Such changes affect all guests,
     * so they need approval if an assistant requests them.
     */
    CONFIGURE_CLUSTER(false),
    /**
     * A change that reaches many guests, and isn't known to be harmless. A plan asks once for all
     * of them.
     */
    WIDE_REACH(false),
    REBOOT_NODE(true),
    /** The step is sent with root's own login. */
    AS_ROOT(false),
    /**
     * The author of the script gets root access to the guest, so a person must approve any script
     * that comes from an assistant.
     */
    RUN_SCRIPT(true),
    /** The action is approved only by a manifest, which an assistant may have written. */
    AGREED_BY_MANIFEST(true);

    private final boolean coveredByRestartAllowed;

    Kind(boolean coveredByRestartAllowed) {
      this.coveredByRestartAllowed = coveredByRestartAllowed;
    }

    /** True if the action destroys nothing, and only needs approval if an assistant requests it. */
    public boolean ofAssistants() {
      return this == RUN_SCRIPT || this == CONFIGURE_CLUSTER;
    }

    /** True if the action destroys guest data that can only be restored from a backup. */
    public boolean losesData() {
      return this == DESTROY || this == DELETE_VOLUME || this == ROLLBACK;
    }

    /** True if the guest is unavailable for a while, and then carries on. */
    public boolean interruptsBriefly() {
      return this == RESTART || this == PAUSE;
    }

    /** True if {@code "restart": "allowed"} approves the action. */
    public boolean isCoveredByRestartAllowed() {
      return coveredByRestartAllowed;
    }
  }

  /**
   * Returns an action for an assistant's request that is approved only by a manifest. A person must
   * approve this action.
   */
  public static DestructiveAction approvedByManifest(String words) {
    return new DestructiveAction(Kind.AGREED_BY_MANIFEST, words);
  }
}
