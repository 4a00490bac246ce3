package pivm.engine.manifests;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.engine.kinds.ManifestLocation;
import pivm.engine.kinds.ResourceKind;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.model.settings.SettingKey;
import pivm.engine.model.settings.SettingKeys;

/**
 * Finds the manifest files for one kind of resource.
 *
 * @param singleKind true if the command is only about this kind
 */
record ManifestSearch(Workspace workspace, ResourceKind<?> kind, boolean singleKind) {
  private static final String OPTION = "--manifest";

  /**
   * Settings files may be in the same folder as the manifests, but they don't declare any
   * resources.
   */
  private static final String SETTINGS = "variables";

  /** Returns the files that a command uses. */
  List<Path> files() {
    String own = kind.location().option();
    String named = own == null ? null : workspace.option(own);
    if (named != null) {
      return named(named);
    }
    List<Path> found = byOption();
    // If an update ran without its manifest, it would include the guests or nodes that the manifest
    // excludes.
    return found == null || (found.isEmpty() && !kind.planned()) ? configuredFiles() : found;
  }

  /**
   * Returns the files that {@code --manifest} names, or all manifest files in use if that option
   * wasn't given.
   */
  List<Path> inNamed() {
    List<Path> found = byOption();
    return found == null ? files() : found;
  }

  /** Returns null if the option wasn't given. */
  private @Nullable List<Path> byOption() {
    String named = workspace.option(OPTION);
    if (named == null) {
      return null;
    }
    Path place = workspace.directory().resolve(named);
    if (Files.isDirectory(place)) {
      return in(place);
    }
    return isMine(existing(place)) ? List.of(existing(place)) : List.of();
  }

  /** Uses the location in the settings if there is one, and otherwise the manifest folder. */
  List<Path> configuredFiles() {
    SettingKey setting = kind.location().setting();
    String set = setting == null ? null : workspace.settings().text(setting);
    boolean guests = kind.equals(ResourceKinds.GUESTS);
    if (set != null && !guests) {
      return named(set);
    }
    String general =
        workspace.option(OPTION) == null ? workspace.settings().text(SettingKeys.MANIFEST) : null;
    if (general == null) {
      return workspace.isNotSetUp() ? List.of() : in(workspace.manifests());
    }
    Path place = workspace.directory().resolve(general);
    if (!Files.isDirectory(place)) {
      Path file = existing(place);
      ResourceKind<?> found = recognized(file);
      if (guests ? found == null || kind.sharesManifest(found) : kind.sharesManifest(found)) {
        return List.of(file);
      }
    }
    // This setting names the guest manifest. The other manifests are in the same manifest
    // folder.
    Path tree = Workspace.treeAbove(place);
    return guests
        ? Files.isDirectory(place) ? in(place) : List.of()
        : in(tree == null ? workspace.manifests() : tree);
  }

  private List<Path> named(String path) {
    Path place = workspace.directory().resolve(path);
    return Files.isDirectory(place) ? in(place) : List.of(existing(place));
  }

  private static Path existing(Path place) {
    Path file = Files.exists(place) ? place : ManifestFile.find(place);
    if (file == null) {
      throw missing(place);
    }
    return file;
  }

  static PivmException missing(Path place) {
    return new PivmException(
        ExitCode.BAD_MANIFEST,
        "There is no manifest at " + place + ".",
        "pivm init creates a manifest folder; --manifest selects a manifest in another location.");
  }

  /**
   * If a file's content doesn't reveal its kind and only one kind was requested, the file is
   * assumed to be of that kind. If several kinds were requested, it is assumed to be a guest
   * manifest.
   */
  private boolean isMine(Path file) {
    ResourceKind<?> found = recognized(file);
    return found == null
        ? singleKind || kind.equals(ResourceKinds.GUESTS)
        : kind.sharesManifest(found);
  }

  private @Nullable ResourceKind<?> recognized(Path file) {
    return ResourceKinds.recognize(ManifestFile.stem(file), ManifestFile.text(workspace, file));
  }

  private List<Path> in(Path folder) {
    ManifestLocation location = kind.location();
    if (!location.severalFiles()) {
      Path file = ManifestFile.find(folder.resolve(location.path()));
      return file == null ? List.of() : List.of(file);
    }
    Path own = folder.resolve(location.folder());
    if (!Files.isDirectory(folder)) {
      throw missing(folder);
    }
    Path all = workspace.trusted(Files.isDirectory(own) ? own : folder);
    try (Stream<Path> files = Files.list(all)) {
      return files.filter(ManifestFile::isManifest).filter(this::isNoOther).sorted().toList();
    } catch (IOException unreadable) {
      throw new UncheckedIOException("the folder " + all + " can't be read", unreadable);
    }
  }

  private boolean isNoOther(Path file) {
    String stem = ManifestFile.stem(file);
    return !stem.equals(SETTINGS)
        && ResourceKinds.ALL.stream()
            .filter(other -> !other.equals(kind) && other.location().stem().equals(stem))
            .noneMatch(other -> isOf(other, file));
  }

  /** A guest manifest may have a name that suggests another kind, such as {@code pools.json}. */
  private boolean isOf(ResourceKind<?> other, Path file) {
    if (other.equals(ResourceKinds.FIREWALL)) {
      return other.equals(recognized(file));
    }
    return !ResourceKinds.COLLECTIONS.contains(other)
        || other.sharesManifest(ResourceKinds.recognize("", ManifestFile.text(workspace, file)));
  }
}
