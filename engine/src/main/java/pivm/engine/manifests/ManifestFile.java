package pivm.engine.manifests;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.engine.kinds.ResourceKind;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.model.manifest.Finding;
import pivm.engine.model.manifest.read.ManifestContext;
import pivm.engine.model.manifest.read.ManifestReader;
import pivm.engine.model.manifest.read.ReadManifest;
import pivm.engine.model.manifest.schema.KnownKeys;
import pivm.engine.report.SameReasons;

/**
 * The manifest of one kind of resource in a workspace: usually a single file, although guests can
 * be declared in several files. PIVM uses the location from the command line options if there is
 * one, then the location from the settings, and otherwise looks in the manifest folder. A file is
 * only read if no other user can write to it.
 */
public final class ManifestFile<T> {
  private static final List<String> EXTENSIONS = List.of(".json", ".yaml", ".yml");

  private final Workspace workspace;
  private final ResourceKind<T> kind;
  private final List<Path> files;
  private boolean selfContained = true;

  /**
   * The declared resources, together with the text that they were read from.
   *
   * @param sources null if the result depends on more than this text, such as a script
   */
  public record Declared<T>(T value, @Nullable List<ManifestReader.Source> sources) {}

  private ManifestFile(Workspace workspace, ResourceKind<T> kind, List<Path> files) {
    this.workspace = workspace;
    this.kind = kind;
    this.files =
        workspace
            .supposed()
            .manifests(
                kind,
                files.stream()
                    .map(file -> ManifestSize.checked(workspace, workspace.trusted(file)))
                    .toList());
  }

  /**
   * Finds the manifest of a kind, for commands that use several kinds.
   *
   * @throws PivmException if a named file doesn't exist, or another user can write to it
   */
  public static <T> ManifestFile<T> of(Workspace workspace, ResourceKind<T> kind) {
    return new ManifestFile<>(workspace, kind, new ManifestSearch(workspace, kind, false).files());
  }

  /**
   * Finds the manifest of a kind, for commands that only use that kind. For these commands, {@code
   * --manifest} specifies the file.
   *
   * @throws PivmException if a named file doesn't exist, or another user can write to it
   */
  public static <T> ManifestFile<T> forSingleKind(Workspace workspace, ResourceKind<T> kind) {
    return new ManifestFile<>(workspace, kind, new ManifestSearch(workspace, kind, true).files());
  }

  /**
   * Finds the manifests of all kinds. If {@code --manifest} names a file or folder, only the
   * manifests in that file or folder are returned.
   *
   * @throws PivmException if a named file does not exist, or another user can write to it
   */
  public static List<ManifestFile<?>> all(Workspace workspace) {
    List<ManifestFile<?>> all = new ArrayList<>();
    for (ResourceKind<?> kind : ResourceKinds.ALL) {
      all.add(inNamed(workspace, kind));
    }
    return all;
  }

  /** Finds the manifest of a kind, even if the command only names manifests of other kinds. */
  static <T> ManifestFile<T> inForce(Workspace workspace, ResourceKind<T> kind) {
    var search = new ManifestSearch(workspace, kind, false);
    List<Path> named = search.files();
    return new ManifestFile<>(workspace, kind, named.isEmpty() ? search.configuredFiles() : named);
  }

  private static <T> ManifestFile<T> inNamed(Workspace workspace, ResourceKind<T> kind) {
    return new ManifestFile<>(
        workspace, kind, new ManifestSearch(workspace, kind, false).inNamed());
  }

  /**
   * Finds the file at the given path, with either a JSON or a YAML extension; returns null if
   * neither exists.
   */
  static @Nullable Path find(Path json) {
    for (String extension : EXTENSIONS) {
      Path file = json.resolveSibling(stem(json) + extension);
      if (Files.isRegularFile(file)) {
        return file;
      }
    }
    return null;
  }

  static boolean isManifest(Path file) {
    return EXTENSIONS.stream().anyMatch(extension -> file.toString().endsWith(extension));
  }

