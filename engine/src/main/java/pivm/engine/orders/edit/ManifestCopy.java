package pivm.engine.orders.edit;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.engine.connect.NewerKeys;
import pivm.engine.kinds.ResourceKind;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.kinds.network.NetworkOptions;
import pivm.engine.manifests.FileEdits;
import pivm.engine.manifests.GuestManifests;
import pivm.engine.manifests.ManifestEditLock;
import pivm.engine.manifests.ManifestVersions;
import pivm.engine.manifests.SafeFile;
import pivm.engine.manifests.UserFiles;
import pivm.engine.manifests.Workspace;
import pivm.engine.memory.ManifestParts;
import pivm.engine.memory.ManifestVersion;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.manifest.Place;
import pivm.engine.model.manifest.edit.ManifestChange;
import pivm.engine.model.plan.RequestedFields;
import pivm.engine.observe.ObservationRequest;
import pivm.engine.plan.edit.ManifestDifference;
import pivm.engine.plan.edit.ManifestTexts;
import pivm.engine.plan.stored.Edit;
import pivm.engine.request.Request;

/** A copy of the manifests with an order's edits, which can be written back. */
public final class ManifestCopy implements AutoCloseable {

  private final ManifestFolder folder;
  private final ManifestFolder copy;
  private final SortedMap<String, String> before;
  private final SortedMap<String, String> changed = new TreeMap<>();
  private List<ManifestChange> changes = List.of();

  private ManifestCopy(ManifestFolder folder) throws IOException {
    this.folder = folder;
    this.copy = folder.copy();
    this.before = copy.texts();
  }

  public static ManifestCopy of(Workspace workspace) {
    try {
      return new ManifestCopy(ManifestFolder.of(workspace));
    } catch (IOException unusable) {
      throw failed(unusable);
    }
  }

  private static UncheckedIOException failed(IOException why) {
    return new UncheckedIOException("the manifests can't be copied: " + why.getMessage(), why);
  }

  /** Copies the manifests, edits the copy, and warns of what won't have an effect. */
  public static ManifestCopy of(
      Workspace workspace,
      List<ManifestChange> changes,
      Function<ObservationRequest, Inventory> cluster) {
    ManifestCopy copy = of(workspace);
    try {
      copy.edit(changes, cluster).forEach(note -> copy.warn(note + "."));
      return copy;
    } catch (RuntimeException refused) {
      copy.close();
      throw refused;
    }
  }

  public List<ManifestChange> changes() {
    return changes;
  }

  /**
   * Returns the fields that the edit may change in Proxmox.
   *
   * @param named what was asked for, which counts even if the entries already have these values
   */
  public RequestedFields requested(List<Edit> named) {
    return RequestedChanges.fields(
        named, ManifestDifference.between(folder.workspace(), workspace()));
  }

  /**
   * Returns the request that applies the edit and nothing else; null if there is nothing to apply.
   */
  public Request.@Nullable Reconcile request(List<Edit> named, NetworkOptions network) {
    RequestedFields fields = requested(named);
    var kinds = new TreeSet<ResourceKind<?>>(ResourceKinds.planned());
    kinds.removeIf(kind -> !fields.has(kind.object()));
    return kinds.isEmpty()
        ? null
        : new Request.Reconcile(kinds, fields.guests(), network).only(fields);
  }

  public Workspace workspace() {
    return copy.workspace();
  }

  /** Returns the {@linkplain ManifestTexts#notes notes} about the changes. */
  public List<String> edit(
      List<ManifestChange> changes, Function<ObservationRequest, Inventory> cluster) {
    try {
      for (ManifestChange change : changes) {
        if (change instanceof ManifestChange.WriteFile(String path, _, _)) {
          take(path);
        }
      }
      this.changes = List.copyOf(changes);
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

  public SortedMap<String, String> editedBefore() {
    var texts = new TreeMap<>(changed);
    texts.replaceAll((file, _) -> before.getOrDefault(file, ""));
    return texts;
  }

  public List<String> lines() {
    List<String> lines = new ArrayList<>();
    changed.forEach((file, text) -> {
      lines.add(file + ":");
      lines.addAll(
          LineDiff.of(before.getOrDefault(file, "").lines().toList(), text.lines().toList()));
    });
    return lines;
  }

  public List<String> newWarnings() {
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

  /**
   * Writes the edit to the real manifests, which also works once the copy is closed.
   *
   * @return the action that takes it back
   * @throws PivmException if one of the edited entries has changed since it was copied
   */
  public Runnable declare() throws IOException {
    return ManifestEditLock.withLock(
        folder.workspace(),
        () -> {
          var edits = new FileEdits();
          List<Runnable> back = new ArrayList<>();
          for (var edited : changed.entrySet()) {
            String name = edited.getKey();
            String present = text(name);
            String text = repeated(name, before.get(name), edited.getValue(), present);
            if (text == null) {
              throw new PivmException(
                  ExitCode.FAILED, name + " has just changed. Nothing was done; try again.");
            }
            edits.add(folder.root().resolve(name), present, text);
            back.add(() -> takeBack(name, text, present));
          }
          new ManifestVersions(folder.workspace())
              .writing(
                  ManifestVersion.Event.of(ManifestVersion.Cause.DRAFT),
                  () -> {
                    edits.write();
                    return edits;
                  });
          return () -> back.reversed().forEach(Runnable::run);
        });
  }

  private void takeBack(String name, String written, @Nullable String earlier) {
    // An interrupted thread gets no file lock.
    boolean interrupted = Thread.interrupted();
    boolean done;
    try {
      done =
          ManifestEditLock.withLock(
              folder.workspace(),
              () -> {
                String present = text(name);
                String text = repeated(name, written, earlier, present);
                if (text == null && !written.equals(present)) {
                  return false;
                }
                var edits = new FileEdits();
                edits.add(folder.root().resolve(name), present, text);
                edits.write();
                return true;
              });
    } catch (IOException | PivmException unwritable) {
      done = false;
    }
    if (interrupted) {
      Thread.currentThread().interrupt();
    }
    if (!done) {
      warn(name + " still declares changes that were not applied");
    }
  }

  /**
   * Returns a file's present text with an edit, which may have been made before others edited other
   * entries; null if it doesn't fit any more. A null text stands for no file.
   */
  private static @Nullable String repeated(
      String name, @Nullable String from, @Nullable String to, @Nullable String present) {
    if (Objects.equals(from, present)) {
      return to;
    }
    return from == null || to == null || present == null
        ? null
        : ManifestParts.merged(name, from, to, present);
  }

  private @Nullable String text(String name) throws IOException {
    Path file = folder.root().resolve(name);
    return Files.exists(file) ? SafeFile.read(file) : null;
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
