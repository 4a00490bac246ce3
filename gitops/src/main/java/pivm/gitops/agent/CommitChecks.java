package pivm.gitops.agent;

import java.util.List;
import org.jspecify.annotations.Nullable;
import pivm.engine.workspace.Workspace;
import pivm.gitops.git.Commit;
import pivm.gitops.git.CommitManifests;
import pivm.gitops.git.GitException;
import pivm.gitops.git.RepositoryMirror;

/**
 * Checks a commit before it is applied: it must be a descendant of the applied commit, have an
 * allowed signature, and still contain manifests.
 */
final class CommitChecks {
  private final RepositorySettings repository;
  private final RepositoryMirror mirror;
  private final CommitManifests manifests;
  private final Workspace settings;

  CommitChecks(RepositorySettings repository, RepositoryMirror mirror, Workspace settings) {
    this.repository = repository;
    this.mirror = mirror;
    this.manifests = repository.manifests(mirror);
    this.settings = settings;
  }

  RepositoryMirror mirror() {
    return mirror;
  }

  CommitManifests manifests() {
    return manifests;
  }

  /** Returns the applied commit; null if it no longer exists in the local copy. */
  @Nullable CommitTree applied(AgentState state) throws InterruptedException, GitException {
    Commit commit = state.applied() == null ? null : mirror.find(state.applied());
    return commit == null ? null : tree(repository.proposed().with(mirror, commit, null));
  }

  /** An applied commit is kept in the local copy, even if the branch is rewritten. */
  void keep(Commit commit) throws GitException, InterruptedException {
    mirror.keep(commit);
  }

  private CommitTree tree(Commit commit) throws GitException, InterruptedException {
    return CommitTree.of(commit, manifests.of(commit, repository.below()), settings);
  }

  /**
   * Returns the newest commit if it may be applied.
   *
   * @throws CommitRefusal if a person has to check it first
   */
  CommitTree next(Commit head, AgentState state)
      throws CommitRefusal, GitException, InterruptedException {
    String from = state.accepted();
    boolean accepted = from != null && mirror.descends(head, from);
    String applied = state.applied();
    if (applied != null && !accepted && !mirror.descends(head, applied)) {
      throw new CommitRefusal(
          StatusSentence.of(
                  "Branch "
                      + repository.branch()
                      + " was rewritten: "
                      + head.title()
                      + " is not based on the applied commit "
                      + applied.substring(0, 7)
                      + ". Nothing was changed.")
              .typed(
                  " To continue from the new commit: "
                      + settings.command("gitops resume " + head.shortId())),
          List.of());
    }
    if (!repository.signers().allowsAnyone()) {
      signed(head);
    }
    try {
      boolean grown = applied != null && mirror.descends(head, applied);
      return tree(repository.proposed().with(mirror, head, grown ? applied : null));
    } catch (GitException unusable) {
      if (unusable.kind() != GitException.Kind.UNUSABLE) {
        throw unusable;
      }
      throw new CommitRefusal(
          StatusSentence.of(
              "Commit " + head.title() + " was not applied: " + unusable.reason() + "."),
          List.of());
    }
  }

  private void signed(Commit head) throws CommitRefusal, GitException, InterruptedException {
    try {
      mirror.signer(head, repository.signers());
    } catch (GitException unsigned) {
      if (unsigned.kind() != GitException.Kind.UNUSABLE) {
        throw unsigned;
      }
      throw new CommitRefusal(
          StatusSentence.of(
              "Commit " + head.title() + " was not applied: " + unsigned.reason() + "."),
          List.of());
    }
  }
}
