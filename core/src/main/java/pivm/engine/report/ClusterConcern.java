package pivm.engine.report;

import pivm.engine.model.plan.CountedNouns;

/**
 * The topics of a cluster's status line, most urgent first. The web page, terminal and
 * notifications use the same order.
 */
public enum ClusterConcern {
  /** The cluster doesn't respond, so all other information is outdated. */
  UNREACHABLE,
  /** No changes are possible. */
  NO_QUORUM,
  NODE_OFFLINE,
  /** A disk, a backup, a guest or a service has failed. */
  BROKEN,
  /** The latest commit can't be applied in its current form. */
  FAULTY_COMMIT,
  APPROVAL,
  BLOCKED,
  DIFFERS,
  /** A user has declined a change that the manifests still declare. */
  DECLINED,
  /** A declared object could not be compared. */
  UNCHECKED,
  /** A node is in maintenance. */
  OUT_OF_SERVICE,
  /** A change takes effect once somebody restarts its guest. */
  PENDING,
  SCHEDULED,
  /** Nothing requires a user's attention right now. */
  WELL;

  /** Returns a sentence that states how many guests are affected. */
  String sentence(long guests) {
    return switch (this) {
      case BROKEN -> CountedNouns.of(guests, "thing is", "things are") + " broken.";
      case BLOCKED -> CountedNouns.of(guests, "guest is", "guests are") + " blocked.";
      case DIFFERS -> DeclaredIn.GIT.differing(guests);
      case DECLINED -> CountedNouns.of(guests, "change was", "changes were") + " declined.";
      case PENDING -> CountedNouns.of(guests, "change waits", "changes wait") + " for a restart.";
      case UNCHECKED -> CountedNouns.of(guests, "guest") + " could not be checked.";
      case UNREACHABLE,
          NO_QUORUM,
          NODE_OFFLINE,
          FAULTY_COMMIT,
          APPROVAL,
          OUT_OF_SERVICE,
          SCHEDULED,
          WELL ->
          throw new IllegalArgumentException(this + " isn't described by a number of guests");
    };
  }
}
