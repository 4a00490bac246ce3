package pivm.proxmox.tasklog;

import java.util.List;
import java.util.regex.Pattern;

/**
 * Shortens an error for lists and notifications. Assistants read these as PIVM's own words, so they
 * mustn't have text that a guest chose, such as the name of a file.
 */
final class FailureText {
  private static final int LONGEST = 240;

  private record Rewrite(Pattern pattern, String replacement) {
    Rewrite(String pattern, String replacement) {
      this(Pattern.compile(pattern), replacement);
    }

    String apply(String text) {
      return pattern.matcher(text).replaceAll(replacement);
    }
  }

  private static final Rewrite COMMAND =
      new Rewrite(
          "command '(?:set -o pipefail && )?(?:lxc-usernsexec .*?-- )?(?:\\S*/)?([\\w.-]+) .*' failed",
          "$1 failed");

  private static final List<Rewrite> REWRITES =
      List.of(
          new Rewrite("[\\s\\p{Cntrl}]+", " "),
          new Rewrite(
              "^tar: -: Wrote only .*", "the storage took no more data, so it was probably full"),
          new Rewrite(
              "^(?:zstd|gzip|pigz|lzop): .*(No space left on device|Disk quota exceeded).*", "$1"),
          // Perl adds its place in the source, and repeats the command that it can't run.
          new Rewrite(" at /\\S+ line \\d+(?:, <\\S+> (?:line|chunk) \\d+)?\\.?", ""),
          new Rewrite("open3: exec of (\\S+) .* failed", "exec of $1 failed"),
          COMMAND,
          // The options of a QEMU device fill several lines.
          new Rewrite("^(kvm: -\\w+) (?:\\{.*}|\\S{40,}): ", "$1: "),
          new Rewrite("(?<=://)[^/@ ]+@", ""),
          new Rewrite("^(E: (?:The r|R)epository) '(\\S+) [^']*'", "$1 $2"),
          // Quotations in the node's own words.
          new Rewrite(
              "\"(new[ug]idmap: (?:[ug]id range [-\\d\\[)> ]+ not allowed|write to [ug]id_map failed: (?:Invalid argument|Operation not permitted))) ?(?:\".*|$)",
              "$1"),
          new Rewrite(
              "['\"]((?:[45]\\d\\d )?(?i:unauthorized|forbidden|not found|permission denied|connection refused|no such file or directory|no space left on device))['\"]",
              "$1"),
          // What a guest may have written.
          new Rewrite(
              "((?:qga command '|qmp command 'guest-)[\\w-]+' failed) - (?!got timeout$).*", "$1"),
          new Rewrite(
              "^tar: (?!/|-: ).*: ((?:Cannot|Read|Wrote) [a-z]+)\\b.*(: [^:]+)$", "tar: …: $1$2"),
          new Rewrite("^tar: \\./.*(: [^:]+)$", "tar: …$1"),
          new Rewrite("^(rsync: [^\"(]*)[\"(].*(: [^:]+)$", "$1…$2"),
          new Rewrite("((?:error at|entry|extract\\w*|file|directory) )\"(?!/).*\"", "$1…"),
          // A storage's plugin passes on its server's whole answer, with the steps that succeeded.
          new Rewrite(
              ": \\[?\\{(?:\".*?)??\"message\": ?\"([^\"]*\\b(?i:fail\\w*|error|not?|cannot|unable|full)\\b[^\"]*)\".*",
              ": $1"),
          // These quote a container's files (pve-container, src/PVE/LXC/Setup).
          new Rewrite(
              "(?i)((?:unsupported|unknown|unrecognized|unable to parse)[\\w ]{0,30}? (?:version|release|distribution))(?! '?[\\d.]{1,12}'?$).+",
              "$1 …"),
          new Rewrite("(?<!\\w)'[^' ]* [^']*'(?!\\w)", "…"),
          new Rewrite("(?<!\\S)\"[^\" ]* [^\"]*\"(?!\\w)", "…"));

  private FailureText() {}

  static String withoutArguments(String error) {
    return COMMAND.apply(error);
  }

  static String brief(String error) {
    String text = error.strip();
    for (Rewrite rewrite : REWRITES) {
      text = rewrite.apply(text);
    }
    return cut(text, LONGEST);
  }

  /** Leaves out the middle, because the reason usually comes last. */
  static String cut(String text, int longest) {
    return text.length() <= longest
        ? text
        : text.substring(0, longest / 2) + "…" + text.substring(text.length() - longest / 2);
  }
}
