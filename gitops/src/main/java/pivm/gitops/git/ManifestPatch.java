package pivm.gitops.git;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.kinds.datacenter.ClusterCollections;
import pivm.proxmox.config.RedactedValue;
import pivm.proxmox.config.SecretText;
import pivm.proxmox.config.Variables;

/**
 * The changes that a branch makes to one cluster's manifests, for readers who may have no access to
 * the repository. Settings, scripts and other clusters' files are only counted.
 *
 * @param lines a unified diff, in which each file starts with {@code +++ PATH}
 * @param omitted the number of further lines
 * @param otherFiles the number of changed files that aren't shown
 */
public record ManifestPatch(List<String> lines, int omitted, int otherFiles) {
  public static final ManifestPatch NONE = new ManifestPatch(List.of(), 0, 0);

  private static final int MOST_LINES = 400;
  private static final int MOST_FILES = 20;
  private static final Pattern MEMBER =
      Pattern.compile("(\"([\\w-]+)\"\\s*:\\s*)(?:\"((?:[^\"\\\\]++|\\\\.)*+)\"|\\d+)");

  /**
   * Compares a commit with the one at which it left the watched branch.
   *
   * @param below the cluster's folder in the repository; empty for the top
   */
  public static ManifestPatch of(RepositoryMirror mirror, Commit branch, Commit head, String below)
      throws GitException, InterruptedException {
    Commit fork =
        mirror.known(mirror.local(List.of("merge-base", branch.id(), head.id())).text().strip());
    List<String> touched = mirror.touched(fork, head);
    List<String> manifests =
        touched.stream()
            .filter(path ->
                path.endsWith(".json")
                    && ResourceKinds.folders().stream()
                        .anyMatch(folder ->
                            path.startsWith((below.isEmpty() ? "" : below + "/") + folder + "/")))
            .limit(MOST_FILES)
            .toList();
    List<String> lines = new ArrayList<>();
    for (String path : manifests) {
      lines.add("+++ " + path);
      mirror
          .local(
              List.of(
                  "diff",
                  "--no-color",
                  "--no-ext-diff",
                  "--no-textconv",
                  "-U4",
                  fork.id(),
                  head.id(),
                  "--",
                  ":(literal)" + path))
          .text()
          .lines()
          .dropWhile(line -> !line.startsWith("@@"))
          .skip(1)
          .filter(line -> !line.startsWith("\\"))
          .forEach(line -> lines.add(line.startsWith("@@") ? " …" : masked(line)));
    }
    int shown = Math.min(lines.size(), MOST_LINES);
    return new ManifestPatch(
        List.copyOf(lines.subList(0, shown)),
        lines.size() - shown,
        touched.size() - manifests.size());
  }

  /** Hides what plans hide. A line of a diff is no whole JSON text, so it can't be parsed. */
  public static String masked(String line) {
    return SecretText.masked(
        MEMBER.matcher(line).replaceAll(member -> Matcher.quoteReplacement(masked(member))));
  }

  private static String masked(MatchResult member) {
    String name = member.group(2).toLowerCase(Locale.ROOT);
    boolean variable = member.group(2).matches("[A-Z0-9_]+");
    if (SecretText.isName(name)
        || (variable && RedactedValue.hasPassword(Variables.KEY, name + "=value"))
        || ClusterCollections.ALL.stream().anyMatch(row -> row.isSecret(name))) {
      return member.group(1) + RedactedValue.HIDDEN;
    }
    String value =
        Objects.requireNonNullElse(member.group(3), "")
            .replace("\\u0000", "\0")
            .replace("\\\"", "\"");
    String shown = RedactedValue.of(name, value);
    return shown.equals(value)
        ? member.group()
        : member.group(1) + '"' + shown.replace("\"", "\\\"").replace("\0", "\\u0000") + '"';
  }
}
