package pivm.engine.manager.order;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.engine.manager.connection.NewerKeys;
import pivm.engine.manager.edit.ManifestTexts;
import pivm.engine.memory.ManifestVersion;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.manifest.Place;
import pivm.engine.model.manifest.edit.ManifestChange;
import pivm.engine.observe.ObservationRequest;
import pivm.engine.workspace.FileEdits;
import pivm.engine.workspace.GuestManifests;
import pivm.engine.workspace.ManifestEditLock;
import pivm.engine.workspace.ManifestVersions;
import pivm.engine.workspace.SafeFile;
import pivm.engine.workspace.UserFiles;
import pivm.engine.workspace.Workspace;

/** A copy of the manifests with an order's edits, which can be written back. */
final class ManifestCopy implements AutoCloseable {

  private final ManifestFolder folder;
  private final ManifestFolder copy;
  private final SortedMap<String, String> before;
  private final SortedMap<String, String> changed = new TreeMap<>();

  private ManifestCopy(ManifestFolder folder) throws IOException {
    this.folder = folder;
    this.copy = folder.copy();
    this.before = copy.texts();
  }

  static ManifestCopy of(Workspace workspace) {
    try {
      return new ManifestCopy(ManifestFolder.of(workspace));
    } catch (IOException unusable) {
      throw failed(unusable);
    }
  }

  private static UncheckedIOException failed(IOException why) {
    return new UncheckedIOException("the manifests can't be copied: " + why.getMessage(), why);
  }

  Workspace workspace() {
    return copy.workspace();
  }

  /** Returns the {@linkplain ManifestTexts#notes notes} about the changes. */
  List<String> edit(List<ManifestChange> changes, Function<ObservationRequest, Inventory> cluster) {
    try {
      for (ManifestChange change : changes) {
        if (change instanceof ManifestChange.WriteFile(String path, _, _)) {
          take(path);
        }
      }
      ManifestTexts texts = new ManifestTexts(copy.workspace(), cluster).apply(changes);
      changed.putAll(texts.changed());
      changed.entrySet().removeIf(one -> one.getValue().equals(before.get(one.getKey())));
      for (var edited : changed.entrySet()) {
        SafeFile.write(copy.root().resolve(edited.getKey()), edited.getValue());
      }
      copy.scripts(folder.root());
      return texts.notes();
    } catch (IOException unusable) {
      throw failed(unusable);
    }
  }

  /** Adds the present text of a file that is to be written. */
  private void take(String path) throws IOException {
    UserFiles files = UserFiles.of(folder.workspace());
    try {
      files.requireInside(path);
    } catch (IOException outside) {
      throw ManifestTexts.refused(ExitCode.FAILED, outside.getMessage() + ".", "");
    }
    if (files.has(path)) {
      String text = files.exactText(path);
      before.put(path, text);
      SafeFile.write(copy.root().resolve(path), text);
    }
  }

  SortedMap<String, String> editedBefore() {
    var texts = new TreeMap<>(changed);
    texts.replaceAll((file, _) -> before.getOrDefault(file, ""));
    return texts;
  }

  List<String> lines() {
    List<String> lines = new ArrayList<>();
    changed.forEach((file, text) -> {
      lines.add(file + ":");
      lines.addAll(
          LineDiff.of(before.getOrDefault(file, "").lines().toList(), text.lines().toList()));
    });
    return lines;
  }

  List<String> newWarnings() {
    List<String> warnings = new ArrayList<>(warnings(copy.workspace()));
    if (!warnings.isEmpty()) {
      warnings.removeAll(warnings(folder.workspace()));
    }
    return warnings;
  }

  private static List<String> warnings(Workspace workspace) {
    return GuestManifests.of(workspace).read(NewerKeys.of(workspace)).findings().stream()
        .map(one -> one.subject() + ": " + Place.removeFrom(one.message()))
        .toList();
  }

  /** Implements {@link OrderDraft#declare}. */
  Runnable declare() throws IOException {
    var edits = new FileEdits();
    changed.forEach((name, text) -> edits.add(folder.root().resolve(name), before.get(name), text));
    return ManifestEditLock.withLock(
        folder.workspace(),
        () -> {
          try {
            new ManifestVersions(folder.workspace())
                .writing(
                    ManifestVersion.Event.of(ManifestVersion.Cause.DRAFT),
                    () -> {
                      edits.write();
                      return edits;
                    });
          } catch (SafeFile.Changed other) {
            throw new PivmException(
                ExitCode.FAILED,
                List.of(
                    folder.root().relativize(other.file())
                        + " has just changed. Nothing was done; try again."),
                other);
          }
          return () ->
              edits
                  .undo()
                  .forEach(left ->
                      warn(
                          folder.root().relativize(left)
                              + " still declares changes that were not applied"));
        });
  }

  private void warn(String warning) {
    folder.workspace().remark("warning: " + warning);
  }

  @Override
  public void close() {
    try {
      copy.delete();
    } catch (IOException left) {
      warn(copy.root() + " can't be deleted");
    }
  }
}
