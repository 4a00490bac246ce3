package pivm.engine.plan.edit;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.engine.manifests.FileEdits;
import pivm.engine.manifests.SafeFile;
import pivm.engine.manifests.Workspace;
import pivm.engine.model.manifest.Finding;
import pivm.engine.model.manifest.read.ScriptDigests;

/**
 * Holds the edited text of each manifest. Each text is checked before it is written to its file.
 */
public final class EditedTexts {
  /** The text of a manifest that declares nothing. */
  static final String EMPTY_LIST = "[]\n";

  /** Finds errors in an edited text. */
  interface Check {
    List<Finding> faults(String name, String before, String after);
  }

  /**
   * An edited manifest.
   *
   * @param read the text of the file; null for a new one
   * @param baseline the text before the first change that has to be checked
   * @param check null if no change has to be checked
   */
  private record Edited(
      @Nullable String read, String baseline, String after, @Nullable Check check) {

    List<Finding> faults(String name) {
      return check == null ? List.of() : check.faults(name, baseline, after);
    }
  }

  private final Workspace workspace;
  private final SortedMap<Path, String> found = new TreeMap<>();
  private final SortedMap<Path, Edited> edited = new TreeMap<>();

  /** The files to delete, with their texts. */
  private final SortedMap<Path, String> deleted = new TreeMap<>();

  EditedTexts(Workspace workspace) {
    this.workspace = workspace;
  }

  /**
   * Edits a manifest.
   *
   * @param empty the text of a manifest of its kind that declares nothing
   * @param check null if the change doesn't have to be checked
   */
  void edit(Path file, String empty, UnaryOperator<String> edit, @Nullable Check check) {
    Edited known = edited.get(file);
    String read = known != null ? known.read() : read(file);
    String text = known != null ? known.after() : read;
    String before = text == null || text.strip().equals(EMPTY_LIST.strip()) ? empty : text;
    String after = edit.apply(before);
    if (after.equals(before)) {
      return;
    }
    edited.put(
        file,
        known != null && known.check() != null
            ? new Edited(read, known.baseline(), after, known.check())
            : new Edited(read, check == null ? after : before, after, check));
  }

  /**
   * @throws IllegalArgumentException if the file exists with another text
   */
  void add(Path file, String text) {
    if (!Files.exists(file)) {
      edited.put(file, new Edited(null, text, text, null));
    } else if (!text.equals(read(file))) {
      throw new IllegalArgumentException(
          workspace.relative(file)
              + " exists with another text; declare it as a source, or move it");
    }
  }

  /**
   * @param replaces the digest of the text that the file must have; empty if it must be new
   * @throws IllegalArgumentException if it has neither that text nor the new one
   */
  void rewrite(Path file, String text, String replaces) {
    String read = read(file);
    if (!text.equals(read) && !replaces.equals(read == null ? "" : ScriptDigests.of(read))) {
      throw new IllegalArgumentException(
          workspace.relative(file) + " has been edited since the plan was made");
    }
    edited.put(file, new Edited(read, text, text, null));
  }

  /**
   * Replaces the edits of a file by a text that has been checked already.
   *
   * @param read the text of the file; null for a new one
   * @param text null to delete the file
   */
  public void replace(Path file, @Nullable String read, @Nullable String text) {
    Path known =
        edited.keySet().stream()
            .filter(one -> one.toAbsolutePath().normalize().equals(file))
            .findFirst()
            .orElse(file);
    Edited earlier = edited.remove(known);
    // The first reading counts, so that no edit since then is overwritten.
    String first = earlier == null ? read : earlier.read();
    if (text != null) {
      edited.put(known, new Edited(first, text, text, null));
    } else if (first != null) {
      deleted.put(known, first);
    }
  }

  /** Returns the current text of a file. */
  public String text(Path file) {
    Edited known = edited.get(file);
    return known != null ? known.after() : Objects.requireNonNullElse(read(file), EMPTY_LIST);
  }

  /** Returns null if there is no such file. Writing checks that it hasn't changed since. */
  private @Nullable String read(Path file) {
    if (!found.containsKey(file) && Files.exists(file)) {
      try {
        found.put(file, SafeFile.read(file));
      } catch (IOException unreadable) {
        throw new UncheckedIOException(workspace.relative(file) + " can't be read", unreadable);
      }
    }
    return found.get(file);
  }

  /** Returns the edited files. */
  public Set<Path> files() {
    return edited.keySet();
  }

  /**
   * Returns the edited texts that differ from the files on disk, keyed by path within the
   * workspace's folder.
   *
   * @throws PivmException if one of them has an error
   */
  SortedMap<String, String> changed() {
    var changed = new TreeMap<String, String>();
    checked()
        .forEach((file, text) -> {
          if (!file.startsWith(workspace.directory())) {
            throw new PivmException(
                ExitCode.BAD_MANIFEST,
                file + " is outside the manifest folder. Nothing was changed.");
          }
          changed.put(workspace.directory().relativize(file).toString(), text.after());
        });
    return changed;
  }

  /**
   * Writes each edited text to its file, unless the file already has that content.
   *
   * @throws PivmException if any text has an error, in which case nothing is written
   */
  FileEdits write() throws IOException {
    var files = new FileEdits();
    checked().forEach((file, text) -> files.add(file, text.read(), text.after()));
    deleted.forEach((file, text) -> files.add(file, text, null));
    files.write();
    return files;
  }

  private SortedMap<Path, Edited> checked() {
    var changed = new TreeMap<>(edited);
    changed.values().removeIf(text -> text.after().equals(text.read()));
    var faults = new ArrayList<Finding>();
    changed.forEach((file, text) -> faults.addAll(text.faults(workspace.relative(file))));
    if (!faults.isEmpty()) {
      throw new PivmException(faults, "Nothing was changed.");
    }
    return changed;
  }

  /** Returns a file's new text; null if it wasn't edited. */
  @Nullable String editedText(Path file) {
    Edited known = edited.get(file);
    return known != null ? known.after() : null;
  }
}
