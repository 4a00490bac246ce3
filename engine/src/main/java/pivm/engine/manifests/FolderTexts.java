package pivm.engine.manifests;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import pivm.engine.kinds.ResourceKind;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.memory.ManifestParts;
import pivm.engine.model.settings.GitKeys;
import pivm.engine.store.Folders;

/** Reads the manifests of a folder, and the files that their entries name, without parsing them. */
public record FolderTexts(Workspace workspace, Path root) {
  /** The ends of the names of fields whose values are files: {@code hook}, {@code user_data}. */
  private static final List<String> FILE_FIELDS = List.of("\"hook\"", "_data\"", "\"source\"");

  private static final Pattern VALUE = Pattern.compile("\\s*:\\s*\"([^\"\\\\\\n]+)\"");

  /**
   * Returns the workspace's folder, or the original of a copy. Returns null if there is none, or if
   * it holds a commit, which is only changed by proposals.
   */
  public static @Nullable FolderTexts of(Workspace workspace) {
    if (workspace.settings().text(GitKeys.URL) != null) {
      return null;
    }
    String original = workspace.option(Workspace.ORIGINAL);
    Path root = tree(original == null ? workspace.selectedManifests() : Path.of(original));
    return root == null ? null : new FolderTexts(workspace, root);
  }

  private static @Nullable Path tree(Path selected) {
    return Workspace.treeAbove(selected.toAbsolutePath().normalize());
  }

  /** Returns the texts by path in the folder. */
  public SortedMap<String, String> read() throws IOException {
    var files = new TreeSet<Path>();
    for (ResourceKind<?> kind : ResourceKinds.manifests()) {
      files.add(root.resolve(kind.path()));
    }
    files.addAll(Folders.list(root.resolve(GuestManifests.FOLDER)));
    var texts = new TreeMap<String, String>();
    var named = new TreeSet<String>();
    for (Path file : files) {
      // Settings may hold a token.
      if (file.toString().endsWith(".json")
          && !file.endsWith("variables.json")
          && Files.isRegularFile(file)) {
        String text = SafeFile.read(ManifestSize.checked(workspace, workspace.trusted(file)));
        texts.put(name(file), text);
        findNamed(text, named);
      }
    }
    for (String path : named) {
      try {
        texts.put(name(root.resolve(path)), new UserFiles(workspace, root).exactText(path));
      } catch (IOException | InvalidPathException noFile) {
        // The value may be something else, such as a URL. Plans report files that are missing.
      }
    }
    return texts;
  }

  /** Returns null if the workspace is a copy with edits that the folder doesn't have. */
  @Nullable SortedMap<String, String> readIfCurrent() throws IOException {
    SortedMap<String, String> texts = read();
    Path own = tree(workspace.selectedManifests());
    return own == null || own.equals(root) || new FolderTexts(workspace, own).read().equals(texts)
        ? texts
        : null;
  }

  /**
   * Returns those of some files, other than manifests, that other users can't read. That says
   * nothing in a folder whose manifests are all private too.
   */
  public Set<String> privateFiles(Set<String> files) throws IOException {
    var own = new UserFiles(workspace, root);
    var closed = new TreeSet<String>();
    boolean open = false;
    for (String file : files) {
      if (ManifestParts.isManifest(file)) {
        open |=
            Files.getPosixFilePermissions(root.resolve(file))
                .contains(PosixFilePermission.OTHERS_READ);
      } else if (own.isPrivate(file)) {
        closed.add(file);
      }
    }
    return open ? closed : Set.of();
  }

  /** Returns a file's path in the folder. */
  public String name(Path file) {
    return root.relativize(file.toAbsolutePath().normalize()).toString();
  }

  /** Returns a workspace that reads other texts in place of the present ones. */
  public Workspace supposing(Map<String, String> present, Map<String, String> texts) {
    Map<Path, Optional<String>> files = new HashMap<>();
    present.keySet().stream()
        .filter(name -> name.endsWith(".json"))
        .forEach(name -> files.put(root.resolve(name), Optional.empty()));
    texts.forEach((name, text) -> files.put(root.resolve(name), Optional.of(text)));
    return workspace.supposing(new SupposedFiles(files));
  }

  private static void findNamed(String text, Set<String> paths) {
    for (String field : FILE_FIELDS) {
      for (int at = text.indexOf(field); at >= 0; at = text.indexOf(field, at + 1)) {
        Matcher value = VALUE.matcher(text).region(at + field.length(), text.length());
        if (value.lookingAt()) {
          paths.add(value.group(1));
        }
      }
    }
  }
}
