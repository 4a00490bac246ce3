package pivm.engine.manifests;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Changes to several files. Either all of the files are written, or none of them is. */
public final class FileEdits {
  private final List<Edit> edits = new ArrayList<>();

  private record Edit(Path file, @Nullable String before, @Nullable String after) {}

  /**
   * Adds a file.
   *
   * @param before the text that was read; null for a new file
   * @param after null to delete the file
   */
  public void add(Path file, @Nullable String before, @Nullable String after) {
    edits.add(new Edit(file, before, after));
  }

  /** Returns the files in the order in which they are written. */
  public List<Path> files() {
    return edits.stream().map(Edit::file).toList();
  }

  /**
   * Writes all files.
   *
   * @throws SafeFile.Changed if one was changed since it was read
   */
  public void write() throws IOException {
    for (Edit edit : edits) {
      boolean same =
          edit.before() == null
              ? !Files.exists(edit.file())
              : Files.exists(edit.file()) && SafeFile.read(edit.file()).equals(edit.before());
      if (!same) {
        throw new SafeFile.Changed(edit.file());
      }
    }
    int written = 0;
    try {
      for (Edit edit : edits) {
        if (edit.after() == null) {
          Files.deleteIfExists(edit.file());
        } else {
          SafeFile.replace(edit.file(), edit.before() == null ? "" : edit.before(), edit.after());
        }
        written++;
      }
    } finally {
      if (written < edits.size()) {
        undo(edits.subList(0, written));
      }
    }
  }

  /**
   * Restores the previous texts.
   *
   * @return files that could not be restored, because they were changed again or can't be written
   */
  public List<Path> undo() {
    return undo(edits);
  }

  private static List<Path> undo(List<Edit> written) {
    List<Path> left = new ArrayList<>();
    for (Edit edit : written.reversed()) {
      try {
        if (edit.before() != null) {
          SafeFile.replace(edit.file(), edit.after() == null ? "" : edit.after(), edit.before());
        } else if (SafeFile.read(edit.file()).equals(edit.after())) {
          Files.delete(edit.file());
        }
      } catch (IOException changed) {
        left.add(edit.file());
      }
    }
    return left;
  }
}
