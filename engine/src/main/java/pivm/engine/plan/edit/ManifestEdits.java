package pivm.engine.plan.edit;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.engine.connect.NewerKeys;
import pivm.engine.kinds.guest.restore.FormerNeeds;
import pivm.engine.manifests.AllManifests;
import pivm.engine.manifests.FileEdits;
import pivm.engine.manifests.ManifestEditLock;
import pivm.engine.manifests.SafeFile;
import pivm.engine.manifests.Workspace;
import pivm.engine.memory.ManifestVersion;
import pivm.engine.model.manifest.Finding;
import pivm.engine.model.manifest.Place;
import pivm.engine.model.manifest.edit.EntryEdit;
import pivm.engine.model.manifest.edit.ManifestChange;
import pivm.engine.model.plan.Obstacle;
import pivm.engine.model.plan.Step;
import pivm.engine.model.settings.FolderKeys;
import pivm.engine.model.settings.GitKeys;
import pivm.engine.plan.result.PreparedPlan;
import pivm.engine.plan.result.TextUndo;
import pivm.engine.run.progress.RunResult;

/** Updates the manifests after an action, so that applying them doesn't revert the action. */
public final class ManifestEdits {
  private final Workspace workspace;

  public ManifestEdits(Workspace workspace) {
    this.workspace = workspace;
  }

  /**
   * Edits a guest's manifest entry only if all of the guest's steps succeeded.
   *
   * @param result null if nothing had to be run
   */
  public void follow(PreparedPlan applied, @Nullable RunResult result) {
    try {
      // When a commit is applied, the manifests are only a copy, so any edit must be proposed in
      // git.
      if (applied.editsManifests() && workspace.settings().text(GitKeys.URL) == null) {
        write(applied, result);
      }
    } catch (IOException | UncheckedIOException unwritable) {
      throw new PivmException(
          ExitCode.PARTLY_DONE,
          unwritable,
          "The guests were changed, but a manifest can't be written: "
              + SafeFile.why(unwritable)
              + ". The next apply would repeat the changes that were just undone.",
          "Once the manifest is writable, run the same command again to update it.");
    }
  }

  private void write(PreparedPlan applied, @Nullable RunResult result) throws IOException {
    List<String> known = errors(workspace).stream().map(ManifestEdits::withoutPlace).toList();
    TextUndo texts = applied.texts();
    FileEdits written =
        ManifestEditLock.withLock(
            workspace,
            () -> {
              ManifestTexts edited = new ManifestTexts(workspace).apply(changes(applied, result));
              if (texts != null) {
                new TextReturn(texts).restore(edited, workspace, applied, result);
              }
              return edited.write(
                  ManifestVersion.Event.ofUndo(texts == null ? "" : texts.request()));
            });
    for (Path file : written.files()) {
      workspace.remark(
          workspace.relative(file)
              + " was reverted too."
              + (FolderKeys.commits(workspace.settings())
                  ? ""
                  : " Commit it, so that git agrees with the cluster."));
    }
    errors(workspace).stream()
        .filter(one -> !known.contains(withoutPlace(one)))
        .forEach(one -> workspace.remark("warning: correct this before you apply: " + one));
  }

  /** Returns the edits of the fields that have been reverted in the cluster. */
  public static List<ManifestChange> changes(PreparedPlan applied, @Nullable RunResult result) {
    SortedSet<Integer> left = left(applied, result);
    List<EntryEdit> edits =
        applied.edits(result).stream()
            .filter(edit -> !left.contains(edit.vmid()))
            .filter(edit -> !FormerNeeds.isEarly(edit, applied.edits(), left))
            .toList();
    List<ManifestChange> changes = new ArrayList<>();
    if (!edits.isEmpty()) {
      changes.add(new ManifestChange.EditEntries(edits));
    }
    changes.addAll(applied.objectEdits(result));
    return changes;
  }

  /**
   * Finds where the manifests contradict each other after an edit. That doesn't refuse the edit,
   * because some changes take two.
   */
  public static List<Finding> errors(Workspace workspace) {
    AllManifests all = manifests(workspace);
    return all == null ? List.of() : all.findings().stream().filter(Finding::isError).toList();
  }

  /** Returns null if a manifest can't be read, which must not prevent an edit of another. */
  public static @Nullable AllManifests manifests(Workspace workspace) {
    try {
      return AllManifests.read(workspace, NewerKeys.remembered(workspace));
    } catch (PivmException unreadable) {
      return null;
    }
  }

  static String withoutPlace(Finding error) {
    return error.subject() + ": " + Place.removeFrom(error.message());
  }

  /**
   * Tries the removal of entries before their guests are destroyed.
   *
   * @throws PivmException if the manifests would be invalid without them
   */
  public void requireRemovable(List<EntryEdit> edits) {
    if (edits.stream().noneMatch(edit -> edit.path().isEmpty())) {
      return;
    }
    new ManifestTexts(workspace).apply(List.of(new ManifestChange.EditEntries(edits)));
  }

  private static SortedSet<Integer> left(PreparedPlan applied, @Nullable RunResult result) {
    var left = new TreeSet<Integer>();
    applied.planned().plan().obstacles().stream()
        .map(Obstacle::vmid)
        .filter(Objects::nonNull)
        .forEach(left::add);
    Set<String> open = PreparedPlan.unfinished(result);
    left.addAll(applied.planned().plan().ofSteps(step -> open.contains(step.id()), Step::vmid));
    return left;
  }
}
