package pivm.gitops.proposal;

import java.time.Instant;
import java.util.Objects;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.engine.manifests.Workspace;
import pivm.engine.model.settings.GitKeys;
import pivm.engine.model.settings.Settings;
import pivm.engine.rails.Actor;
import pivm.engine.report.PrintableText;
import pivm.gitops.agent.MergePreview;
import pivm.gitops.forge.Forge;
import pivm.gitops.forge.ForgeDetector;
import pivm.gitops.git.Commit;
import pivm.gitops.git.GitException;
import pivm.gitops.git.RepositoryAddress;
import pivm.gitops.git.SentBranch;

/** Merges and discards proposals. On a forge, that goes through its API and so obeys its rules. */
record ProposalMerges(MergePreview preview, ProposalDelivery delivery) {
  private static final String HEADS = "refs/heads/";

  /** Returns why PIVM may not merge for this cluster; empty if it may. */
  static String obstacle(Workspace workspace) {
    Settings settings = workspace.settings();
    if (!settings.flag(GitKeys.MERGE)) {
      return "To merge on this page, run pivm gitops enable again, with --merge.";
    }
    if (settings.text(GitKeys.SIGNERS) != null || settings.text(GitKeys.KEYRING) != null) {
      return "This cluster only applies signed commits, so PIVM can't merge.";
    }
    // A deploy key may pass a branch's protection, and only the forge's API would tell.
    String page =
        ForgeDetector.commitPage(
            RepositoryAddress.of(Objects.requireNonNull(settings.text(GitKeys.URL))),
            settings.text(GitKeys.FORGE),
            "");
    boolean forge =
        !page.isEmpty()
            || Objects.toString(settings.text(GitKeys.URL))
                .matches("[^/]*(//)?[^/]*git(hub|lab).*");
    return !forge || settings.text(GitKeys.FORGE_TOKEN) != null
        ? ""
        : "To merge on a forge, PIVM needs an account: pivm gitops connect --forge-token file:PATH";
  }

  static ProposalMerges of(MergePreview preview) throws GitException, InterruptedException {
    String obstacle = obstacle(preview.settings());
    if (!obstacle.isEmpty()) {
      throw new PivmException(ExitCode.NOT_PERMITTED, obstacle);
    }
    ProposalDelivery delivery = ProposalDelivery.of(preview);
    if (!delivery.merges()) {
      throw new GitException(
          GitException.Kind.UNREACHABLE,
          "its forge's API doesn't answer, so the branch's rules are unknown");
    }
    return new ProposalMerges(preview, delivery);
  }

  void merge(Proposals.OpenProposal proposal, Actor by, Instant now)
      throws GitException, InterruptedException {
    Proposals.Revision revision = proposal.revision();
    Commit base = unchanged(revision.base());
    Forge forge = delivery.forge();
    if (forge == null) {
      delivery
          .outgoing()
          .merge(
              delivery.into(),
              base,
              preview.mirror().known(revision.head()),
              PrintableText.line(proposal.title())
                  + "\n\nMerged-by: "
                  + PrintableText.line(by.label())
                  + "\n",
              now);
    } else {
      forge.merge(Long.parseLong(proposal.id()), revision.head());
    }
    deleteBranch(revision.head());
  }

  /**
   * @param branch the name of its branch, if it needs a pull request
   */
  void merge(Proposals.Draft draft, String branch) throws GitException, InterruptedException {
    Commit base = unchanged(draft.base().id());
    Forge forge = delivery.forge();
    if (forge == null) {
      delivery.outgoing().advance(delivery.into(), base, draft.commit());
      return;
    }
    delivery.outgoing().send(draft.commit(), branch);
    Forge.PullRequest pull =
        forge.open(
            branch,
            delivery.into(),
            draft.commit().subject(),
            "Applied on PIVM's web page by " + PrintableText.line(draft.by().label()) + ".");
    try {
      forge.merge(pull.number(), draft.commit().id());
    } catch (GitException refused) {
      throw new GitException(
          refused.kind(), refused.reason() + "; the change now waits under Changes > Proposals");
    }
    deleteBranch(draft.commit().id());
  }

  /** The plan that was shown only holds for one state of the branch. */
  private Commit unchanged(String base) throws GitException, InterruptedException {
    Commit newest = preview.newest();
    if (!newest.id().equals(base)) {
      throw new GitException(
          GitException.Kind.FAILED, "branch " + delivery.into() + " has just changed");
    }
    delivery.check(newest);
    return newest;
  }

  void discard(Proposals.OpenProposal proposal) throws GitException, InterruptedException {
    Forge forge = delivery.forge();
    if (forge == null) {
      delivery
          .outgoing()
          .delete(proposal.revision().ref().substring(HEADS.length()), proposal.revision().head());
    } else {
      forge.close(Long.parseLong(proposal.id()));
    }
  }

  /** Deletes PIVM's own branch of a merged commit. */
  private void deleteBranch(String head) throws InterruptedException {
    try {
      for (SentBranch one : SentBranch.at(preview.mirror(), head)) {
        delivery.outgoing().delete(one.name(), head);
      }
    } catch (GitException kept) {
      // The merge is done, and a leftover branch does no harm.
    }
  }
}
