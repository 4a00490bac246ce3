package pivm.server.service;

import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The open proposals.
 *
 * @param followed true if the cluster follows git
 * @param all true if the user may see all proposals; otherwise only the user's own proposals are
 *     listed
 * @param problem the reason why they can't be listed; may be empty
 */
public record ProposalsView(
    boolean mayCreate,
    boolean followed,
    boolean all,
    String problem,
    List<ProposalLine> proposals) {

  /**
   * An open proposal.
   *
   * @param by the requester, or else the commit's author; may be empty
   * @param at null if not known
   * @param plan the effect of a merge; may be empty
   * @param page the URL of its pull request; empty if unknown
   * @param merging the page or command with which to merge it
   * @param rivals the proposals that change the same lines
   */
  public record ProposalLine(
      String id,
      String title,
      String by,
      @Nullable Instant at,
      String plan,
      String page,
      String merging,
      Merge merge,
      List<Rival> rivals) {
    public boolean conflicts() {
      return merge == Merge.CONFLICT || !rivals.isEmpty();
    }
  }

  /** The result of merging a proposal into the branch that the cluster follows. */
  public enum Merge {
    CLEAN,
    CONFLICT,
    UNKNOWN
  }

  /** Another open proposal. */
  public record Rival(String id, String title) {}
}
