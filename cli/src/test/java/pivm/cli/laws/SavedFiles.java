package pivm.cli.laws;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/** The content of some folders at one moment, to go back to after a trial or a kill. */
record SavedFiles(List<Path> folders, Map<Path, byte[]> files) {

  static SavedFiles of(Path... folders) {
    var files = new HashMap<Path, byte[]>();
    for (Path folder : folders) {
      add(folder, files);
    }
    return new SavedFiles(List.of(folders), files);
  }

  /** A run may be replacing files meanwhile. Locks end with their process, so they are left out. */
  private static void add(Path path, Map<Path, byte[]> files) {
    if (String.valueOf(path.getFileName()).matches(".*(lock|holder).*|schemas|\\.git|git")) {
      return;
    }
    try {
      if (Files.isDirectory(path)) {
        try (Stream<Path> entries = Files.list(path)) {
          entries.forEach(entry -> add(entry, files));
        }
      } else {
        files.put(path, Files.readAllBytes(path));
      }
    } catch (NoSuchFileException replaced) {
      files.remove(path);
    } catch (IOException unreadable) {
      throw new UncheckedIOException(unreadable);
    }
  }

  void restore() {
    Map<Path, byte[]> now = of(folders.toArray(Path[]::new)).files;
    try {
      for (Path file : now.keySet()) {
        if (!files.containsKey(file)) {
          Files.delete(file);
        }
      }
      for (var file : files.entrySet()) {
        if (!Arrays.equals(file.getValue(), now.get(file.getKey()))) {
          Files.createDirectories(Objects.requireNonNull(file.getKey().getParent()));
          Files.write(file.getKey(), file.getValue());
        }
      }
    } catch (IOException unwritable) {
      throw new UncheckedIOException(unwritable);
    }
  }

  /** Gives another folder the content of the first one. */
  void copyTo(Path other) {
    var copies = new HashMap<Path, byte[]>();
    files.forEach(
        (file, bytes) -> copies.put(other.resolve(folders.getFirst().relativize(file)), bytes));
    new SavedFiles(List.of(other), copies).restore();
  }
}
