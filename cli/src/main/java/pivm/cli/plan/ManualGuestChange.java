package pivm.cli.plan;

import java.io.IOException;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import pivm.cli.terminal.Actors;
import pivm.cli.terminal.CommandCall;
import pivm.engine.PivmException;
import pivm.engine.manager.ActionFollowUp;
import pivm.engine.manager.ClusterManager;
import pivm.engine.manager.HeldUntilMerged;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.edit.ManifestChange;
import pivm.engine.rails.Hold;
import pivm.gitops.proposal.GitProposals;

/**
 * A manual change that makes guests differ from their declaration in git. The change is proposed in
 * git, and the agent leaves it in place while the proposal waits to be merged.
 */
public record ManualGuestChange(CommandCall call, ClusterManager manager) {

  /** Adds the change to the manifests, or proposes it in git. */
  public void declare(FollowedCluster followed, ActionFollowUp followUp)
      throws IOException, InterruptedException {
    if (followUp.fields().isEmpty()) {
      return;
    }
    GitProposals git = followed.proposals(call);
    List<ManifestChange.SetFields> changes = followUp.changes();
    if (git != null) {
      propose(
          git,
          followUp.cause(),
          followUp.done(),
          new TreeSet<>(followUp.fields().keySet()),
          changes);
      return;
    }
    followUp.write(manager).forEach(call::printProgress);
  }

  /**
   * Proposes the guests' current state in git, and puts the guests on hold until the proposal is
   * merged.
   *
   * @param cause the reason why the guests are held
   * @param done what was done, such as {@code shut down} or {@code moved to pve-2}
   */
  public void propose(
      GitProposals git,
      Hold.Cause cause,
      String done,
      SortedSet<Integer> guests,
      List<? extends ManifestChange> changes)
      throws InterruptedException {
    var held = HeldUntilMerged.hold(manager, Actors.of(call.shell()), cause, done, guests);
    List<DesiredGuest> entries = held.entries();
    if (entries.isEmpty()) {
      return;
    }
    call.printProgress(
        "\nGit declares "
            + held.subjects()
            + " differently. The agent leaves "
            + (entries.size() == 1 ? "it" : "them")
            + " alone until a commit changes the entry, or until you run pivm guest release "
            + entries.getFirst().vmid()
            + ".");
    try {
      new ProposalPrinter(call)
          .send(git, git.draft(changes, held.title(), Actors.of(call.shell())));
    } catch (PivmException refused) {
      refused.lines().forEach(call::printProgress);
    }
  }
}
