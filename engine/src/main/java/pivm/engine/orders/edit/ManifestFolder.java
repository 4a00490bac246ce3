package pivm.engine.orders.edit;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.engine.connect.NewerKeys;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.manifests.GuestManifests;
import pivm.engine.manifests.ManifestFile;
import pivm.engine.manifests.ManifestSize;
import pivm.engine.manifests.SafeFile;
import pivm.engine.manifests.StateFolder;
import pivm.engine.manifests.Workspace;
import pivm.engine.model.manifest.schema.KnownKeys;
import pivm.engine.store.OwnerOnly;

/** A workspace's manifest folder, and the copies of it that are used to plan changes. */
public record ManifestFolder(Workspace workspace, Path root) {
  private static final String SETTINGS = "variables.json";
  private static final long LARGEST = 4 << 20;

  /** A plan's copy of the folder is kept until the plan's run has ended. */
  private static final Duration LONGEST_RUN = Duration.ofDays(7);

  /**
   * @throws PivmException if the workspace points to a single manifest file instead of a folder
   */
  public static ManifestFolder of(Workspace workspace) {
    Path root = workspace.selectedManifests();
    if (workspace.borrowsSources()) {
      // PIVM's own source folder only counts as a manifest folder if it declares guests; the same
      // rule applies to human users.
      GuestManifests.of(workspace).main();
    }
    if (!Files.isDirectory(root)) {
      throw new PivmException(
          ExitCode.BAD_MANIFEST,
          "Planning an edit needs a manifest folder, but " + root + " isn't one.",
          "A person can create one with: pivm init");
    }
    return new ManifestFolder(at(workspace, root), root);
  }

  private static Workspace at(Workspace workspace, Path folder) {
    var named = new HashMap<>(Map.of("--manifest", folder.toString()));
    named.put(
        Workspace.ORIGINAL,
        Objects.requireNonNullElse(workspace.option(Workspace.ORIGINAL), folder.toString()));
    String variables = workspace.option("--variables");
    if (variables != null) {
      named.put("--variables", workspace.directory().resolve(variables).toString());
    }
    return workspace.at(folder, named).forRequest();
  }

  /** Copies the folder. Only this user can read the copy. */
  ManifestFolder copy() throws IOException {
    // Refuses a manifest that is too large.
    ManifestFile.all(workspace);
    Path folder = StateFolder.of(workspace).resolve("assistant");
    OwnerOnly.makeFolder(folder);
    clear(folder);
    Path copy = Files.createTempDirectory(folder, "plan-");
    var parts = new ArrayList<>(ResourceKinds.folders());
    parts.add(SETTINGS);
    for (String part : parts) {
      Path from = root.resolve(part);
      if (Files.exists(from, LinkOption.NOFOLLOW_LINKS)) {
        try (Stream<Path> files = Files.walk(from)) {
          for (Path file : files.toList()) {
            copy(file, copy);
          }
        }
      }
    }
    Files.createDirectories(copy.resolve(GuestManifests.FOLDER));
    var copied = new ManifestFolder(at(workspace, copy), copy);
    copied.scripts(root);
    return copied;
  }

  /** Deletes copies that were left by killed processes. */
  private void clear(Path folder) throws IOException {
    Instant abandoned = Instant.now().minus(LONGEST_RUN);
    try (Stream<Path> copies = Files.list(folder)) {
      for (Path one : copies.toList()) {
        if (Files.getLastModifiedTime(one).toInstant().isBefore(abandoned)) {
          new ManifestFolder(workspace, one).delete();
        }
      }
    } catch (NoSuchFileException another) {
      // Another process is deleting it.
    }
  }

  private void copy(Path file, Path into) throws IOException {
    Path to = into.resolve(root.normalize().relativize(file.normalize()).toString());
    if (!Files.isRegularFile(file) || Files.exists(to)) {
      return;
    }
    // A manifest is never skipped, or its objects would appear to be no longer declared.
    boolean manifest =
        file.toString().endsWith(".json")
            && Stream.concat(ResourceKinds.folders().stream(), Stream.of(SETTINGS))
                .anyMatch(part -> to.startsWith(into.resolve(part)));
    Path real = file.toRealPath();
    if (!manifest
        && (!real.startsWith(root.toRealPath())
            || real.startsWith(root.toRealPath().resolve(".git")))) {
      // The copy must refuse it, as the folder does.
      Files.createDirectories(to.resolveSibling(""));
      Files.createSymbolicLink(to, real);
    } else if (Files.size(file) <= (manifest ? ManifestSize.LARGEST : LARGEST)) {
      Files.createDirectories(to.resolveSibling(""));
      Files.copy(file, to);
    }
  }

  /** Copies the files that entries name, which can be anywhere in the folder. */
  void scripts(Path from) throws IOException {
    KnownKeys keys = NewerKeys.of(workspace);
    for (String path :
        FileUses.of(
                GuestManifests.of(workspace).read(keys).value(),
                row -> ManifestFile.of(workspace, ResourceKinds.of(row)).read(keys).value())
            .keySet()) {
      Path file = from.resolve(path).normalize();
      if (file.startsWith(from.normalize())) {
        new ManifestFolder(workspace, from).copy(file, root);
      }
    }
  }

  /** Returns the manifests, keyed by path. */
  SortedMap<String, String> texts() throws IOException {
    var texts = new TreeMap<String, String>();
    try (Stream<Path> files = Files.walk(root)) {
      for (Path file : files.toList()) {
        if (file.toString().endsWith(".json")
            && Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS)
            && Files.size(file) <= ManifestSize.LARGEST) {
          texts.put(root.relativize(file).toString(), SafeFile.read(file));
        }
      }
    }
    return texts;
  }

  /** Deletes a copy. */
  void delete() throws IOException {
    try (Stream<Path> files = Files.walk(root)) {
      for (Path file : files.sorted((one, other) -> other.compareTo(one)).toList()) {
        Files.delete(file);
      }
    }
  }
}
