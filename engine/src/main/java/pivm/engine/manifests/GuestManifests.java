package pivm.engine.manifests;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.model.manifest.DesiredState;
import pivm.engine.model.manifest.edit.EntryEdit;
import pivm.engine.model.manifest.edit.ManifestEditor;
import pivm.engine.model.manifest.edit.NewGuestDefaults;
import pivm.engine.model.manifest.read.ManifestReader;
import pivm.engine.model.manifest.read.NamedGuests;
import pivm.engine.model.manifest.read.ReadManifest;
import pivm.engine.model.manifest.schema.KnownKeys;

/** The files that declare a workspace's guests. */
public final class GuestManifests {
  public static final String FOLDER = ResourceKinds.GUESTS.location().folder();
  public static final String FILE = ResourceKinds.GUESTS.location().fileName();

  private final Workspace workspace;
  private final ManifestFile<DesiredState> manifest;

  private GuestManifests(Workspace workspace) {
    this.workspace = workspace;
    this.manifest = ManifestFile.of(workspace, ResourceKinds.GUESTS);
  }

  /**
   * @throws PivmException if a named file does not exist, or another user can write to it
   */
  public static GuestManifests of(Workspace workspace) {
    return new GuestManifests(workspace);
  }

  public List<Path> files() {
    return manifest.files();
  }

  /**
   * Returns the file that declares a guest; null if there is none.
   *
   * @throws PivmException if one of the files isn't a manifest
   */
  public @Nullable Path declaring(int vmid) {
    for (Path file : files()) {
      if (declares(file, vmid)) {
        return file;
      }
    }
    return null;
  }

  private boolean declares(Path file, int vmid) {
    return !declared(file, ManifestFile.text(workspace, file), new TreeSet<>(List.of(vmid)))
        .isEmpty();
  }

  /**
   * Returns which of the given guests are declared in a file's text.
   *
   * @throws PivmException if the text isn't a manifest
   */
  public SortedSet<Integer> declared(Path file, String text, SortedSet<Integer> vmids) {
    try {
      return ManifestEditor.declared(text, vmids);
    } catch (IllegalArgumentException noManifest) {
      throw new PivmException(
          ExitCode.BAD_MANIFEST,
          noManifest,
          workspace.relative(file) + ": " + noManifest.getMessage() + ".",
          "Nothing was changed. Check again with: pivm validate");
    }
  }

  /**
   * Returns the file to which new entries are added.
   *
   * @throws PivmException if it is a part of PIVM's sources and declares no guests yet
   */
  public Path main() {
    if (workspace.borrowsSources() && named().isEmpty()) {
      throw new PivmException(
          ExitCode.BAD_MANIFEST,
          "There is no manifest folder here. Nothing was changed.",
          "Create one: pivm init infra && cd infra");
    }
    return first();
  }

  /**
   * Returns the file to which new entries would be added, even if {@link #main} would reject that
   * file.
   */
  public Path first() {
    for (Path file : files()) {
      if (file.endsWith(FILE)) {
        return file;
      }
    }
    return files().isEmpty()
        ? workspace.directory().resolve(FOLDER).resolve(FILE)
        : files().getFirst();
  }

  /**
   * Simplifies edits so that they don't repeat values that a profile or the defaults already
   * define.
   */
  public static List<EntryEdit> simplify(Workspace workspace, List<EntryEdit> edits, KnownKeys keys)
      throws IOException {
    if (edits.isEmpty()) {
      return edits;
    }
    List<EntryEdit> without =
        edits.stream().filter(edit -> !edit.path().isEmpty()).map(EntryEdit::without).toList();
    List<ManifestReader.Source> sources = new ArrayList<>();
    for (Path file : of(workspace).files()) {
      sources.add(
          new ManifestReader.Source(
              workspace.relative(file), EntryEdit.apply(SafeFile.read(file), without)));
    }
    DesiredState inherited = workspace.parseGuests(sources, keys).value();
    return edits.stream().map(edit -> edit.simplify(inherited)).toList();
  }

  /** Reads all files and collects their errors and warnings. */
  public ReadManifest<DesiredState> read(KnownKeys keys) {
    return manifest.read(keys);
  }

  /** Scans the files for VMIDs without parsing the files, so the result is only approximate. */
  public SortedSet<Integer> named() {
    var named = new TreeSet<Integer>();
    files().forEach(file -> named.addAll(NamedGuests.in(ManifestFile.text(workspace, file))));
    return named;
  }

  /** Returns the scripts that entries can refer to. */
  UserFiles userFiles() {
    return UserFiles.forManifest(workspace, first());
  }

  /**
   * Returns the declared guests, and reports any warnings.
   *
   * @param keys the config keys that a guest can have
   * @throws PivmException if a manifest has errors; the message lists them all
   */
  public static DesiredState desired(Workspace workspace, KnownKeys keys) {
    return ManifestFile.of(workspace, ResourceKinds.GUESTS).value(keys);
  }

  /** Returns the defaults of the manifest that new guests are added to. */
  public NewGuestDefaults defaults() {
    Path file = main();
    return NewGuestDefaults.in(Files.exists(file) ? ManifestFile.text(workspace, file) : "[]");
  }
}
