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
    boolean followed, boolean all, String problem, List<ProposalLine> proposals) {

  /**
   * An open proposal.
   *
   * @param by the requester; may be empty
   * @param at null if not known
   * @param plan the effect of a merge; may be empty
   * @param page the URL of its pull request; empty if unknown
   * @param merging the page or command with which to merge it
   */
  public record ProposalLine(
      String title, String by, @Nullable Instant at, String plan, String page, String merging) {}
}
