package pivm.gitops.proposal;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.TextDigest;
import pivm.engine.model.settings.GitKeys;
import pivm.gitops.agent.MergePreview;
import pivm.gitops.agent.RepositorySettings;
import pivm.gitops.forge.Forge;
import pivm.gitops.forge.Forge.Comment;
import pivm.gitops.forge.Forge.PullRequest;
import pivm.gitops.forge.ForgeDetector;
import pivm.gitops.git.Commit;
import pivm.gitops.git.GitException;
import pivm.gitops.git.ProposedCommits;
import pivm.gitops.git.SentBranch;
import pivm.gitops.proposal.Proposals.OpenProposal;

/** Lists the proposals that are waiting to be merged. */
final class OpenProposals {
  private static final int MOST = 30;

  /** Matches the summary line of a comment that {@link PlanComments} posted. */
  private static final Pattern ANSWER = Pattern.compile("(?m)^\\*\\*(.{1,200})\\*\\*$");

  /**
   * Reads the forge's pull requests if PIVM can log in to the forge; otherwise reads PIVM's own
   * branches.
   */
  static List<OpenProposal> of(MergePreview preview) throws GitException, InterruptedException {
    Commit newest = preview.newest();
    List<SentBranch> sent = SentBranch.open(preview.mirror(), newest, MOST);
    RepositorySettings repository = preview.repository();
    ProposedCommits asked = repository.proposed();
    String token = RepositorySettings.secret(preview.settings(), GitKeys.FORGE_TOKEN);
    Forge forge =
        token == null
            ? null
            : ForgeDetector.find(
                repository.address(), preview.settings().settings().text(GitKeys.FORGE), token);
    List<OpenProposal> open = new ArrayList<>();
    if (forge == null) {
      for (SentBranch one : sent) {
        String merging = ProposalDelivery.merging(repository.address(), one.name());
        open.add(
            new OpenProposal(
                one.commit().subject(),
                asked.by(one.commit()),
                one.commit().at(),
                "",
                null,
                merging,
                TextDigest.of(one.name(), 6),
                new Proposals.Revision(
                    newest.id(), one.commit().id(), "refs/heads/" + one.name(), true)));
      }
      return open;
    }
    String login = forge.login();
    for (PullRequest request : forge.pulls(repository.branch()).stream().limit(MOST).toList()) {
      SentBranch own =
          sent.stream()
              .filter(one -> one.commit().id().equals(request.head()))
              .findFirst()
              .orElse(null);
      open.add(
          new OpenProposal(
              request.title(),
              own == null ? "" : asked.by(own.commit()),
              own == null ? null : own.commit().at(),
              plan(forge.comments(request.number()), login),
              request.page(),
              request.page(),
              Long.toString(request.number()),
              new Proposals.Revision(newest.id(), request.head(), request.ref(), request.own())));
    }
    return open;
  }

  /** Returns the requester's open proposal with the same files as a commit; null if none has. */
  static Proposals.@Nullable SentProposal same(
      MergePreview preview, Commit commit, String requester)
      throws GitException, InterruptedException {
    for (SentBranch sent : SentBranch.open(preview.mirror(), preview.newest(), MOST)) {
      if (preview.repository().proposed().by(sent.commit()).equals(requester)
          && preview.mirror().difference(sent.commit(), commit).isEmpty()) {
        // A branch outlasts a pull request that was closed.
        for (OpenProposal open : of(preview)) {
          if (open.revision().head().equals(sent.commit().id())) {
            return new Proposals.SentProposal(
                sent.name(), preview.repository().branch(), open.page(), open.merging());
          }
        }
      }
    }
    return null;
  }

  /** Returns the plan from PIVM's own comment. */
  private static String plan(List<Comment> comments, String login) {
    for (Comment one : comments) {
      if (one.author().equals(login) && one.text().startsWith("<!-- pivm ")) {
        Matcher answer = ANSWER.matcher(one.text().replace("\r\n", "\n"));
        return answer.find() ? answer.group(1) : "";
      }
    }
    return "";
  }

  private OpenProposals() {}
}
