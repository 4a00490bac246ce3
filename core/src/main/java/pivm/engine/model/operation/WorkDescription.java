package pivm.engine.model.operation;

import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.plan.DestructiveAction;
import pivm.engine.model.plan.UndoRemainder;

/**
 * The properties of {@link Work} that are needed by plans, safety rails, reports and undo.
 *
 * @param running the current action, shown after the object's name: {@code downloading}
 * @param done the result, shown after the object's name: {@code downloaded}; empty if other steps
 *     report the result better
 * @param destroys destructive actions, which a user or a manifest has to approve
 * @param remainder how to revert it manually, since {@code pivm undo} only restores guests; null if
 *     it leaves nothing to revert
 */
public record WorkDescription(
    String running,
    String done,
    List<DestructiveAction> destroys,
    @Nullable UndoRemainder remainder,
    Set<Trait> traits) {
  public WorkDescription {
    destroys = List.copyOf(destroys);
    traits = Set.copyOf(traits);
  }

  /** Describes work that needs no approval, and leaves nothing to revert. */
  static WorkDescription of(String running, String done) {
    return new WorkDescription(running, done, List.of(), null, Set.of());
  }

  WorkDescription asks(DestructiveAction.Kind kind, String words) {
    return new WorkDescription(
        running, done, List.of(new DestructiveAction(kind, words)), remainder, traits);
  }

  /** Says that its author's code runs in a guest, which the plan's line shows already. */
  WorkDescription runsCode(String words) {
    var action = new DestructiveAction(DestructiveAction.Kind.RUN_SCRIPT, words, true);
    return new WorkDescription(running, done, List.of(action), remainder, traits);
  }

  WorkDescription leaves(@Nullable UndoRemainder rest) {
    return new WorkDescription(running, done, destroys, rest, traits);
  }

  WorkDescription is(Trait... all) {
    return new WorkDescription(running, done, destroys, remainder, Set.of(all));
  }

  /** Properties that the safety rails take into account. */
  public enum Trait {
    RESTARTS_NODE,
    RESTARTS_GUEST,
    /** The work only shuts down guests or nodes, which Proxmox allows without quorum. */
    WITHOUT_QUORUM,
    /** The work is for a guest that doesn't have to exist yet. */
    WITHOUT_GUEST,
    /** The guest is stopped, and only started for the duration of the work. */
    STARTS_GUEST,
    /** The work changes data that is included in a snapshot or backup. */
    CHANGES_GUEST,
    /** The work is scheduled by a manifest, which also limits how many guests it affects. */
    MAINTENANCE,
    /** The manifest allows the work even if no snapshot or backup protects the guest. */
    UNPROTECTED,
    /** The work gives its author root on the node, so it waits for a person who is root. */
    ONLY_ROOT,
    /** The work only tests something, so its failure doesn't stop the rest of the run. */
    ONLY_TESTS,
    /** The work puts no load on its node, so only its lanes limit how much runs beside it. */
    MOSTLY_WAITS,
    /**
     * The work continues what an earlier step has begun, whose approval covers it. It runs however
     * many steps have failed.
     */
    PART,
    /** The work checks what is left to do, so it is repeated after a lost connection. */
    REPEATABLE
  }
}
