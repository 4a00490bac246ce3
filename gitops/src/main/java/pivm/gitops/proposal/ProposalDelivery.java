package pivm.gitops.proposal;

import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.engine.manifests.StateFolder;
import pivm.engine.manifests.Workspace;
import pivm.engine.model.settings.GitKeys;
import pivm.gitops.agent.MergePreview;
import pivm.gitops.agent.RepositorySettings;
import pivm.gitops.forge.Forge;
import pivm.gitops.forge.ForgeDetector;
import pivm.gitops.git.Commit;
import pivm.gitops.git.GitAccess;
import pivm.gitops.git.GitException;
import pivm.gitops.git.OutgoingCommits;
import pivm.gitops.git.RepositoryAddress;

/**
 * Sends proposals using a token or an ssh key. The token or key must not be able to change the
 * watched branch, unless the cluster allows merging.
 *
 * @param forge the forge that shows the proposals; null if the forge is unknown
 */
public record ProposalDelivery(
    OutgoingCommits outgoing, String into, @Nullable Forge forge, boolean merges) {

  /**
   * @throws PivmException if the settings contain no login with write access
   */
  public static ProposalDelivery of(MergePreview preview)
      throws GitException, InterruptedException {
    Workspace settings = preview.settings();
    RepositorySettings repository = preview.repository();
    RepositoryAddress address = repository.address();
    String token = RepositorySettings.secret(settings, GitKeys.FORGE_TOKEN);
    Forge forge =
        token == null
            ? null
            : ForgeDetector.find(address, settings.settings().text(GitKeys.FORGE), token);
    Path key = key(settings);
    boolean byKey = token == null && address.ssh();
    if ((token == null && address.https()) || (byKey && !Files.exists(key))) {
      throw new PivmException(
          ExitCode.NOT_PERMITTED,
          "PIVM can't open proposals in "
              + address.name()
              + " yet, because its login is read-only.",
          "To give it write access: pivm gitops connect"
              + (byKey ? "" : " --forge-token file:PATH"));
    }
    var access = new GitAccess(key, repository.access().knownHosts(), token);
    return new ProposalDelivery(
        new OutgoingCommits(preview.mirror(), forge == null ? address : forge.address(), access),
        repository.branch(),
        forge,
        ProposalMerges.obstacle(settings).isEmpty() && (token == null || forge != null));
  }

  /** Returns the ssh key that is used to push proposals when no token is configured. */
  public static Path key(Workspace settings) {
    String named = settings.settings().text(GitKeys.PUSH_KEY);
    return named == null
        ? StateFolder.of(settings).resolve("gitops").resolve("proposals-key")
        : Path.of(named);
  }

  /**
   * Verifies that this login can't change the watched branch without a person's approval.
   *
   * @param head the watched branch's newest commit
   * @throws PivmException if it could
   * @throws GitException if it has no write access at all
   */
  public void check(Commit head) throws GitException, InterruptedException {
    if (merges && (forge == null || !forge.administers())) {
      return;
    }
    String tooMuch =
        forge != null
            ? forge.tooMuch(into)
            : !outgoing.address().host().isEmpty() && outgoing.mayWrite(into, head)
                ? "it can push to " + into
                : null;
    if (tooMuch != null) {
      throw new PivmException(
          ExitCode.NOT_PERMITTED,
          "This login could change the cluster without a person's approval: " + tooMuch + ".",
          (forge == null
                  ? "Branch "
                  : "PIVM's user must have no more than write access, and branch ")
              + into
              + " must be protected: block direct pushes, and require one approval before a merge.");
    }
  }

  /** Sends a commit as a separate branch, and opens a pull request. */
  Proposals.SentProposal send(Commit commit, String branch, String text)
      throws GitException, InterruptedException {
    String opens = outgoing.send(commit, branch);
    return new Proposals.SentProposal(
        branch,
        into,
        forge == null ? null : forge.open(branch, into, commit.subject(), text).page(),
        opens == null ? merging(outgoing.address(), branch) : opens);
  }

  /** Returns the command that merges the branch, for repositories without a known forge. */
  static String merging(RepositoryAddress address, String branch) {
    boolean folder =
        address.host().isEmpty() && Files.isDirectory(Path.of(address.path()).resolve(".git"));
    return folder
        ? "git -C " + address.path() + " merge " + branch
        : "git fetch && git merge origin/" + branch;
  }
}
