package pivm.gitops.proposal;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import pivm.engine.model.settings.GitKeys;
import pivm.gitops.agent.MergePreview;
import pivm.gitops.agent.RepositorySettings;
import pivm.gitops.forge.Forge;
import pivm.gitops.forge.Forge.Comment;
import pivm.gitops.forge.Forge.Pull;
import pivm.gitops.forge.ForgeDetector;
import pivm.gitops.git.Commit;
import pivm.gitops.git.GitException;
import pivm.gitops.git.ProposedCommits;
import pivm.gitops.git.SentBranch;
import pivm.gitops.proposal.Proposals.Open;

/** Lists the proposals that are waiting to be merged. */
final class OpenProposals {
  private static final int MOST = 30;

  /** Matches the summary line of a comment that {@link PlanComments} posted. */
  private static final Pattern ANSWER = Pattern.compile("(?m)^\\*\\*(.{1,200})\\*\\*$");

  /**
   * Reads the forge's pull requests if PIVM can log in to the forge; otherwise reads PIVM's own
   * branches.
   */
  static List<Open> of(MergePreview foresight) throws GitException, InterruptedException {
    Commit newest = foresight.newest();
    List<SentBranch> sent = SentBranch.open(foresight.mirror(), newest, MOST);
    RepositorySettings repository = foresight.repository();
    ProposedCommits asked = repository.proposed();
    String token = RepositorySettings.secret(foresight.settings(), GitKeys.FORGE_TOKEN);
    Forge forge =
        token == null
            ? null
            : ForgeDetector.find(
                repository.address(), foresight.settings().settings().text(GitKeys.FORGE), token);
    List<Open> open = new ArrayList<>();
    if (forge == null) {
      for (SentBranch one : sent) {
        String merging = ProposalDelivery.merging(repository.address(), one.name());
        open.add(
            new Open(
                one.commit().subject(),
                asked.by(one.commit()),
                one.commit().at(),
                "",
                null,
                merging,
                one.name()));
      }
      return open;
    }
    String login = forge.login();
    for (Pull pull : forge.pulls(repository.branch()).stream().limit(MOST).toList()) {
      SentBranch own =
          sent.stream()
              .filter(one -> one.commit().id().equals(pull.head()))
              .findFirst()
              .orElse(null);
      open.add(
          new Open(
              pull.title(),
              own == null ? "" : asked.by(own.commit()),
              own == null ? null : own.commit().at(),
              plan(forge.comments(pull.number()), login),
              pull.page(),
              pull.page(),
              ""));
    }
    return open;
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
