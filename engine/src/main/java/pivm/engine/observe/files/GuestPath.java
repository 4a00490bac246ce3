package pivm.engine.observe.files;

import java.util.ArrayDeque;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.engine.report.PrintableText;

/** Absolute paths in a guest, as text, since this machine's rules for names don't apply there. */
public final class GuestPath {
  private GuestPath() {}

  /**
   * Returns a path as it was typed, in plain form. Windows' drive letters are dropped.
   *
   * @throws PivmException unless it is absolute, and below the root
   */
  public static String typed(String text) {
    String path = text.matches("[A-Za-z]:[\\\\/].*") ? text.substring(2).replace('\\', '/') : text;
    if (!path.startsWith("/") || path.contains("\0")) {
      throw new PivmException(
          ExitCode.WRONG_USAGE,
          PrintableText.line(text) + " isn't a whole path in the guest, such as /etc/hosts.");
    }
    if (plain(path).equals("/")) {
      throw new PivmException(
          ExitCode.WRONG_USAGE,
          "Name a file or a folder below /.",
          "For all of a guest: pivm guest restore GUEST --as next");
    }
    return plain(path);
  }

  /** Removes dots and spare slashes. Nothing leads above the root. */
  static String plain(String path) {
    var parts = new ArrayDeque<String>();
    for (String part : path.split("/", -1)) {
      if (part.equals("..")) {
        parts.pollLast();
      } else if (!part.isEmpty() && !part.equals(".")) {
        parts.add(part);
      }
    }
    return "/" + String.join("/", parts);
  }

  static String parent(String path) {
    return path.substring(0, Math.max(1, path.lastIndexOf('/')));
  }

  public static String name(String path) {
    return path.substring(path.lastIndexOf('/') + 1);
  }

  /** True for the folder itself too. */
  static boolean isWithin(String path, String folder) {
    return folder.equals("/") || (path + "/").startsWith(folder + "/");
  }
}
