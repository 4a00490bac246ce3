package pivm.gitops.agent;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.engine.connect.NewerKeys;
import pivm.engine.kinds.ResourceKind;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.kinds.guest.EntryErrors;
import pivm.engine.manifests.AllManifests;
import pivm.engine.manifests.ManifestFile;
import pivm.engine.manifests.Workspace;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.UnreadPart;
import pivm.engine.model.manifest.DesiredState;
import pivm.engine.model.manifest.Finding;
import pivm.engine.model.manifest.schema.KnownKeys;
import pivm.engine.model.plan.CountedNouns;
import pivm.engine.model.settings.GitKeys;
import pivm.gitops.git.Commit;

/**
 * A commit with its manifests, ready for planning.
 *
 * @param workspace reads manifests only from the commit, and settings only from outside the
 *     repository
 */
record CommitTree(Commit commit, Path folder, Workspace workspace) {

  /**
   * @param settings the workspace whose settings name the repository
   */
  static CommitTree of(Commit commit, Path folder, Workspace settings) {
    String variables = Objects.requireNonNullElse(settings.option("--variables"), "variables.json");
    Path file = settings.directory().resolve(variables);
    Workspace workspace =
        settings.at(
            folder, Map.of("--variables", file.toString(), "--manifest", folder.toString()));
    return new CommitTree(commit, folder, workspace);
  }

  /** True for a workspace that {@link #of} has made, and for a stored plan's copy of one. */
  static boolean isReadBy(Workspace workspace) {
    return workspace.directory().toString().equals(workspace.option("--manifest"))
        && workspace.settings().text(GitKeys.URL) != null;
  }

  /**
   * Returns the declared guests.
   *
   * @throws CommitRefusal if any manifest has an error
   */
  DesiredState declared() throws CommitRefusal {
    return declared(NewerKeys.of(workspace));
  }

  /** True if the commit declares anything of a kind. */
  <T> boolean declares(ResourceKind<T> kind) {
    return !kind.format()
        .isEmpty()
        .test(ManifestFile.of(workspace, kind).read(KnownKeys.builtIn()).value());
  }

  /**
   * This variant is for the previous commit, and returns null if that commit can't be read. A newer
   * version of PIVM may find an error in the previous commit, and that error must not block the
   * commit that corrects it.
   */
  @Nullable DesiredState declaredIfValid() {
    try {
      return declared();
    } catch (CommitRefusal unreadable) {
      return null;
    }
  }

  /**
   * This variant also takes the config keys that Proxmox is known to support.
   *
   * @throws CommitRefusal if any manifest has an error
   */
  DesiredState declared(KnownKeys keys) throws CommitRefusal {
    try {
      AllManifests all = AllManifests.read(workspace, keys);
      List<Finding> errors = all.findings().stream().filter(Finding::isError).distinct().toList();
      if (!errors.isEmpty()) {
        throw wrong(errors);
      }
      ManifestFile.check(workspace, all.findings());
      return all.value(ResourceKinds.GUESTS);
    } catch (PivmException unreadable) {
      throw new CommitRefusal(
          StatusSentence.of(
              "Commit " + commit.title() + " was not applied: its manifests can't be read."),
          unreadable.lines());
    }
  }

  /**
   * Finds errors that only show up when the manifests are compared with existing guests.
   *
   * @param before the manifests in force until now; null for none
   * @param inventory an inventory with the configuration of the guests concerned
   * @throws CommitRefusal if there is an error
   * @throws PivmException if the guests can't be read now
   */
  void check(@Nullable DesiredState before, DesiredState now, Inventory inventory)
      throws CommitRefusal {
    EntryErrors found = EntryErrors.in(before, now, inventory);
    if (!found.errors().isEmpty()) {
      throw wrong(found.errors());
    }
    for (UnreadPart one : found.unseen()) {
      throw new PivmException(
          ExitCode.FAILED,
          "its manifests can't be checked yet: " + one.subject() + ", " + one.reason() + ".");
    }
  }

  /** The status message states the first error, and the status details give its location. */
  private CommitRefusal wrong(List<Finding> errors) {
    Finding first = errors.getFirst();
    int more = errors.size() - 1;
    return new CommitRefusal(
        StatusSentence.of(
            "Commit "
                + commit.title()
                + " was not applied: "
                + (first.subject().isEmpty() ? "" : first.subject() + ": ")
                + first.message().replaceFirst("(?<![.?])$", ".")
                + (more == 0 ? "" : " " + CountedNouns.of(more, "more error") + ".")),
        errors.stream().map(Finding::toString).toList());
  }
}
