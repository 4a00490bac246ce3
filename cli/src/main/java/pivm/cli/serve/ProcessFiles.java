package pivm.cli.serve;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;

/**
 * Finds files that differ from process to process, such as {@code /dev/stdin}, or that can only be
 * read once.
 */
final class ProcessFiles {
  /** Linux follows no more symbolic links than this (path_resolution(7)). */
  private static final int MOST_LINKS = 40;

  private ProcessFiles() {}

  /**
   * @param text an argument or the value of a setting: a path, {@code file:PATH} or {@code
   *     --option=PATH}
   */
  static boolean isNamedIn(String text, Path directory) {
    if (text.startsWith("@")) {
      // Picocli would look for the file of arguments in this process's own folder.
      return true;
    }
    try {
      String value = text.startsWith("--") ? text.substring(text.indexOf('=') + 1) : text;
      Path path =
          directory.resolve(value.startsWith("file:") ? value.substring("file:".length()) : value);
      for (int links = 0; links < MOST_LINKS; links++) {
        Path parent = path.getParent();
        Path folder =
            parent == null || !Files.exists(parent) ? path.normalize() : parent.toRealPath();
        if (folder.startsWith("/proc") || folder.startsWith("/dev")) {
          return true;
        }
        if (!Files.isSymbolicLink(path)) {
          return Files.exists(path) && !Files.isRegularFile(path) && !Files.isDirectory(path);
        }
        path = folder.resolve(Files.readSymbolicLink(path));
      }
      return true;
    } catch (IOException | InvalidPathException unclear) {
      return true;
    }
  }
}