  /** Returns the file name without its extension. */
  static String stem(Path file) {
    String name = String.valueOf(file.getFileName());
    return name.contains(".") ? name.substring(0, name.lastIndexOf('.')) : name;
  }

  public ResourceKind<T> kind() {
    return kind;
  }

  /** Returns all files; empty if there is no manifest. */
  public List<Path> files() {
    return files;
  }

  /** Returns the first file; null if there is no manifest. */
  public @Nullable Path file() {
    return files.isEmpty() ? null : files.getFirst();
  }

  /**
   * Reads the manifest and reports all findings. If there is no manifest file, no resources are
   * declared.
   *
   * @throws PivmException if a file can't be read
   */
  public ReadManifest<T> read(KnownKeys keys) {
    return read(sources(), keys);
  }

  private List<ManifestReader.Source> sources() {
    List<ManifestReader.Source> sources = new ArrayList<>();
    for (Path file : files) {
      sources.add(new ManifestReader.Source(workspace.relative(file), text(workspace, file)));
    }
    return sources;
  }

  private ReadManifest<T> read(List<ManifestReader.Source> sources, KnownKeys keys) {
    if (sources.isEmpty()) {
      return new ReadManifest<>(kind.format().none().get(), List.of());
    }
    return kind.format()
        .reader()
        .read(sources, new ManifestContext(keys, namedFiles(), workspace::parseGuests));
  }

  /**
   * Returns the declared resources, and reports any warnings.
   *
   * @throws PivmException if the manifest has errors; the message lists them all
   */
  public T value(KnownKeys keys) {
    return value(keys, null).value();
  }

  /**
   * @param before what was read earlier, which is returned if the text is still the same; or null
   */
  public Declared<T> value(KnownKeys keys, @Nullable Declared<T> before) {
    List<ManifestReader.Source> sources = sources();
    if (before != null && sources.equals(before.sources())) {
      return before;
    }
    ReadManifest<T> read = read(sources, keys);
    check(workspace, read.findings());
    boolean same = selfContained && !keys.hasAsked() && read.findings().isEmpty();
    return new Declared<>(read.value(), same ? sources : null);
  }

  /**
   * Shows the warnings among the findings to the user.
   *
   * @throws PivmException if there are errors; the message lists them all
   */
  public static void check(Workspace workspace, List<Finding> findings) {
    SameReasons.warnings(findings).forEach(workspace::remark);
    List<Finding> errors = findings.stream().filter(Finding::isError).toList();
    if (!errors.isEmpty()) {
      throw new PivmException(errors, "Nothing was changed. Check again with: pivm validate");
    }
  }

  /** Returns the files that its entries can name, such as scripts. */
  public ManifestContext.NamedFiles namedFiles() {
    return new Named();
  }

  private final class Named implements ManifestContext.NamedFiles {
    @Override
    public String text(String path) throws IOException {
      try {
        return folder().text(path);
      } catch (IOException unreadable) {
        throw new IOException(SafeFile.why(unreadable), unreadable);
      }
    }

    @Override
    public byte[] bytes(String path) throws IOException {
      try {
        return folder().bytes(path);
      } catch (IOException unreadable) {
        throw new IOException(SafeFile.why(unreadable), unreadable);
      }
    }

    private UserFiles folder() {
      selfContained = false;
      return UserFiles.forManifest(workspace, files.getFirst());
    }
  }

  /**
   * @throws PivmException if the file can't be read
   */
  static String text(Workspace workspace, Path file) {
    try {
      String supposed = workspace.supposed().text(file);
      return supposed != null ? supposed : SafeFile.read(ManifestSize.checked(workspace, file));
    } catch (IOException unreadable) {
      throw new PivmException(
          ExitCode.BAD_MANIFEST,
          unreadable,
          "The manifest "
              + workspace.relative(file)
              + " can't be read: "
              + SafeFile.why(unreadable)
              + ". Nothing was changed.");
    }
  }
}
