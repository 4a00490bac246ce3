package pivm.gitops.agent;

import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import pivm.engine.manifests.Workspace;
import pivm.engine.model.manifest.DesiredState;
import pivm.engine.model.plan.CountedNouns;
import pivm.engine.model.plan.ObjectKind;
import pivm.engine.model.plan.RequestedFields;
import pivm.engine.model.plan.RequestedFields.CommitPart;
import pivm.engine.plan.edit.ManifestDifference;
import pivm.engine.plan.edit.UnplannedEdits;
import pivm.gitops.git.Commit;
import pivm.gitops.git.CommitManifests;
import pivm.gitops.git.GitException;
import pivm.gitops.git.RepositoryMirror;

/**
 * Checks a commit before it is applied: it must be a descendant of the applied commit, have an
 * allowed signature, and still contain manifests.
 */
final class CommitChecks {
  /** Each commit that is examined has to be checked out. */
  private static final int MOST_PARTS = 20;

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
    return find(state.applied());
  }

  @Nullable CommitTree find(@Nullable String id) throws InterruptedException, GitException {
    Commit commit = id == null ? null : mirror.find(id);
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
   * @param applied the commit that it has to descend from; null for none
   * @throws CommitRefusal if a person has to check it first
   */
  CommitTree next(Commit head, @Nullable String applied, AgentState state)
      throws CommitRefusal, GitException, InterruptedException {
    String from = state.accepted();
    boolean accepted = from != null && mirror.descends(head, from);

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
      throw refusal(head, unusable);
    }
  }

  /**
   * Returns the fields that the new commits touch, each with its commit. That includes guests'
   * fields that one commit changes and a later one sets back: a guest may have the value from in
   * between.
   *
   * @param all the difference between the two commits
   */
  RequestedFields touched(
      @Nullable CommitTree before, CommitTree next, DesiredState now, RequestedFields all)
      throws GitException, InterruptedException {
    List<Commit> line =
        before == null
            ? List.of()
            : mirror.firstParents(before.commit().id(), next.commit(), MOST_PARTS);
    List<CommitPart> parts = new ArrayList<>();
    CommitTree later = next;
    RequestedFields rest = all;
    for (Commit commit : line.stream().skip(1).toList()) {
      CommitTree earlier = usable(commit);
      if (before != null && earlier != null) {
        parts.addFirst(
            new CommitPart(
                later.commit().id(),
                ManifestDifference.between(earlier.workspace(), later.workspace())));
        later = earlier;
      }
    }
    if (before != null && !later.equals(next)) {
      rest = ManifestDifference.between(before.workspace(), later.workspace());
    }
    parts.addFirst(new CommitPart(later.commit().id(), rest));
    var guests =
        new TreeMap<>(
            parts.stream()
                .map(CommitPart::fields)
                .reduce(RequestedFields.NONE, RequestedFields::and)
                .objects(ObjectKind.GUESTS));
    guests.replaceAll((_, fields) -> fields.alwaysDeclared());
    guests
        .entrySet()
        .removeIf(
            one -> one.getValue().isEmpty() || now.guest(Integer.parseInt(one.getKey())) == null);
    RequestedFields touched = all.and(RequestedFields.of(ObjectKind.GUESTS, guests));
    return touched.withCommitsOf(touched.from(parts));
  }

  /** Returns the fields in which a commit differs from any of the given ones. */
  RequestedFields differences(List<String> commits, CommitTree next)
      throws GitException, InterruptedException {
    RequestedFields all = RequestedFields.NONE;
    for (String id : commits) {
      Commit found = mirror.find(id);
      CommitTree earlier = found == null ? null : usable(found);
      if (earlier != null) {
        all = all.and(ManifestDifference.between(earlier.workspace(), next.workspace()));
      }
    }
    return all.isEmpty() ? all : all.from(List.of(new CommitPart(next.commit().id(), all)));
  }

  /** Returns null for a commit that has errors; its changes count for the commit that mends it. */
  private @Nullable CommitTree usable(Commit commit) throws InterruptedException {
    try {
      CommitTree tree = tree(commit);
      return tree.declaredIfValid() == null ? null : tree;
    } catch (GitException unusable) {
      return null;
    }
  }

  /**
   * A promise would bind no commit if a commit could delete it.
   *
   * @throws CommitRefusal if one is dropped or weakened after the last commit that a person
   *     accepted
   */
  void keepsPromises(CommitTree before, CommitTree next, AgentState state)
      throws CommitRefusal, GitException, InterruptedException {
    String id = state.accepted();
    CommitTree accepted = id != null && mirror.descends(next.commit(), id) ? find(id) : null;
    List<String> dropped = UnplannedEdits.droppedPromises(before.workspace(), next.workspace());
    if (accepted != null
        && accepted.declaredIfValid() != null
        && UnplannedEdits.droppedPromises(accepted.workspace(), next.workspace()).isEmpty()) {
      return;
    }
    if (!dropped.isEmpty()) {
      throw new CommitRefusal(
          StatusSentence.of(
                  "Commit "
                      + next.commit().title()
                      + " drops or weakens "
                      + CountedNouns.of(dropped.size(), "promise")
                      + ", so a person has to accept it. Nothing was changed.")
              .typed(
                  " If that is intended: "
                      + settings.command("gitops resume " + next.commit().shortId())),
          dropped);
    }
  }

  private void signed(Commit head) throws CommitRefusal, GitException, InterruptedException {
    try {
      mirror.signer(head, repository.signers());
    } catch (GitException unsigned) {
      throw refusal(head, unsigned);
    }
  }

  /**
   * @throws GitException the given one, unless the commit itself is at fault
   */
  private static CommitRefusal refusal(Commit head, GitException cause) throws GitException {
    if (cause.kind() != GitException.Kind.UNUSABLE) {
      throw cause;
    }
    return new CommitRefusal(
        StatusSentence.of("Commit " + head.title() + " was not applied: " + cause.reason() + "."),
        List.of());
  }
}
