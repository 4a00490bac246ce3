package pivm.gitops.proposal;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.engine.report.PrintableText;
import pivm.gitops.agent.MergePreview;
import pivm.gitops.git.Commit;
import pivm.gitops.git.GitException;
import pivm.gitops.git.ManifestPatch;
import pivm.gitops.git.OutgoingCommits;
import pivm.gitops.git.RepositoryMirror;
import pivm.gitops.proposal.Proposals.MergeCheck;
import pivm.gitops.proposal.Proposals.OpenProposal;
import pivm.gitops.proposal.Proposals.Review;
import pivm.gitops.proposal.Proposals.Revision;
import pivm.proxmox.ProxmoxException;

/** Merges open proposals in the local copy, to find their conflicts and their plans. */
record ProposalReviews(MergePreview preview) {

  Map<String, MergeCheck> check(List<OpenProposal> open) throws InterruptedException {
    RepositoryMirror mirror = preview.mirror();
    Map<String, MergeCheck> checks = new HashMap<>();
    Map<String, Commit> earlier = new LinkedHashMap<>();
    for (OpenProposal one : open) {
      try {
        Commit head = head(one.revision());
        Commit merged = OutgoingCommits.merged(mirror, mirror.known(one.revision().base()), head);
        List<String> rivals = new ArrayList<>();
        if (merged != null) {
          for (var other : earlier.entrySet()) {
            // A proposal that builds on another one already contains it.
            Commit theirs = Objects.requireNonNull(checks.get(other.getKey())).head();
            if (OutgoingCommits.conflict(mirror, other.getValue(), merged)
                && OutgoingCommits.conflict(mirror, theirs, head)) {
              rivals.add(other.getKey());
            }
          }
          earlier.put(one.id(), merged);
        }
        rivals.forEach(id -> Objects.requireNonNull(checks.get(id)).rivals().add(one.id()));
        checks.put(one.id(), new MergeCheck(head, merged != null, rivals));
      } catch (GitException unreadable) {
        // One such proposal must not hide the others. Its review gives the reason.
      }
    }
    return checks;
  }

  Review review(Revision revision) throws InterruptedException {
    ManifestPatch patch = ManifestPatch.NONE;
    try {
      Commit base = preview.mirror().known(revision.base());
      Commit head = head(revision);
      patch = ManifestPatch.of(preview.mirror(), base, head, preview.repository().below());
      Commit merged = OutgoingCommits.merged(preview.mirror(), base, head);
      return merged == null
          ? unplanned(patch, "its conflict has to be resolved first")
          : new Review(patch, preview.plan(base, merged), null);
    } catch (GitException unusable) {
      return unplanned(patch, unusable.reason());
    } catch (ProxmoxException unread) {
      return unplanned(patch, String.valueOf(unread.getMessage()));
    } catch (PivmException wrong) {
      return new Review(patch, null, wrong);
    }
  }

  private static Review unplanned(ManifestPatch patch, String reason) {
    return new Review(
        patch,
        null,
        new PivmException(ExitCode.FAILED, "There is no plan: " + PrintableText.ended(reason)));
  }

  private Commit head(Revision revision) throws GitException, InterruptedException {
    if (!revision.trusted()) {
      throw new GitException(
          GitException.Kind.UNUSABLE,
          "it comes from an outside contributor, so review it on the forge");
    }
    Commit known = preview.mirror().find(revision.head());
    return known == null ? preview.mirror().fetchOther(revision.ref()) : known;
  }
}
