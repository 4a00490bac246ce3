package pivm.gitops.git;

import java.util.List;
import java.util.Locale;

/** Interprets the error output of git. */
final class GitErrors {

  /**
   * Selects the most useful line of git's messages, and uses it to decide whether a retry makes
   * sense.
   *
   * @param access what PIVM tried to do with the repository, as the end of a sentence
   */
  static GitException refused(String errors, String branch, String access) {
    String message = errors.toLowerCase(Locale.ROOT);
    if (message.contains("couldn't find remote ref")) {
      return new GitException(GitException.Kind.MISSING, "it has no branch " + branch);
    }
    if (message.contains("host key verification failed")) {
      return new GitException(
          GitException.Kind.REFUSED, "the server's host key differs from the accepted one");
    }
    if (message.contains("does not appear to be a git repository")) {
      return new GitException(
          GitException.Kind.REFUSED,
          "there is no git repository at that address, or PIVM isn't allowed to read it");
    }
    if (message.contains("dubious ownership") || message.contains("unsafe repository")) {
      return new GitException(
          GitException.Kind.REFUSED, "it belongs to another user, so git won't let PIVM use it");
    }
    for (String sign :
        List.of(
            "permission denied",
            "authentication failed",
            "could not read username",
            "repository not found",
            "access denied",
            "error: 403",
            "error: 401")) {
      if (message.contains(sign)) {
        return new GitException(
            GitException.Kind.REFUSED,
            "the server doesn't let PIVM " + access + " (" + last(errors) + ")");
      }
    }
    boolean disk = message.contains("no space left") || message.contains("unable to write");
    return new GitException(
        disk ? GitException.Kind.FAILED : GitException.Kind.UNREACHABLE, last(errors));
  }

  static String last(String errors) {
    List<String> lines = errors.lines().map(String::strip).filter(line -> !line.isEmpty()).toList();
    for (String line : lines) {
      if (line.startsWith("fatal: ") && !line.contains("Could not read from remote")) {
        return line.substring("fatal: ".length());
      }
    }
    return lines.isEmpty() ? "git gave no reason" : lines.getFirst();
  }

  private GitErrors() {}
}
